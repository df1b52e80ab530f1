/** Reads what Slipway 0.2 and the builds before it have stored about a release. */

import { conditionOf } from "@slipway/objects";
import { definitionStatusOf, isLatestWithdrawn, type RolloutStatus } from "../../../definition/definition-status.ts";
import type { KindDefinition } from "../../../definition/kind-definition.ts";
import { publicationOf } from "../../../definition/publication.ts";
import { type ReleaseRecord, releaseRecordFormat, type Turn } from "../../../definition/release-record.ts";
import { revisionOfApproval, withApproval } from "../approvals.ts";
import { nameOfDefinition } from "../links.ts";
import { revisionHistoryOf } from "../revisions.ts";
import { latestRolloutStatusOf } from "../rollout-status.ts";

/** `status.rollout.release` in format 1. Before that, and for a kind alone, there was none. */
interface FormerNote {
  readonly revisions?: readonly string[] | undefined;
  readonly after?: readonly string[] | undefined;
  readonly isFix?: boolean | undefined;
  readonly isReturn?: boolean | undefined;
}

/** Makes today's record for a status that has a {@link FormerNote}, or none. */
export function migrateRelease(
  definition: KindDefinition,
  status: RolloutStatus,
  linked: readonly KindDefinition[],
): ReleaseRecord {
  const note: FormerNote = status.release ?? {};
  const retiring = linked.find(
    (each) => nameOfDefinition(each) === status.gate?.kind && definitionStatusOf(each).removesUsedField,
  );
  const isPutOff = retiring !== undefined && status.release === undefined;
  // The revisions under way that lack a note count as one release.
  const isUnnoted = (each: KindDefinition): boolean =>
    isUnderWay(each) && latestRolloutStatusOf(each).release === undefined;
  const kinds = linked.filter(
    (each) =>
      each === definition || (note.revisions?.includes(revisionOf(each)) ?? (isUnnoted(definition) && isUnnoted(each))),
  );
  // An undo has halted those kinds whose statuses say so. One that was not reported yet has still to halt them.
  const isHalted = linked.some((each) => nameOfDefinition(each) === status.waitsFor && isLatestWithdrawn(each));
  const reported = linked.filter((each) => conditionOf(each, "Ready")?.reason === "Withdrawn");
  return {
    format: releaseRecordFormat,
    revisions: kinds.map(revisionOf),
    isReturn: note.isReturn,
    isArriving: isPutOff || (isUnderWay(definition) && !kinds.some(hasBegun)) || undefined,
    digest: publicationOf(definition)?.digest,
    retiring: isPutOff ? nameOfDefinition(retiring) : undefined,
    follows: note.after,
    without: isHalted ? [] : reported.map(revisionOf),
    turn: status.wave?.length ? turnOf(definition, status, kinds) : undefined,
  };
}

/** A kind without a note was rolled out alone, so its wave may be ahead of the others' stages. So may that of a return. */
function turnOf(definition: KindDefinition, status: RolloutStatus, kinds: readonly KindDefinition[]): Turn {
  const note: FormerNote | undefined = status.release;
  const own = [nameOfDefinition(definition)];
  return {
    number: 0,
    health: note?.isFix ? "broken" : status.isWatched ? "ready" : "down",
    target: note === undefined || status.isReturn ? own : kinds.map(nameOfDefinition),
    moved: own,
  };
}

function hasBegun(definition: KindDefinition): boolean {
  const { isChecked, waves, stopped, waitsFor, gate } = latestRolloutStatusOf(definition);
  return (isChecked ?? waves ?? stopped ?? waitsFor ?? gate) !== undefined;
}

function isUnderWay(definition: KindDefinition): boolean {
  return !isLatestWithdrawn(definition) && revisionHistoryOf(definition).stable !== revisionOf(definition);
}

function revisionOf(definition: KindDefinition): string {
  return definitionStatusOf(definition).revision ?? "";
}

/** Converts the approvals from before 0.3. They name no revision, and cover those that went out `together` with the kind's own. */
export function approvalsForRelease(status: RolloutStatus, together: readonly string[]): RolloutStatus["approved"] {
  const { approved = [], revision } = status;
  return approved
    .filter((entry) => revisionOfApproval(entry) === undefined && !approved.includes(`${entry} for ${revision}`))
    .reduce((next, stage) => withApproval(next, stage, [revision, ...together]), status).approved;
}

/** The definition that has halted a release. A controller of those versions says so only in `waitsFor`. */
export function formerHaltOf({ release, gate, waitsFor }: RolloutStatus): string | undefined {
  return release?.format === releaseRecordFormat || gate !== undefined ? undefined : waitsFor;
}
