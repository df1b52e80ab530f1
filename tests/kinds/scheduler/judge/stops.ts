import type { Fleet, Member, Tree } from "../fleet.ts";
import {
  describeTree,
  hasFailedAfterMove,
  is,
  isBroken,
  isLeftOut,
  isWithdrawn,
  revisionsOf,
  rootOf,
  runs,
  stableOf,
  verifiersOf,
} from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

const [again, oneAtATime] = [
  "after a stop, all that have moved are verified again",
  "trees that had passed return one at a time",
] as const;

/** What follows a stop for the trees that had passed. It goes by the Jobs. */
export function judgeStops(fleet: Fleet, fail: Fail): Judge {
  const { maxWave = 50 } = fleet.history;
  let [stoppedMs, endedMs] = [Infinity, 0];
  /** The steps so far that can begin or disturb a release. Some rules are only judged for the first. */
  let steps = 0;
  let returned: Tree[] = [];
  const stopped = () =>
    [...fleet.definitions.values()].filter((each) => each.status?.rollout?.stopped && !isWithdrawn(each));
  const resultsWith = ({ results }: Member, revision: string) =>
    results.filter(({ when, revisions }) => when !== "before" && revisions.includes(revision));
  const works = (tree: Tree) =>
    is("Ready", rootOf(tree)) &&
    verifiersOf(tree).every(({ results }) => {
      const [last, hadPassed] = [
        results.at(-1),
        results.findLast(({ startMs, when }) => when === "before" && startMs < stoppedMs)?.outcome === "passes",
      ];
      return !hadPassed || (last?.outcome === "passes" && `${last.revisions}` === `${revisionsOf(tree)}`);
    });

  function judgeReturn(tree: Tree, former: string): void {
    const runs = verifiersOf(tree).map((each) => resultsWith(each, former));
    const isConfirmed = runs.some((each) => each.at(-1)?.when === "again");
    const hadPassed = runs.length > 0 && runs.every((each) => each.some(({ outcome }) => outcome === "passes"));
    if (!isConfirmed && (!hadPassed || returned.length === 0 || steps > 1)) return;
    // reference/return-on-failure.md: "straight after a second failure"
    const hasFailedTwice = runs.some(
      (each) =>
        each.length > 1 &&
        each.slice(-2).every(({ outcome }) => outcome !== "passes") &&
        (each.at(-1)?.endMs ?? 0) > fleet.clock.nowMs - 60_000,
    );
    if (!hasFailedTwice) fail(oneAtATime, `${tree.key} returns without a second failure`);
    // reference/return-on-failure.md: "only if the instance that returned last works again"
    if (returned.length > 0 && returned.every((each) => fleet.trees.has(each.key) && !works(each)))
      fail(oneAtATime, `${tree.key} returns although ${returned.map(describeTree).join(" and ")} do not work`);
    returned = [];
  }

  return {
    before(step) {
      if (["commit", "undo", "resume", "hold", "pauseTree", "order", "addStore"].includes(step.do)) steps++;
    },
    definitionChanged() {
      if (stopped().length > 0) stoppedMs = Math.min(stoppedMs, fleet.clock.nowMs);
      else if (stoppedMs < Infinity) [stoppedMs, endedMs, returned] = [Infinity, fleet.clock.nowMs, []];
    },
    instanceChanged({ kind, tree, object }, before) {
      const [definition, former] = [fleet.definitionOf(kind), runs(before)];
      const isBack = runs(object) === stableOf(definition) && former !== runs(object) && former === runs(definition);
      if (isBack && stoppedMs < Infinity && !isWithdrawn(definition) && !returned.includes(tree)) {
        if (is("Ready", before) && hasFailedAfterMove(tree)) judgeReturn(tree, former as string);
        returned.push(tree);
      }
      const running = [...fleet.trees.values()].filter((each) =>
        verifiersOf(each).some(({ job }) => job?.when === "again" && job.outcome !== "has no result"),
      );
      // reference/verifications.md: "`maxWave` at a time"
      if (
        running.length > maxWave &&
        steps === 1 &&
        fleet.history.steps.every((each) => !("job" in each && each.job === "has no result"))
      )
        fail(again, `${running.map(({ key }) => key).join(", ")} run at once`);
    },
    jobEnded({ tree }, { when, endMs }) {
      // reference/verifications.md: "A fix, an undo or `resume` ends those runs."
      if (when === "again" && stoppedMs === Infinity && endMs > endedMs + 20_000)
        fail(again, `${tree.key} goes on with its run after the stop has ended`);
    },
    atRest() {
      const [definition] = stopped();
      if (definition === undefined || steps > 1 || definition.status.rollout.stopped.lacksProof) return;
      const revision = runs(definition) as string;
      for (const tree of fleet.trees.values()) {
        if (
          !revisionsOf(tree).includes(revision) ||
          isLeftOut(tree, fleet) ||
          isBroken(tree) ||
          hasFailedAfterMove(tree)
        )
          continue;
        const isOwed = (each: Member) =>
          resultsWith(each, revision).length > 0 && (each.lastJob?.endMs ?? 0) < stoppedMs;
        if (verifiersOf(tree).some(isOwed)) fail(again, `${describeTree(tree)} has not run since the stop`);
      }
    },
  };
}
