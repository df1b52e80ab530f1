/** Finds what has lately taken a new revision in an instance's tree. Nothing here reads the cluster. */

import type { Parent } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  conditionOf,
  formatObjectKey,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  textAt,
} from "@slipway/objects";
import { keyOf, lastMoveOf, type RevisionMove, recentMoves, storedFindingsOf } from "@slipway/objects/facts";
import { instanceLabel } from "../../definition/names.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import { isInstancePaused } from "../../release/stored/instance.ts";
import { findingOnlyInforms } from "./wording.ts";

export interface PassFacts {
  readonly parent: Parent;
  readonly objects: Iterable<KubernetesObject>;
  /** The revision that the pass has run. */
  readonly revision: string | undefined;
  /** What else the pass has found. */
  readonly findings: Findings;
  /** The author's fields of the next status. */
  readonly own?: JsonObject | undefined;
  readonly now: Date;
}

/**
 * Findings for the recent moves in an instance's tree. A ready root reports none. A ready nested instance stores them
 * for its parent, which sees only its own children, but renews them only when its status changes anyway. A release
 * therefore costs no further writes.
 */
export function findNewRevisions({ parent, objects, revision, findings, own = {}, now }: PassFacts): Findings {
  const { object: instance } = parent;
  if (isInstancePaused(instance)) return [];
  if (findings.every(findingOnlyInforms)) {
    if (instance.metadata.labels?.[instanceLabel] === undefined) return [];
    if (isQuiet(instance, own)) return movesBelow(instance).map(findingOfMove);
  }
  const below = [...objects]
    .filter((each) => each.status !== undefined && !each.metadata.deletionTimestamp && isManagedBy(parent, each))
    .sort((a, b) => byCodeUnit(keyOf(a), keyOf(b)))
    .flatMap((each) => [lastMoveOf(each) ?? [], movesBelow(each)].flat());
  // A move that this pass makes is noted only in the status that follows it.
  const itself = revision === textAt(instance, "status", "revision") ? lastMoveOf(instance) : undefined;
  const moves = itself === undefined || findings.every(findingOnlyInforms) ? below : [...below, itself];
  return recentMoves(moves, instance, now).map(findingOfMove);
}

function isQuiet(instance: KubernetesObject, own: JsonObject): boolean {
  const isSame = Object.entries(own).every(([name, value]) => jsonEquals(value, memberAt(instance, "status", name)));
  return isSame && conditionOf(instance, "Ready")?.status === "True";
}

function movesBelow(instance: KubernetesObject): readonly RevisionMove[] {
  return storedFindingsOf(instance).flatMap(({ reason, child, facts: { revision = "", movedAt = "" } }) =>
    reason === "NewRevision" && child && formatObjectKey(child) !== keyOf(instance)
      ? { instance: child, revision, movedAt }
      : [],
  );
}

function findingOfMove({ instance, revision, movedAt }: RevisionMove): Finding {
  return { reason: "NewRevision", child: instance, revision, movedAt };
}
