/** A tree is an instance that somebody has ordered, with all that it nests in its namespace. A lone instance is a tree of one. */

import { byCodeUnit } from "@slipway/objects";
import { parseInstanceKey } from "../../definition/names.ts";
import { instanceIdOf } from "../../record/parent.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { isUnderWay, type Kind } from "../stored/kind.ts";
import { nests } from "../stored/links.ts";

/** Why an instance takes no part in a release. `noParent`: it was restored before its parent, and waits for that. */
type LeftOut = "paused" | "held" | "skipped" | "deleted" | "noParent";

/** An instance with its place in a tree. */
export interface Member {
  readonly kind: Kind;
  readonly instance: RolloutInstance;
  /** The instances above this one, the parent first. They include those in other trees. */
  readonly ancestors: readonly Member[];
  /** The instances that this one nests directly, including those in other trees. */
  readonly children: readonly Member[];
  readonly tree: Tree;
  /** Why the instance keeps its revision, if it does. */
  readonly leftOut: LeftOut | undefined;
}

/** The members of one tree, each after its ancestors. */
export type Tree = readonly [root: Member, ...Member[]];

interface Growing extends Member {
  readonly children: Member[];
  tree: [Growing, ...Growing[]];
  leftOut: LeftOut | undefined;
}

/** The members that pass a test. Most often that is all of them, and a cluster has thousands of trees, so the list is then shared. */
export function membersWhere(tree: Tree, test: (member: Member) => boolean): readonly Member[] {
  return tree.every(test) ? tree : tree.filter(test);
}

/** Caches the id of each instance. An id is a hash, and most instances are the same from one step to the next. */
const ids = new WeakMap<RolloutInstance, string>();

/** The instances of some linked kinds. */
export class Forest {
  readonly trees: Tree[] = [];
  readonly #byKind = new Map<Kind, Map<string, Growing>>();
  readonly #parents = new Map<string, Growing>();

  constructor(kinds: readonly Kind[]) {
    for (const kind of kinds.toReversed()) {
      const members = new Map<string, Growing>();
      for (const instance of kind.instances) members.set(instance.key, this.#add(kind, instance));
      this.#byKind.set(kind, members);
    }
    for (const kind of kinds) if (!kind.isWithdrawn) this.#skip(kind);
  }

  /** The members of a kind, or those with these keys that exist. */
  membersOf(kind: Kind, keys?: readonly string[]): readonly Member[] {
    const members = this.#byKind.get(kind);
    return keys?.flatMap((key) => members?.get(key) ?? []) ?? [...(members?.values() ?? [])];
  }

  /** The member that nests an instance. Anybody can copy a label, so one that names an instance of another tenant does not count. */
  parentOf(
    kind: Kind,
    { parentId = "", namespace }: Pick<RolloutInstance, "parentId" | "namespace">,
  ): Growing | undefined {
    const parent = this.#parents.get(parentId);
    if (parent === undefined || !nests(parent.kind.definition, kind.definition)) return undefined;
    const own = parent.instance.namespace;
    return own === namespace || own === "" || namespace === "" ? parent : undefined;
  }

  #add(kind: Kind, instance: RolloutInstance): Growing {
    const parent = this.parentOf(kind, instance);
    const ancestors = parent === undefined ? [] : [parent, ...parent.ancestors];
    const awaitsParent = (ancestors.at(-1)?.instance ?? instance).isRestoredChild;
    const member = {
      kind,
      instance,
      ancestors,
      children: [] as Member[],
      tree: parent?.tree,
      leftOut: whyLeftOut({ kind, instance }, ancestors) ?? (awaitsParent ? "noParent" : undefined),
    } as Growing; // a root gets its tree below
    if (parent?.instance.namespace === instance.namespace) parent.tree.push(member);
    else {
      member.tree = [member];
      this.trees.push(member.tree);
    }
    parent?.children.push(member);
    if (kind.nested.length > 0) {
      const id = ids.get(instance) ?? instanceIdOf(parseInstanceKey(instance.key), kind.name);
      ids.set(instance, id);
      this.#parents.set(id, member);
    }
    return member;
  }

