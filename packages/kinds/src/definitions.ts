/** What the controller keeps in a cluster, for code that must not pay for loading the controller itself. */

export { argoHealthChecksFor, withSyncOptions } from "./definition/argo-cd.ts";
export { nameRulesOf, readCatalogNote } from "./definition/catalog-note.ts";
export {
  controllerLease,
  controllerName,
  controllerObjects,
  controllerSet,
  leaseHolderIdentity,
  versionOfLeaseHolder,
} from "./definition/controller-objects.ts";
export { crdOfKind, crdsFor } from "./definition/crds-for.ts";
export { savedAnnotation, withdrawnRevisionsOf } from "./definition/definition-status.ts";
export { installedFormat } from "./definition/format.ts";
export { hashOf } from "./definition/hash.ts";
export { type KindDefinition, kindDefinitionKind, kindsNamespace, kindUser } from "./definition/kind-definition.ts";
export { formatKey, instanceLabel, isNameOf, kindLabel, simulatedAnnotation } from "./definition/names.ts";
export { noProtectionWarning, protectionObjects, servesProtectionPolicy } from "./definition/protection-policy.ts";
export { isInstanceSchema } from "./definition/status-schema.ts";
export { instanceIdOf } from "./record/parent.ts";
export { isInstancePaused } from "./release/stored/instance.ts";
export { reactionOf } from "./render/stand-in-reaction.ts";
