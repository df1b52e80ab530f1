/** `rollout.returnOnFailure`: which trees of a stopped release go back to the stable revisions. `recovery.ts` follows them from there. */

import { jsonEquals } from "@slipway/objects";
import type { Hindrance, TreeReturn } from "../../definition/release-record.ts";
import { isKindStopped } from "../stored/kind.ts";
import { harmIn, judgeHarm } from "./harm.ts";
import { followTreeReturn, runsStable } from "./recovery.ts";
import type { Release, TreeReturns, WayBack } from "./release.ts";
import { returnsOnFailure } from "./settings.ts";
import type { Step } from "./step-types.ts";
import { findAction } from "./target.ts";
import type { Member, Tree } from "./trees.ts";
import { hasMoved } from "./trees.ts";
import { hasRegressed, isPassingResult, verificationsIn } from "./verification-results.ts";

/** How many trees are judged in one step, so that the first ones do not wait for the renders of all. */
const judgedAtOnce = 10;

export interface ReturnDecision {
  /** The entries after the step. */
  readonly returns: TreeReturns;
  /** The trees whose way back has to be rendered before they get an entry. The controller does so, and asks again. */
  readonly unrendered: readonly Tree[];
}

export function decideReturns(release: Release, step: Step): ReturnDecision {
  const { activeKinds, snapshot } = release;
  const returns = new Map<Tree, TreeReturn>();
  const unrendered: Tree[] = [];
  // A release gets to its stages only once the trees that had returned have passed.
  if (step.stage !== undefined) return { returns, unrendered };
  const isStopped = step.do === "stop" || activeKinds.some((kind) => isKindStopped(kind) && kind.state.down);
  const harmed = new Set(isStopped ? release.trees.filter((tree) => shouldReturn(tree, release, step)) : []);
  for (const tree of new Set([...release.returns.keys(), ...harmed])) {
    const stored = release.returns.get(tree);
    let next = stored && followTreeReturn(tree, stored, isStopped, release);
    if (harmed.has(tree) && needsVerdict(stored, snapshot.nowMs)) {
      const verdict = findHindrance(tree, release) ?? snapshot.wayBackOf?.(tree);
      if (verdict === undefined) unrendered.push(tree);
      else next = { ...entryFor(tree, verdict, stored), revisions: activeKinds.map(({ latest }) => latest) };
    }
    if (next === undefined) continue;
    const sinceMs = Math.max(snapshot.nowMs, next.sinceMs + 1);
    returns.set(tree, jsonEquals(next, stored) ? next : { ...next, sinceMs });
  }
  return { returns, unrendered: unrendered.slice(0, judgedAtOnce) };
}

/** A tree that is only on its way when another stops the release may still become ready, so only a lasting harm counts. */
function shouldReturn(tree: Tree, release: Release, step: Step): boolean {
  const harm = judgeHarm(tree, [{ release, step }]);
  if (!harm?.isLasting) return false;
  const { blamed } = harm;
  return (
    blamed.tree === tree && release.activeKinds.includes(blamed.kind) && hasMoved(blamed) && returnsOnFailure(blamed)
  );
}

function needsVerdict(stored: TreeReturn | undefined, nowMs: number): boolean {
  return stored?.state === "stays" ? (stored.hindrance?.untilMs ?? Infinity) <= nowMs : stored?.state !== "returning";
}

/** What keeps a tree from returning, as far as that needs no render. */
function findHindrance(tree: Tree, { activeKinds, kinds }: Release): Hindrance | undefined {
  const ahead = tree.filter((each) => !runsStable(each));
  if (!ahead.some(({ kind }) => activeKinds.includes(kind)))
    return { why: "the release is complete, so this is the stable revision" };
  // A member without a move has been created by that of its parent.
  const cameFromStable = ({ kind, instance, ancestors }: Member): boolean =>
    activeKinds.includes(kind) && (instance.change?.move?.leftStable ?? ancestors.some((each) => ahead.includes(each)));
  if (kinds.some(({ refusal }) => refusal === "other"))
    return { why: "a definition of the release is refused", untilMs: 0 };
  if (!ahead.every(cameFromStable)) return { why: "it is not known to have run the stable revisions before this move" };
  if (ahead.some(wasDownBefore)) return { why: "it did not work before this move either" };
  if (!tree[0].ancestors.every(runsStable)) return { why: "the instance that nests it has new code too", untilMs: 0 };
  if (tree.some(({ leftOut }) => leftOut === "paused"))
    return { why: "an instance that it nests is paused", untilMs: 0 };
  const action = findAction(tree);
  return action && { why: `its action ${action.name} is running`, untilMs: 0 };
}

export function wasDownBefore({ instance: { change } }: Member): boolean {
  if (change?.tree?.was !== undefined) return change.tree.was !== "Ready";
  return change?.state === "Recovering" || change?.state === "WasNotReady";
}

function entryFor(tree: Tree, verdict: WayBack, stored: TreeReturn | undefined): TreeReturn {
  const [{ kind, instance }] = tree;
  const passed = verificationsIn(tree).filter((each) => isPassingResult(each.before) || hasRegressed(each));
  const entry = {
    kind: kind.name,
    key: instance.key,
    sinceMs: stored?.sinceMs ?? 0,
    harm: (stored?.state === "stays" ? stored.harm : harmIn(tree)) ?? {
      kind: kind.name,
      key: instance.key,
      message: "it is not ready",
    },
    verifications: [...new Set([...(stored?.verifications ?? []), ...passed.map(({ id }) => id)])],
  };
  if (verdict === "safe") return { ...entry, state: "returning", hasReturned: true };
  return { ...entry, state: "stays", hindrance: verdict, ...(stored?.hasReturned && { hasReturned: true }) };
}
