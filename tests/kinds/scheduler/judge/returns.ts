import type { Fleet, Tree } from "../fleet.ts";
import { promptTiming } from "../history.ts";
import type { KindName } from "../kinds.ts";
import {
  describeTree,
  gateOf,
  hasFailedAfterMove,
  hasMigrated,
  hasRegressed,
  is,
  isBroken,
  isLeftOut,
  isWithdrawn,
  membersAhead,
  publishedOf,
  revisionsOf,
  rootOf,
  runs,
  stableOf,
  usesNewField,
  verifiersOf,
  withdrawnOf,
} from "../view.ts";
import type { Fail, Judge } from "./rule.ts";

/** A harmed tree returns by itself where it may, no other does, and nobody else meets the release until that tree has passed. */
export function judgeReturns(fleet: Fleet, fail: Fail): Judge {
  /** The trees that worked with the stable revisions, and have taken the code of one commit since. */
  const mayReturn = new Set<Tree>();
  /** The trees that have been down, or have failed a verification, since they left the stable revisions. */
  const harmed = new Set<Tree>();
  const skipped = new Set<string>();
  /** By kind, the trees that have returned from it, and have not worked with its new code since. */
  const owed = new Map(fleet.history.kinds.map((kind) => [kind, new Set<Tree>()]));
  /** The trees that have returned since all last had passed. They go first in any order, although some have passed meanwhile. */
  const retried = new Set<Tree>();
  /** Until when the leader's cache may show each revision as withdrawn, although a resume has brought it back. */
  const withdrawnUntilMs = new Map<string, number>();
  const cacheMs = fleet.history.timing?.cache ?? promptTiming.cache;
  const fails = (tree: Tree) => isBroken(tree) || verifiersOf(tree).some(hasRegressed);
  const isLatest = (kind: KindName, tree: Tree) =>
    runs(tree.members.get(kind)?.object) === runs(fleet.definitionOf(kind));

  const hasPassedAll = (tree: Tree) =>
    is("Ready", rootOf(tree)) &&
    !isBroken(tree) &&
    !hasFailedAfterMove(tree) &&
    verifiersOf(tree).every(({ results }) => `${results.at(-1)?.revisions}` === `${revisionsOf(tree)}`);

  function judgeReturn(kind: KindName, tree: Tree, former: string): void {
    const definition = fleet.definitionOf(kind);
    if (skipped.has(tree.key) || withdrawnOf(definition).includes(former)) return;
    if (fleet.clock.nowMs <= (withdrawnUntilMs.get(former) ?? 0)) return;
    if (runs(definition) !== former || publishedOf(definition) !== former) return;
    // reference/return-on-failure.md: "Only the instances that the release has broken return"
    if (!fleet.history.returns || !harmed.has(tree) || fleet.codeOf(former).migrates)
      fail("only a harmed tree returns, and only where it may", `${tree.key} leaves ${former}`);
    if ([...owed.values()].every(({ size }) => size === 0)) retried.clear();
    owed.get(kind)?.add(tree);
    retried.add(tree);
  }

  function judgeMove(kind: KindName, tree: Tree, revision: string): void {
    const waiting = owed.get(kind) ?? new Set();
    if (waiting.has(tree) || harmed.has(tree) || (waiting.size > 0 && retried.has(tree))) return;
    for (const other of waiting) {
      const hasPassed = isLatest(kind, other) && !fails(other);
      // reference/return-on-failure.md: "nobody else moves until it has passed"
      if (!hasPassed && fleet.trees.has(other.key) && !skipped.has(other.key))
        fail("a tree that has returned passes first", `${tree.key} gets ${revision} before ${describeTree(other)}`);
    }
    waiting.clear();
  }

  return {
    before(step) {
      // reference/return-on-failure.md: "it returns with its edit"
      if ("tree" in step && step.do !== "edit") mayReturn.delete(fleet.trees.get(step.tree) as Tree);
      if (step.do === "commit" || step.do === "undo" || step.do === "hold") mayReturn.clear();
      if (step.do !== "resume") return;
      for (const key of step.skip ?? []) skipped.add(key);
      for (const revision of [...fleet.definitions.values()].flatMap(withdrawnOf))
        withdrawnUntilMs.set(revision, fleet.clock.nowMs + cacheMs);
    },
    definitionChanged(kind) {
      const definition = fleet.definitionOf(kind);
      if (stableOf(definition) === runs(definition)) owed.get(kind)?.clear();
    },
    instanceChanged({ kind, tree, object }, before) {
      const [revision, former, stable] = [runs(object), runs(before), stableOf(fleet.definitionOf(kind))];
      if (revision && former && revision !== former) {
        const wasReady =
          is("Ready", before) &&
          [...tree.members.values()].every((each) => each.kind === kind || is("Ready", each.object));
        if (former === stable && membersAhead(tree, fleet).length === 1 && wasReady && !hasFailedAfterMove(tree)) {
          mayReturn.add(tree);
          harmed.delete(tree);
        }
        if (revision === stable) judgeReturn(kind, tree, former);
        else judgeMove(kind, tree, revision);
      }
      // A tree that stays ready and fails no verification is not harmed, so it never returns.
      if (isBroken(tree) || hasFailedAfterMove(tree) || is("Stalled", rootOf(tree))) harmed.add(tree);
      for (const [each, waiting] of owed) if (isLatest(each, tree) && hasPassedAll(tree)) waiting.delete(tree);
    },
    atRest() {
      for (const tree of fleet.history.returns ? mayReturn : []) {
        const definitions = membersAhead(tree, fleet).map(({ kind }) => fleet.definitionOf(kind));
        const together = definitions[0]?.status.rollout.release.revisions ?? [];
        const isOneRelease =
          definitions.length > 0 && definitions.every((each) => together.includes(runs(each)) && !isWithdrawn(each));
        // A pause can leave a tree halfway through its turn, and no stop follows.
        if (definitions.some((each) => gateOf(each) === "Paused")) continue;
        // reference/return-on-failure.md: "sets a field that the stable revision lacks"
        if (usesNewField(tree)) continue;
        // reference/releases.md: "A failure after a tenant's edit counts until another instance of the stage has passed."
        if (rootOf(tree).metadata.generation !== 1 && !definitions.some((each) => is("Stalled", each))) continue;
        // reference/return-on-failure.md: "only if the instance that returned last works again"
        const hasNotHelped = (each: Tree) => verifiersOf(each).some(({ lastJob }) => lastJob?.outcome !== "passes");
        if (!isBroken(tree) && [...owed.values()].some((trees) => [...trees].some(hasNotHelped))) continue;
        // reference/return-on-failure.md: "returns to the stable revisions without a command"
        if (isOneRelease && fails(tree) && !isLeftOut(tree, fleet) && !hasMigrated(tree, fleet))
          fail("a harmed tree returns", describeTree(tree));
      }
    },
  };
}
