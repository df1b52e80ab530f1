/** Under `returnOnFailure`, a pod that cannot run stops its release after a minute, and not only at the deadline. */

import { podPatienceMs } from "../../record/failing-pod.ts";
import { isUnderWay } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import { findBlamedMember, mustBeReadyAfter } from "./blame.ts";
import { memberComesAfter } from "./order.ts";
import type { Release } from "./release.ts";
import { returnsOnFailure } from "./settings.ts";
import type { Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import type { Member } from "./trees.ts";
import { hasMoved, isDown } from "./trees.ts";

/** The server gives a pod's time in whole seconds, and by its own clock. In milliseconds. */
const clockMarginMs = 3_000;

export function stopAtFailingPod({ snapshot }: Release, standings: readonly Standing[]): Step | undefined {
  for (const standing of standings) {
    const cause = owedReadiness(standing).find((each) => hasFailingPod(each, snapshot.nowMs));
    const member = cause && findBlamedMember(standing.tree);
    if (cause && member && standing.members.includes(member) && returnsOnFailure(member))
      return { do: "stop", why: "pod", kind: member.kind, member, cause, trees: [standing] };
  }
  return undefined;
}

/** The members that have to be ready by now. Those of a broken tree need not be until it has all of its fix. */
function owedReadiness(standing: Standing): readonly Member[] {
  if (standing.is === "failed" && standing.blame === "revision") return mustBeReadyAfter(standing.member);
  if (standing.is !== "moving" || !standing.wave.every(hasMoved)) return [];
  const isHalfFixed = standing.lagging.some(({ kind, instance }) => isUnproven(instance.revision, kind));
  return isHalfFixed ? [] : standing.awaited;
}

/** Whether a pod that has come with the tree's last move has failed for a minute, in which the siblings that it needs were ready. */
export function hasFailingPod(member: Member, nowMs: number): boolean {
  const {
    instance: { failingPod },
    tree,
  } = member;
  if (!failingPod?.isOverdue || !isDown(member)) return false;
  const movedMs = Math.max(
    ...tree.map(({ instance }) => (instance.change?.state === "Unchanged" ? 0 : (instance.change?.move?.atMs ?? 0))),
  );
  const isNew = failingPod.createdMs >= Math.min(movedMs, ownMoveMsOf(member)) - clockMarginMs;
  const needed = tree.filter((each) => !each.ancestors.includes(member) && memberComesAfter(member, each));
  return isNew && needed.every(({ instance }) => (instance.readySinceMs ?? nowMs) + podPatienceMs <= nowMs);
}

/** A member's pods are new since its own move, although its parent may have moved later. */
function ownMoveMsOf(member: Member): number {
  return (isUnderWay(member.kind) && hasMoved(member) && member.instance.change?.move?.atMs) || Infinity;
}
