/** The entries that the controller adds to a kind's history. People's commands add their own. */
import type { JsonObject } from "@slipway/objects";
import { type DefinitionStatus, definitionStatusOf, isLatestWithdrawn } from "../../definition/definition-status.ts";
import { formatHistory, type HistoryEntry, historyEntriesOf, newHistoryEntry } from "../../definition/history.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { countInstances, listSome } from "../../definition/names.ts";
import type { TreeReturn } from "../../definition/release-record.ts";
import { rolloutRecordOf } from "../../definition/rollout-record.ts";

/** The history that belongs into `next`, which is about to replace the status of `stored`. Only what changes with it gets an entry. */
export function nextKindHistory(stored: KindDefinition, next: DefinitionStatus, now: Date): JsonObject | undefined {
  const [before, entries] = [definitionStatusOf(stored), [...historyEntriesOf(stored)]];
  const { revision = "", rollout, instances = 0, updatedInstances = 0 } = next;
  const add = (event: HistoryEntry["event"], message?: string): void =>
    void entries.push(newHistoryEntry(event, [revision], { time: now.toISOString() }, message));
  const lastOf = (...events: readonly HistoryEntry["event"][]): HistoryEntry | undefined =>
    entries.findLast(({ event }) => events.includes(event));

  const isNew = revision !== (before.revision ?? "");
  if (isNew && !lastOf("published")?.revisions.includes(revision)) add("published");

  // Somebody has set the annotation by hand, or with the command of a version before 0.3.
  const isJustWithdrawn = isLatestWithdrawn(stored) && rolloutRecordOf(stored)?.withdrawn.includes(revision) === false;
  const undo = lastOf("undone", "resumed");
  if (!isNew && isJustWithdrawn && !(undo?.event === "undone" && undo.revisions.includes(revision))) add("undone");

  if (stopOf(next) !== undefined && (isNew || stopOf(before) !== stopOf(next)))
    add("stopped", rollout?.stopped?.message);

  const [returned, recovered] = [enteringState("returning", before, next), enteringState("recovered", before, next)];
  const addFor = (event: HistoryEntry["event"], fact: string, trees: readonly TreeReturn[]): void => {
    if (trees.length > 0) add(event, `${fact}: ${listSome(trees.map(({ key }) => key))}`);
  };
  addFor("returned", "back to the stable revision", returned);
  addFor(
    "recovered",
    "works again",
    recovered.filter((each) => !each.hadRevertedPods),
  );
  addFor(
    "recovered",
    "ready, but a pod keeps a setting of the release",
    recovered.filter((each) => each.hadRevertedPods),
  );
  const left = instances - updatedInstances;
  if (isComplete(next) && (isNew || !isComplete(before)))
    add("completed", left > 0 ? `without ${countInstances(left)}` : "");
  return formatHistory(stored, entries);
}

/** Tells apart the sorts of stop that can follow each other without a pause. */
function stopOf({ revision, rollout }: DefinitionStatus): string | undefined {
  const stopped = rollout?.revision === revision ? rollout?.stopped : undefined;
  return stopped && (stopped.lacksProof ? "lacksProof" : stopped.reason);
}

/** Whether the latest revision's rollout is complete. For a stable revision that is published again, its instances must have returned. */
function isComplete({ revision = "", completedRevisions = [], rollout }: DefinitionStatus): boolean {
  return completedRevisions.at(-1) === revision && rollout?.revision === revision && rollout.isReturn !== true;
}

/** The trees whose returns reach a state with `next`. A kind that joins a release only copies what has happened before. */
function enteringState(
  state: TreeReturn["state"],
  before: DefinitionStatus,
  next: DefinitionStatus,
): readonly TreeReturn[] {
  const [earlier = [], present = []] = [before, next].map(({ rollout }) => rollout?.release?.returns);
  const isNew = ({ kind, key }: TreeReturn): boolean => {
    const known = earlier.find((each) => each.kind === kind && each.key === key);
    return known === undefined ? state === "returning" : known.state !== state;
  };
  return present.filter((each) => each.state === state && isNew(each));
}
