/** `rollout.returnOnFailure`: which trees of a stopped release go back to the stable revisions. `recovery.ts` follows them from there. */

import { jsonEquals } from "@slipway/objects";
import type { Harm, Hindrance, TreeReturn } from "../../definition/release-record.ts";
import { isKindStopped } from "../stored/kind.ts";
import { findBlamedMember, mustBeReadyAfter } from "./blame.ts";
import { followTreeReturn, hasGivenUp, runsStable } from "./recovery.ts";
import type { Release, TreeReturns, WayBack } from "./release.ts";
import { returnsOnFailure } from "./settings.ts";
import type { Step } from "./step-types.ts";
import { findAction } from "./target.ts";
import type { Member, Tree } from "./trees.ts";
import { hasMoved, isDown, rootCausesIn } from "./trees.ts";
import { hasRegressed, isPassingResult, regressionsOf, verificationsIn } from "./verification-results.ts";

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
  const harmed = new Set(isStopped ? release.trees.filter((tree) => hasLastingHarm(tree, release, step)) : []);
  for (const tree of new Set([...release.returns.keys(), ...harmed])) {
    const stored = release.returns.get(tree);
    let next = stored && followTreeReturn(tree, stored, isStopped, release);
    if (harmed.has(tree) && needsVerdict(stored, snapshot.nowMs)) {
      const verdict = findHindrance(tree, release) ?? snapshot.wayBackOf?.(tree);
      if (verdict === undefined) unrendered.push(tree);
      else next = entryFor(tree, verdict, stored);
    }
    if (next === undefined) continue;
    const sinceMs = Math.max(snapshot.nowMs, next.sinceMs + 1);
    returns.set(tree, jsonEquals(next, stored) ? next : { ...next, sinceMs });
  }
  return { returns, unrendered: unrendered.slice(0, judgedAtOnce) };
}

/** Whether the release has broken a tree. One that is only on its way when another stops the release may still become ready. */
function hasLastingHarm(tree: Tree, { activeKinds, snapshot, settings }: Release, step: Step): boolean {
  const blamed = findBlamedMember(tree);
  if (blamed?.tree !== tree || !activeKinds.includes(blamed.kind) || !returnsOnFailure(blamed)) return false;
  if (!hasMoved(blamed)) return false;
  if (step.do === "stop" && step.why === "late" && step.trees.some((each) => each.tree === tree)) return true;
  const isLate = ({ instance }: Member): boolean =>
    (instance.downSinceMs ?? Infinity) + settings.deadlineSeconds * 1000 <= snapshot.nowMs;
  const down = mustBeReadyAfter(blamed).filter(isDown);
  return regressionsOf(tree).length > 0 || down.some((each) => hasGivenUp(each, snapshot.nowMs) || isLate(each));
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

/** The deepest cause for which a tree is down, or else the verification that has failed since its move. */
export function harmIn(tree: Tree): Harm | undefined {
  const causes = [...rootCausesIn(tree), ...tree[0].ancestors.filter(isDown)];
  const down = causes.find(({ instance }) => instance.stall ?? instance.failingPod) ?? causes[0];
  const placeOf = ({ kind, instance }: Member): Pick<Harm, "kind" | "key"> => ({ kind: kind.name, key: instance.key });
  if (down !== undefined) return { ...placeOf(down), message: down.instance.trouble?.message ?? "it is not ready" };
  const [failed] = regressionsOf(tree);
  return failed && { ...placeOf(failed.member), verification: failed.name, message: failed.after?.failure ?? "" };
}
