/** Puts the view of a release together. A reader runs the scheduler on what is stored, so the trees stand as they do for the controller. */

import { byCodeUnit } from "@slipway/objects";
import { statusOf } from "../../definition/definition-status.ts";
import { lastCompleted } from "../decide/assignment.ts";
import { withdrawnAfterUndo } from "../decide/return.ts";
import type { Scheduled } from "../decide/schedule.ts";
import type { Tree } from "../decide/trees.ts";
import type { Kind } from "../stored/kind.ts";
import { adviseOn, leadOf } from "./advice.ts";
import { groupFailures } from "./failure-groups.ts";
import { describeStages, offeredActions, type StageStatus } from "./gate-status.ts";
import { titleOfKind } from "./gates.ts";
import { historyRowsOf } from "./history-rows.ts";
import { kindPhaseOf, type RevisionState, revisionStateOf } from "./kind-status.ts";
import type { NamedKind, ReleaseView, TreeRow } from "./release-view.ts";
import { causesIn, treeRowsOf } from "./tree-rows.ts";

/**
 * @param names the definitions of the release, as `releaseOf` gives them
 * @param all the steps of the linked kinds
 */
export function describeRelease(
  names: readonly string[],
  all: readonly Scheduled[],
  hasNamespaces: boolean,
): ReleaseView {
  const { fleet } = (all[0] as Scheduled).release; // every kind is in a release
  const linked = fleet.kinds.toReversed();
  const kinds = linked.filter(({ name }) => names.includes(name));
  const lead = leadOf(kinds);
  const scheduled = all.find(({ release }) => release.members.includes(lead)) as Scheduled;
  const trees = fleet.forest.trees.filter((tree) => tree.some(({ kind }) => kinds.includes(kind)));
  const rows = treeRowsOf(kinds, trees, scheduled, hasNamespaces);
  const phase = kindPhaseOf(lead.definition);
  return {
    kinds: kinds.map(named),
    lead: named(lead),
    phase,
    gate: phase === "RollingOut" ? statusOf(lead.definition).rollout?.gate?.reason : undefined,
    ...adviseOn(lead, kinds, linked),
    isPaused: kinds.some(({ record }) => record.paused !== undefined),
    revisions: kinds.flatMap(revisionsOf),
    stages: describeStages(lead.definition).map((stage) => (hasNamespaces ? inTrees(stage, rows) : stage)),
    trees: rows,
    failures: failuresIn(trees, linked, rows),
    others: linked
      .filter((each) => !kinds.includes(each))
      .map((each) => ({ ...named(each), phase: kindPhaseOf(each.definition) }))
      .filter((each) => each.phase !== "Complete"),
    undo: undoOf(kinds, trees),
    history: historyRowsOf(linked.map(({ definition }) => definition)),
  };
}

function named(kind: Kind): NamedKind {
  return { kind: titleOfKind(kind), definition: kind.name };
}

function revisionsOf({ definition, instances, stable, latest }: Kind): ReleaseView["revisions"] {
  const counts = new Map([latest, stable].map((name) => [name, 0]));
  for (const { revision } of instances) counts.set(revision, (counts.get(revision) ?? 0) + 1);
  counts.delete("");
  const stateOf = (name: string): RevisionState => {
    const state = revisionStateOf(name, definition);
    return state === "rolling out" && kindPhaseOf(definition) === "Stopped" ? "stopped" : state; // by another kind
  };
  return Array.from(counts, ([name, count]) => ({ name, state: stateOf(name), instances: count }));
}

function inTrees(stage: StageStatus, rows: readonly TreeRow[]): StageStatus {
  const own = rows.filter((each) => each.stage === stage.number && each.standing !== "left out");
  return { ...stage, instances: own.length, updated: own.filter(({ standing }) => standing === "updated").length };
}

/** Those of the trees that the release has harmed come first. */
function failuresIn(
  trees: readonly Tree[],
  linked: readonly Kind[],
  rows: readonly TreeRow[],
): ReleaseView["failures"] {
  const failed = new Set(rows.flatMap((each) => (each.standing === "failed" ? `${each.definition} ${each.key}` : [])));
  const causes = trees.flatMap(causesIn);
  const groups = linked.flatMap((kind) => {
    const own = causes.filter((each) => each.kind === kind);
    const harmed = new Set(
      own.flatMap(({ instance, tree: [root] }) =>
        failed.has(`${root.kind.name} ${root.instance.key}`) ? instance.key : [],
      ),
    );
    const found = groupFailures(
      titleOfKind(kind),
      own.map(({ instance }) => instance),
    );
    return found.map((group) => ({
      group: { ...group, ...named(kind) },
      rank: group.instances.some((key) => harmed.has(key)) ? 0 : group.isStalled ? 1 : 2,
    }));
  });
  return groups.sort((a, b) => a.rank - b.rank).map(({ group }) => group);
}

function undoOf(kinds: readonly Kind[], trees: readonly Tree[]): ReleaseView["undo"] {
  const undone = kinds.filter(({ definition }) => offeredActions(definition).includes("undo"));
  const left = new Map(undone.map((kind) => [kind, withdrawnAfterUndo(kind.definition, kind.instances)]));
  const moved = trees.filter((tree) =>
    tree.some(({ kind, instance }) => instance.isActive && left.get(kind)?.includes(instance.revision)),
  );
  return {
    restored: undone.flatMap((kind) => lastCompleted(kind.definition, left.get(kind)) ?? []),
    trees: [...new Set(moved.map(([root]) => root.instance.key))].sort(byCodeUnit),
  };
}
