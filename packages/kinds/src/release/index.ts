/** What definitions and instances say about their rollouts. It is pure, and also runs in the browser. */

export { definitionStatusOf, withdrawnRevisionsOf } from "../definition/definition-status.ts";
export type { KindDefinition } from "../definition/kind-definition.ts";
export { treeVerdicts } from "./decide/verdict.ts";
export { type ClusterProgress, progressInCluster } from "./stored/cluster-progress.ts";
export { type RolloutInstance, rolloutInstanceOf } from "./stored/instance.ts";
export { kindPhaseOf, type RevisionState, revisionStateOf, stateOf } from "./stored/report.ts";
export { lastCompletedRevision } from "./stored/revisions.ts";
export { type FailureGroup, groupFailures } from "./view/failure-groups.ts";
export { describeActor, describeCommit, type HistoryRow, historyRowsOf } from "./view/history-rows.ts";
export type { OfferedAction } from "./view/offers.ts";
export type { ReleaseReading, ReleaseView, TreeRow } from "./view/release-view.ts";
