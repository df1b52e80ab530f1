import type { Live } from "../../support/live.ts";
import type { Fleet, Member, Tree } from "../fleet.ts";
import { changesOf, isFaulty, type KindName } from "../kinds.ts";
import {
  conditionOf,
  describeTree,
  hasFailedAfterMove,
  hasRegressed,
  is,
  isBroken,
  isLeftOut,
  isWithdrawn,
  publishedCodes,
  publishedOf,
  revisionsOf,
  rootOf,
  runs,
  stableOf,
  verifiersOf,
  withdrawnOf,
} from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

interface Move {
  readonly tree: Tree;
  readonly atMs: number;
  readonly changes: readonly string[];
  /** The members whose verifications had passed beforehand. */
  readonly passing: readonly Member[];
  /** Whether the tree worked, and all of them had. */
  readonly wasSound: boolean;
  hasPassed?: boolean;
}

/** A revision from its first publication until it is stable, replaced or overridden by a person. */
interface Trial {
  readonly revision: string;
  readonly sinceMs: number;
  readonly moves: Move[];
  /** The trees for which it may be a fix. */
  readonly broken: Set<Tree>;
  /** The trees that have been edited, left out or deleted meanwhile. */
  readonly disturbed: Set<Tree>;
}

/** Verifications run when they are due, a failure stops the release, and only a pass proves it. It goes by the Jobs, and not by the statuses. */
export function judgeProofs(fleet: Fleet, fail: Fail): Judge {
  const { staged = [], waitSeconds = 0, minReadySeconds = 0, verified } = fleet.history;
  if (verified === undefined) return {};
  const trials = new Map<KindName, Trial>();
  const published = new Set(fleet.codes.keys());
  let steppedMs = 0;
  const passedMs = new Map<KindName, number>();
  const lastOf = ({ results }: Member) => results.at(-1);

  function observe(): void {
    for (const { revision, moves, broken, disturbed } of trials.values()) {
      for (const tree of fleet.trees.values()) {
        if (isBroken(tree) || hasFailedAfterMove(tree)) broken.add(tree);
        if (isLeftOut(tree, fleet)) disturbed.add(tree);
      }
      const passes = ({ results }: Member) =>
        results.some(({ outcome, revisions }) => outcome === "passes" && revisions.includes(revision));
      for (const move of moves)
        move.hasPassed ||= is("Ready", rootOf(move.tree)) && verifiersOf(move.tree).every(passes);
    }
  }

  function judgeStop({ revision, moves, disturbed }: Trial, event: string): void {
    for (const { tree, passing } of moves.filter(({ tree }) => !disturbed.has(tree)))
      for (const member of passing.filter(hasRegressed)) {
        const { revisions = [], endMs = 0 } = lastOf(member) ?? {};
        const passed = member.results.findLast(({ outcome }) => outcome === "passes")?.revisions ?? [];
        if (passed.includes(revision) && `${passed}` !== `${revisions}`) continue; // a later release has broken it
        // A step that was under way may land a moment after the result.
        if (
          revisions.includes(revision) &&
          `${revisions}` === `${revisionsOf(tree)}` &&
          endMs < fleet.clock.nowMs - 2_000
        )
          fail("a failed verification stops its release", `${event}, although ${describeTree(tree)} has failed`);
      }
  }

  function judgeWatch(kind: KindName, { moves, disturbed }: Trial, event: string): void {
    const watched = moves.filter(({ tree }) => tree.namespace === "lab" && isStaged(kind, tree));
    const endMs = (watched[0]?.atMs ?? 0) + (waitSeconds - 1) * 1000;
    const hasRun = (each: Member) => (lastOf(each)?.endMs ?? 0) >= endMs;
    const hasPassedElsewhere = (each: Member) =>
      fleet
        .membersOf(each.kind)
        .some(
          (other) =>
            other.tree.namespace === "lab" &&
            other.results.some((job) => job.outcome === "passes" && job.endMs >= endMs),
        );
    // reference/verifications.md: "its stage waits until some instance has passed"
    const isMissed = (each: Member) =>
      !hasRun(each) && !(each.lastJob?.outcome === "has no result" && hasPassedElsewhere(each));
    for (const { tree, wasSound } of waitSeconds > 0 ? watched : [])
      if (wasSound && !disturbed.has(tree) && verifiersOf(tree).some(isMissed))
        fail("verifications run when they are due", `${event}, and ${tree.key} has not run all at the end of the wait`);
  }

  const isStaged = (kind: KindName, tree: Tree) => staged.includes(kind) || staged.includes(tree.kind);

  /** Whether the tree has had only completed revisions, and has been ready, until this member moved. */
  function beginsTurn({ members }: Tree, before: Live): boolean {
    return [...members.values()].every(({ kind, object }) => {
      const each = kind === before.kind ? before : object;
      const readyMs = fleet.clock.nowMs - Date.parse(conditionOf(each, "Ready")?.lastTransitionTime ?? "");
      // reference/verifications.md: "An instance that is not ready runs none."
      return (
        is("Ready", each) && readyMs > 3_000 && fleet.definitionOf(kind).status.completedRevisions.includes(runs(each))
      );
    });
  }

  function judgeMove(kind: KindName, trial: Trial, { tree, changes }: Move, isFirst: boolean): void {
    const event = `${tree.key} gets ${trial.revision}`;
    const others = trial.moves.filter((each) => !trial.disturbed.has(each.tree));
    const sinceOf = ({ results }: Member) => results.filter(({ endMs }) => endMs >= trial.sinceMs);
    // reference/verifications.md: "One that its kind's new code removes does not run"
    for (const member of verifiersOf(tree).filter((each) => publishedCodes(fleet)[each.kind]?.verifier !== undefined)) {
      if (isFirst && sinceOf(member).length === 0)
        fail("verifications run when they are due", `${event} before its ${member.kind} has a result`);
      const hasPassed = lastOf(member)?.outcome === "passes" || (passedMs.get(member.kind) ?? 0) >= trial.sinceMs;
      const first = others.find((each) => !trial.broken.has(each.tree) || hasFailedAfterMove(each.tree));
      if (!hasPassed && first?.tree.members.has(member.kind))
        fail(
          "a broken verifier releases nothing",
          `${event} after ${first.tree.key}, and no ${member.kind} has passed`,
        );
    }
    for (const change of changes) {
      const first = others.find((each) => each.wasSound && each.changes.includes(change));
      if (first && !trial.moves.some((each) => each.hasPassed && each.changes.includes(change)))
        fail("one tree tries each change", `${event} before ${first.tree.key} has passed with its ${change}`);
    }
    if (tree.namespace !== "lab" && isStaged(kind, tree)) judgeWatch(kind, trial, event);
    judgeStop(trial, event);
  }

  function judgeCompletion(kind: KindName, trial: Trial): void {
    const { revision, moves } = trial;
    const event = `${revision} is stable`;
    // reference/releases.md: "If a revision changes no child, no instance has to pass."
    if (moves.some(({ tree }) => fleet.trees.has(tree.key)) && !moves.some(({ hasPassed }) => hasPassed))
      fail("only a pass proves", `${event}, and none of ${moves.map(({ tree }) => tree.key)} has passed`);
    // reference/releases.md: "The plan names that part, and the release goes on without trying it."
    const hasTried = ({ tree, object }: Member) =>
      runs(object) === revision && !tree.trouble && !trial.disturbed.has(tree) && !trial.broken.has(tree);
    if (fleet.codeOf(revision).verifier === "broken" && fleet.membersOf(kind).some(hasTried))
      fail("a broken verifier releases nothing", event);
    judgeWatch(kind, trial, event);
    judgeStop(trial, event);
  }

  return {
    before(step) {
      steppedMs = fleet.clock.nowMs;
      observe();
      const tree = "tree" in step ? fleet.trees.get(step.tree) : undefined;
      // reference/verifications.md: "After a tenant's edit, the failure counts only"
      if (tree !== undefined) for (const { disturbed } of trials.values()) disturbed.add(tree);
      if (step.do === "outage")
        for (const { disturbed } of trials.values()) for (const each of fleet.trees.values()) disturbed.add(each);
    },
    accepted({ do: verb, now }) {
      // reference/verifications.md: "goes on without that verification"
      // reference/verifications.md: "lifts both waits"
      if (verb === "resume" || now) trials.clear();
    },
    definitionChanged(kind) {
      const definition = fleet.definitionOf(kind);
      const revision = publishedOf(definition);
      if (!published.has(revision))
        trials.set(kind, { revision, sinceMs: fleet.clock.nowMs, moves: [], broken: new Set(), disturbed: new Set() });
      published.add(revision);
      observe();
      const [trial, isStable] = [trials.get(kind), stableOf(definition) === revision];
      if (trial?.revision === revision && isStable) judgeCompletion(kind, trial);
      if (trial?.revision !== revision || isStable || isWithdrawn(definition)) trials.delete(kind);
    },
    instanceChanged({ kind, tree, object }, before) {
      const [trial, revision, former] = [trials.get(kind), runs(object), runs(before)];
      if (trial !== undefined && revision === trial.revision && former !== undefined && former !== revision) {
        const changes = changesOf(fleet.codeOf(former), fleet.codeOf(revision), tree);
        // reference/recovery.md: "Otherwise each release goes on by itself."
        const hasOtherFault = Object.entries(tree.codes).some(([each, code]) => each !== kind && isFaulty(code));
        const answers = !trial.broken.has(tree) || (isFaulty(fleet.codeOf(former)) && !hasOtherFault);
        const passing = verifiersOf(tree).filter(
          (each) => answers && (lastOf(each)?.outcome === "passes" || hasRegressed(each)),
        );
        // reference/verifications.md: "A fix waits for no run beforehand"
        const isFix = trial.broken.has(tree) || withdrawnOf(fleet.definitionOf(kind)).includes(former);
        const wasSound = !isFix && passing.length === verifiersOf(tree).length;
        const move = { tree, changes, passing, wasSound, atMs: fleet.clock.nowMs };
        if (changes.length > 0 && !isFix) judgeMove(kind, trial, move, beginsTurn(tree, before as Live));
        if (changes.length > 0) trial.moves.push(move);
      }
      observe();
    },
    jobEnded({ kind, tree, results, pods }, { when, revisions, startMs, outcome }) {
      if (outcome === "passes") passedMs.set(kind, fleet.clock.nowMs);
      const subject = `the ${kind} of ${describeTree(tree)}`;
      if (when !== "before" && startMs < (pods?.readyAtMs ?? 0) + (minReadySeconds - 1) * 1000)
        fail("verifications run when they are due", `${subject} has not been ready for minReadySeconds`);
      // One after a move, one at the end of a wait, and one before the next move, for each release that the tree is in. A stop adds two.
      const repeats = results.filter((each) => each.startMs >= steppedMs && `${each.revisions}` === `${revisions}`);
      const afterStop = repeats.filter((each) => each.when === "again").length;
      if (repeats.length - afterStop > 4 || afterStop > 4)
        fail("no verification runs without end", `${subject} has ${repeats.length} results`);
    },
  };
}
