/** What the controller keeps in a cluster, for code that must not pay for loading the controller itself. */

export { healthChecksFor, withSyncOptions } from "./definition/argo-cd.ts";
export { namingOf, readCatalogNote } from "./definition/catalog-note.ts";
export {
  controllerLease,
  controllerName,
  controllerObjects,
  controllerSet,
  holderIdentity,
  versionOfHolder,
} from "./definition/controller-objects.ts";
export { crdsFor } from "./definition/crds-for.ts";
export { savedAnnotation, withdrawnOf } from "./definition/definition-status.ts";
export { installedFormat } from "./definition/format.ts";
export { hashOf } from "./definition/hash.ts";
export { type KindDefinition, kindDefinitionKind, kindsNamespace, kindUser } from "./definition/kind-definition.ts";
export { formatKey, instanceLabel, isNameOf, kindLabel, simulatedAnnotation } from "./definition/names.ts";
export { noProtectionWarning, protectionObjects, servesProtection } from "./definition/protection-policy.ts";
export { instanceIdOf } from "./record/parent.ts";
export { isPaused } from "./release/stored/instance.ts";
