/** What definitions and instances say about their rollouts. It is pure, and also runs in the browser. */

export { statusOf, withdrawnOf } from "../definition/definition-status.ts";
export type { KindDefinition } from "../definition/kind-definition.ts";
export { lastCompleted } from "./decide/assignment.ts";
export { type ReleaseStanding, standingInRelease } from "./decide/next-cluster.ts";
export { type RolloutInstance, rolloutInstanceOf } from "./stored/instance.ts";
export { stateOf } from "./stored/report.ts";
export { type FailureGroup, groupFailures } from "./view/failure-groups.ts";
export { describeActor, describeCommit, type HistoryRow, historyRowsOf } from "./view/history-rows.ts";
export { kindPhaseOf, type RevisionState, revisionStateOf } from "./view/kind-status.ts";
export type { Offer } from "./view/offers.ts";
export { type ReleaseReading, type ReleaseView, type TreeRow, treeStandings } from "./view/release-view.ts";