  /** One skipped member skips its tree, so that no outer code meets inner code that it was not released with. */
  #skip(kind: Kind): void {
    for (const key of skippedIn(kind)) {
      const member = this.#byKind.get(kind)?.get(key);
      if (member === undefined) continue;
      const staysBehind = isUnderWay(kind) || member.instance.revision !== kind.latest;
      for (const each of staysBehind ? member.tree : [member]) each.leftOut ??= "skipped";
    }
  }
}

type OfKind = Pick<Member, "kind" | "instance">;

/** Why a member is left out, if it is. An instance is deleted, paused or held with any of its ancestors. */
function whyLeftOut(member: OfKind, ancestors: readonly OfKind[]): LeftOut | undefined {
  const line = [member, ...ancestors];
  const holds = ({ kind, instance }: OfKind): boolean | undefined =>
    kind.settings.hold?.includes(member.instance.namespace || instance.namespace);
  if (line.some(({ instance }) => instance.isDeleted)) return "deleted";
  if (line.some(holds)) return "held";
  return line.some(({ instance }) => !instance.isActive) ? "paused" : undefined;
}

function skippedIn({ state: { skipped = [], skippedWithTree = [] } }: Kind): readonly string[] {
  return [...skipped, ...skippedWithTree];
}

/** Whether one of these kinds has skipped a member of the tree. */
export function isSkippedBy(kinds: readonly Kind[], tree: Tree): boolean {
  return tree.some(
    ({ kind, instance, leftOut }) =>
      leftOut !== undefined && kinds.includes(kind) && skippedIn(kind).includes(instance.key),
  );
}

/** Whether a nested instance lags, given that its parent is about to move. Nothing above it is left out then, so no forest is needed. */
export function lagsBelowMovingParent(member: OfKind): boolean {
  const isSkipped = skippedIn(member.kind).includes(member.instance.key);
  return lags({ ...member, tree: [], leftOut: isSkipped ? "skipped" : whyLeftOut(member, []) });
}

/** Whether a member has yet to take its kind's latest revision. One that has none yet will get what its tree has. */
export function lags({
  kind,
  instance,
  tree,
  leftOut,
}: OfKind & Pick<Member, "leftOut"> & { tree: readonly Member[] }): boolean {
  if (leftOut !== undefined || kind.isWithdrawn || kind.refusal === "other") return false;
  if (instance.revision !== "") return instance.revision !== kind.latest;
  return isUnderWay(kind) && !tree.some((each) => kind.state.revisions.includes(each.instance.revision));
}

/** Whether a member takes part in the release, and runs its kind's latest revision. */
export function hasMoved({ kind, instance, leftOut }: Member): boolean {
  return leftOut === undefined && instance.revision === kind.latest;
}

export function isDown({ instance }: Member): boolean {
  return instance.isActive && !instance.isReady;
}

/** The members whose code the definitions no longer serve, if `member` is down for no other reason. */
export function lostRightsIn(member: Member): readonly Member[] {
  const { instance, kind, children } = member;
  if (!isDown(member)) return [];
  if (instance.hasLostRight && (instance.revision !== kind.latest || kind.refusal !== undefined)) return [member];
  const below = children.filter(isDown).map(lostRightsIn);
  return below.every((some) => some.length > 0) ? below.flat() : [];
}

/** Whether a member is down and needs a fix. One that has only lost a right still runs its children. */
export function isOutOfService(member: Member): boolean {
  return isDown(member) && lostRightsIn(member).length === 0;
}

/** The members that are down for a cause of their own, and not because of what they nest. */
export function rootCausesIn(tree: Tree): readonly Member[] {
  return tree.filter((each) => isDown(each) && !each.children.some((child) => child.tree === tree && isDown(child)));
}

/** The keys of these members, sorted. */
export function memberKeysOf(members: readonly Member[]): readonly string[] {
  return members.map(({ instance }) => instance.key).sort(byCodeUnit);
}
