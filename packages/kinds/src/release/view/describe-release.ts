/** Puts the view of a release together. A reader runs the scheduler on what is stored, so the trees stand as they do for the controller. */

import { definitionStatusOf } from "../../definition/definition-status.ts";
import { runsStable } from "../decide/recovery.ts";
import { forecastUndo } from "../decide/return.ts";
import type { ScheduledRelease } from "../decide/schedule.ts";
import { rootCausesIn } from "../decide/trees.ts";
import type { JudgedTree } from "../decide/verdict.ts";
import { judgeTrees } from "../decide/verdict.ts";
import type { Kind } from "../stored/kind.ts";
import { kindPhaseOf, type RevisionState, revisionStateOf } from "../stored/report.ts";
import { adviseOnRelease, leadKindOf } from "./advice.ts";
import { groupFailures } from "./failure-groups.ts";
import { historyRowsOf } from "./history-rows.ts";
import type { NamedKind, ReleaseView, TreeRow } from "./release-view.ts";
import { describeStages, type StageStatus } from "./stage-status.ts";
import { failureOfStop } from "./stopped-release.ts";
import { treeRowsOf } from "./tree-rows.ts";
import { titleOfKind } from "./words.ts";

/**
 * @param names the definitions of the release, as `releaseOf` gives them
 * @param all the steps of the linked kinds
 */
export function describeRelease(
  names: readonly string[],
  all: readonly ScheduledRelease[],
  hasNamespaces: boolean,
): ReleaseView {
  const { snapshot } = (all[0] as ScheduledRelease).release; // every kind is in a release
  const linked = snapshot.kinds.toReversed();
  const kinds = linked.filter(({ name }) => names.includes(name));
  const lead = leadKindOf(kinds);
  const scheduled = all.find(({ release }) => release.kinds.includes(lead)) as ScheduledRelease;
  const trees = snapshot.forest.trees.filter((tree) => tree.some(({ kind }) => kinds.includes(kind)));
  const judged = judgeTrees(kinds, trees, scheduled);
  const rows = treeRowsOf(judged, scheduled.release, hasNamespaces);
  const phase = kindPhaseOf(lead.definition);
  const isPausedAbove = scheduled.standings.some(
    (each) => each.is === "behind" && each.gates.some(({ is }) => is === "pause"),
  );
  return {
    kinds: kinds.map(named),
    lead: named(lead),
    phase,
    gate: phase === "RollingOut" ? definitionStatusOf(lead.definition).rollout?.gate?.reason : undefined,
    ...adviseOnRelease(lead, kinds, linked),
    failure: failureOfStop(lead, judged, scheduled),
    isPaused: kinds.some(({ state }) => state.paused !== undefined) || isPausedAbove,
    revisions: kinds.flatMap(revisionsOf),
    stages: describeStages(lead.definition).map((stage) => (hasNamespaces ? inTrees(stage, rows) : stage)),
    trees: rows,
    failures: failuresIn(judged, linked),
    others: linked
      .filter((each) => !kinds.includes(each))
      .map((each) => ({ ...named(each), phase: kindPhaseOf(each.definition) }))
      .filter((each) => each.phase !== "Complete"),
    undo: forecastUndo(kinds, trees),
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

/** Groups the instances that are not ready. The groups with a tree that the release has harmed come first. */
function failuresIn(judged: readonly JudgedTree[], linked: readonly Kind[]): ReleaseView["failures"] {
  const failed = new Set(
    judged
      .filter(
        ({ verdict, standing }) =>
          verdict === "failed" || (verdict === "returning" && !standing.tree.every(runsStable)),
      )
      .map(({ standing }) => standing.tree),
  );
  const causes = judged.flatMap(({ standing }) => rootCausesIn(standing.tree));
  const groups = linked.flatMap((kind) => {
    const own = causes.filter((each) => each.kind === kind);
    const harmed = new Set(own.flatMap(({ instance, tree }) => (failed.has(tree) ? instance.key : [])));
    const instances = own.map(({ instance }) => instance);
    return groupFailures(titleOfKind(kind), instances).map((group) => ({
      ...group,
      ...named(kind),

      isHarm: group.instances.some((key) => harmed.has(key)),
    }));
  });
  return groups.sort((a, b) => Number(b.isHarm) - Number(a.isHarm) || Number(b.isStalled) - Number(a.isStalled));
}
