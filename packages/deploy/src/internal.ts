/** What only Slipway's own packages need. */

export { isDenial } from "@slipway/objects/facts";
export { passwordsOf, withoutSecretValues } from "@slipway/objects/secrets";
export { giveOwner, lacksOwner } from "./apply/give-owner.ts";
export { retireRelease } from "./apply/retire-release.ts";
export { actingAs } from "./client/acting-as.ts";
export { deployAfter } from "./deploy.ts";
export { isRevisionOf } from "./history/is-revision-of.ts";
export { Recorder, type RunOrigin } from "./history/recorder.ts";
export { chooseRevision, listRevisions, readRevision, type SetHistory } from "./history/revisions.ts";
export { markOf, otherSetOf, ownerOf, trackerOf } from "./inventory/owners.ts";
export { recordName } from "./inventory/record.ts";
export { deleteRecord, hasRecord, readRecord } from "./inventory/record-store.ts";
export type { Revision } from "./inventory/revision-store.ts";
export { definedVersions, findVersion } from "./live/definitions.ts";
export { serverVersionOf } from "./live/server-version.ts";
export { isBookkeeping } from "./model/compare.ts";
export { withHooks } from "./model/hook.ts";
export { adoptionManager } from "./model/take-over.ts";
export { type FormerOwners, findFormerOwners } from "./plan/former-owners.ts";
export { type HelmRelease, isInHelmRelease } from "./plan/helm-releases.ts";
export { createSyncPlan, findOwningSet, noteEffects } from "./plan/plan.ts";
export { compileReadinessRules } from "./readiness/expression-rules.ts";
export { hasReadiness } from "./readiness/readiness.ts";
export { readTerminations } from "./readiness/terminations.ts";
