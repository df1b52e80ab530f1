/** An instance that appears in a tree gets its kind's revision from the last target that the tree took. */

import { rolloutRecordOf } from "../../definition/rollout-record.ts";
import { canShareTree, isUnderWay, type Kind } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import type { SchedulerSnapshot } from "./release.ts";
import type { Member } from "./trees.ts";

/** The revision for a new child of `parent`, whose tree is not taking a turn. `undefined` stands for the stable one. */
export function revisionInTree(kind: Kind, parent: Member): string | undefined {
  const movedMs = ({ instance }: Member): number => Date.parse(instance.change?.tree?.movedAt ?? "") || 0;
  const others = parent.tree
    .filter(({ kind, instance: { revision } }) => revision !== "" && !kind.withdrawn?.includes(revision))
    .sort((a, b) => movedMs(b) - movedMs(a));
  const siblings = others.filter((each) => each.kind === kind).map(({ instance }) => instance.revision);
  // A release that has stopped halfway through a tree spreads no further in it.
  if (siblings.length > 0) return siblings.find((each) => each !== kind.latest) ?? kind.latest;
  for (const { kind: other, instance } of others) {
    const { revision, change } = instance;
    // The kinds of a release become stable one after the other.
    const isSameRelease = other.state.revisions.includes(kind.latest);
    if (revision === other.stable && !(isSameRelease && isUnderWay(other))) continue;
    // An instance that was restored, or created with its revision, has noted no target.
    const together = revision === other.latest && isSameRelease;
    const taken = change?.tree?.target ?? (together ? { [kind.name]: kind.latest } : {});
    const found = isUnproven(revision, other) ? taken[kind.name] : kind.state.beside?.[revision];
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * The next `beside` of a kind's state. An entry follows this kind's stable revision until the other kind has a new one, and stays
 * while it is in use.
 */
export function nextStableBeside(
  kind: Kind,
  { kinds }: SchedulerSnapshot,
): Readonly<Record<string, string>> | undefined {
  if (!kinds.some(({ nested }) => nested.includes(kind.name))) return undefined;
  const known = kind.state.beside ?? {};
  const beside: Record<string, string> = {};
  for (const other of kinds.filter((each) => each !== kind && canShareTree(each, kind, kinds))) {
    const recorded = rolloutRecordOf(other.definition)?.instances ?? []; // a restore may bring these back
    for (const { revision } of [...other.instances, ...recorded])
      if (known[revision] !== undefined) beside[revision] = known[revision];
    beside[other.stable] = (isUnderWay(other) ? known[other.stable] : undefined) ?? kind.stable;
  }
  return Object.fromEntries(Object.entries(beside).sort(([a], [b]) => (a < b ? -1 : 1)));
}
