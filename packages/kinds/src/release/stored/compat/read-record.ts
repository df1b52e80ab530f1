/** Reads the record of a kind's latest revision, whichever release of Slipway has stored it, and whichever command has changed it. */

import { conditionOf } from "@slipway/objects";
import {
  isLatestWithdrawn,
  type RevisionRecord,
  type RolloutStatus,
  statusOf,
} from "../../../definition/definition-status.ts";
import type { KindDefinition } from "../../../definition/kind-definition.ts";
import { publicationOf } from "../../../definition/publication.ts";
import { type ReleaseRecord, releaseRecordFormat, type Turn } from "../../../definition/release-record.ts";
import { historyOf } from "../../decide/revision-change.ts";
import { approvalsForRelease } from "../approvals.ts";
import { nameOf } from "../links.ts";
import { goingOnWithout, latestStatusOf } from "../rollout-status.ts";

/** `status.rollout.release` in format 1. Before that, and for a kind alone, there was none. */
interface FormerNote {
  readonly revisions?: readonly string[] | undefined;
  readonly after?: readonly string[] | undefined;
  readonly isFix?: boolean | undefined;
  readonly isReturn?: boolean | undefined;
}

export function readRecord(definition: KindDefinition, linked: readonly KindDefinition[]): RevisionRecord {
  const status = latestStatusOf(definition);
  const { gate: _, stages: __, isWatched: ___, waitsFor, ...record } = status;
  let release = status.release?.format === releaseRecordFormat ? status.release : migrate(definition, status, linked);
  // An earlier `resume` knows only `waitsFor`, and an earlier `approve` names no revision.
  if (waitsFor === undefined) release = goingOnWithout(release);
  return { ...record, approved: approvalsForRelease(status, release.revisions), release };
}

function migrate(definition: KindDefinition, status: RolloutStatus, linked: readonly KindDefinition[]): ReleaseRecord {
  const note: FormerNote = status.release ?? {};
  const retiring = linked.find((each) => nameOf(each) === status.gate?.kind && statusOf(each).removesUsedField);
  const isPutOff = retiring !== undefined && status.release === undefined;
  // The revisions under way that lack a note count as one release.
  const isUnnoted = (each: KindDefinition): boolean => isUnderWay(each) && latestStatusOf(each).release === undefined;
  const members = linked.filter(
    (each) =>
      each === definition || (note.revisions?.includes(revisionOf(each)) ?? (isUnnoted(definition) && isUnnoted(each))),
  );
  // An undo has halted those kinds whose statuses say so. One that was not reported yet has still to halt them.
  const isHalted = linked.some((each) => nameOf(each) === status.waitsFor && isLatestWithdrawn(each));
  const reported = linked.filter((each) => conditionOf(each, "Ready")?.reason === "Withdrawn");
  return {
    format: releaseRecordFormat,
    revisions: members.map(revisionOf),
    isReturn: note.isReturn,
    isArriving: isPutOff || (isUnderWay(definition) && !members.some(hasBegun)) || undefined,
    digest: publicationOf(definition)?.digest,
    retiring: isPutOff ? nameOf(retiring) : undefined,
    follows: note.after,
    without: isHalted ? [] : reported.map(revisionOf),
    turn: status.wave?.length ? turnOf(definition, status, members) : undefined,
  };
}

/** A kind without a note was rolled out alone, so its wave may be ahead of the others' stages. So may that of a return. */
function turnOf(definition: KindDefinition, status: RolloutStatus, members: readonly KindDefinition[]): Turn {
  const note: FormerNote | undefined = status.release;
  const own = [nameOf(definition)];
  return {
    number: 0,
    health: note?.isFix ? "broken" : status.isWatched ? "ready" : "down",
    target: note === undefined || status.isReturn ? own : members.map(nameOf),
    moved: own,
  };
}

function hasBegun(definition: KindDefinition): boolean {
  const { isChecked, waves, stopped, waitsFor, gate } = latestStatusOf(definition);
  return (isChecked ?? waves ?? stopped ?? waitsFor ?? gate) !== undefined;
}

function isUnderWay(definition: KindDefinition): boolean {
  return !isLatestWithdrawn(definition) && historyOf(definition).stable !== revisionOf(definition);
}

function revisionOf(definition: KindDefinition): string {
  return statusOf(definition).revision ?? "";
}
