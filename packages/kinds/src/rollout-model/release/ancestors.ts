/** What its ancestors make of a nested instance: they may leave it out of a release, or show that its revision does harm. */
import type { RevisionChange } from "../../record/revision-change.ts";
import type { RolloutInstance } from "../instance.ts";
import type { Member } from "./trees.ts";

/** An instance is paused, deleted or held with any of its ancestors. One that was restored before its parent waits for that. */
export function asLeftOut(member: Member): RolloutInstance {
  const { instance, ancestors } = member;
  const awaitsParent = (ancestors.at(-1) ?? member).instance.isRestoredChild === true;
  if (ancestors.length === 0 && !awaitsParent) return instance;
  return {
    ...instance,
    isActive: instance.isActive && !awaitsParent && ancestors.every((each) => each.instance.isActive),
    isDeleted: instance.isDeleted || ancestors.some((each) => each.instance.isDeleted),
    isHeld: ancestors.some((each) =>
      each.definition.spec.rollout?.hold?.includes(instance.namespace || each.instance.namespace),
    ),
  };
}

/** Those of `judges` that are not ready, or whose status may be older than the child that they judge. */
export function ancestorsDown(
  member: Member,
  judges: readonly Member[],
  hasSeen: (parent: Member, child: Member) => boolean = () => true,
): readonly Member[] {
  return judges
    .slice(0, member.instance.change?.tree?.judges)
    .filter(
      (each, index) => each.instance.isActive && !(each.instance.isReady && hasSeen(each, judges[index - 1] ?? member)),
    );
}

/** An instance that has changed its revision, and is only as ready as its ancestors. */
export function asJudged(member: Member, down: readonly Member[]): RolloutInstance {
  const { instance, ancestors } = member;
  if (ancestors.length === 0) return instance;
  const culprit = down.findLast((each) => each.instance.stall !== undefined) ?? down.at(-1);
  const change = changeOf(member, culprit !== undefined);
  if (culprit === undefined || !instance.isReady) {
    const times = [member, ...ancestors].map((each) => each.instance.readySinceMs ?? 0);
    return { ...instance, change, readySinceMs: instance.isReady ? Math.max(...times) : undefined };
  }
  const { key, downSinceMs, stall, trouble } = culprit.instance;
  const subject = `${culprit.definition.spec.kind} ${key}, which nests it`;
  return {
    ...instance,
    change,
    isReady: false,
    readySinceMs: undefined,
    downSinceMs,
    // An ancestor that had stalled before the fix came gets the time of the wave to recover.
    stall: stall === undefined || change?.state === "Recovering" ? undefined : `${subject}: ${stall}`,
    trouble: trouble && { ...trouble, reason: "AncestorDown", message: `${subject}: ${trouble.message}` },
  };
}

/** Only a tenant's edit of the root counts as an edit. A parent edits its children for many reasons, such as its own revision. */
function changeOf(member: Member, isTreeDown: boolean): RevisionChange | undefined {
  const [{ change }, root] = [member.instance, member.ancestors.at(-1)?.instance];
  if (change?.tree?.root === undefined) return change;
  const { root: specId, state = "Changed", stable, downSinceMs } = change.tree;
  if (root?.change?.state === "Edited" && root.specId !== specId) return { ...change, state: "Edited" };
  if (isTreeDown && downSinceMs !== undefined && downSinceMs === sinceOfRoot(member))
    return { ...change, state: "Recovering", stable };
  return change.state === "Edited" ? { ...change, state: state === "Recovering" ? "Changed" : state } : change;
}

/** It tells one outage of a tree from the next. */
export function sinceOfRoot({ ancestors }: Member): number | undefined {
  return ancestors.at(-1)?.instance.unreadySinceMs;
}
