/** Translates between a definition's `status.rollout` and the state that decisions read. */

import type { RolloutDecisions, RolloutProgress, RolloutStatus } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { rolloutSchemas } from "../../definition/kind-definition-crd.ts";
import type { ReleaseRecord } from "../../definition/release-record.ts";
import { releaseRecordFormat } from "../../definition/release-record.ts";
import { approvalsForRelease, migrateRelease } from "./compat/before-0-3.ts";
import { withUndoHaltsLifted } from "./resume.ts";
import { latestRolloutStatusOf, rolloutWithoutProgress } from "./rollout-status.ts";

/**
 * What one kind remembers about the release of its latest revision: `status.rollout` and `status.rollout.release` as one flat value.
 * The state lacks what a status says only to people, so no decision can rest on that. Five fields have clearer names than the stored ones.
 */
export interface ReleaseState
  extends RolloutDecisions,
    Omit<RolloutProgress, "tried">,
    Omit<ReleaseRecord, "tried" | "skipped" | "isReturn" | "mends"> {
  readonly firstTriedWhileDown?: RolloutProgress["tried"];
  readonly triedChanges?: ReleaseRecord["tried"];
  readonly skippedWithTree?: ReleaseRecord["skipped"];
  readonly isRepublished?: ReleaseRecord["isReturn"];
  readonly triedAsFix?: ReleaseRecord["mends"];
}

/** Reads the state, whichever version of Slipway has stored it, and whichever version's command has changed it. */
export function releaseStateOf(definition: KindDefinition, linked: readonly KindDefinition[]): ReleaseState {
  const status = latestRolloutStatusOf(definition);
  const stored =
    status.release?.format === releaseRecordFormat ? status.release : migrateRelease(definition, status, linked);
  // The `resume` of version 0.2 clears only `waitsFor`.
  const release = status.waitsFor === undefined ? withUndoHaltsLifted(stored) : stored;
  return parseState({ ...status, approved: approvalsForRelease(status, release.revisions) }, release);
}

function parseState(status: RolloutStatus, release: ReleaseRecord): ReleaseState {
  const {
    gate: _g,
    stages: _s,
    isWatched: _i,
    waitsFor: _w,
    release: _r,
    tried: firstTriedWhileDown,
    ...outer
  } = status;
  const {
    tried: triedChanges,
    skipped: skippedWithTree,
    isReturn: isRepublished,
    mends: triedAsFix,
    ...inner
  } = release;
  return { ...outer, ...inner, firstTriedWhileDown, triedChanges, skippedWithTree, isRepublished, triedAsFix };
}

/** The status that stores a state. A field that the CRD does not list goes into `release`, whose schema is open. */
export function formatReleaseState(state: ReleaseState): RolloutStatus & { readonly release: ReleaseRecord } {
  const {
    firstTriedWhileDown,
    triedChanges: tried,
    skippedWithTree: skipped,
    isRepublished: isReturn,
    triedAsFix: mends,
    ...rest
  } = state;
  const outer = Object.entries(rest).filter(([name]) => name in rolloutSchemas);
  const inner = Object.entries(rest).filter(([name]) => !(name in rolloutSchemas));
  const { revision, format, revisions } = state;
  const release = { ...Object.fromEntries(inner), format, revisions, tried, skipped, isReturn, mends };
  return { ...Object.fromEntries(outer), revision, tried: firstTriedWhileDown, release };
}

/** As {@link rolloutWithoutProgress}, for a state. */
export function stateWithoutProgress(state: ReleaseState): ReleaseState {
  const status = formatReleaseState(state);
  return parseState(rolloutWithoutProgress(status), status.release);
}

/** The list, or `undefined` if it is empty, because a state leaves out its empty lists. */
export function unlessEmpty<Item>(items: readonly Item[] | undefined): readonly Item[] | undefined {
  return items?.length ? items : undefined;
}
