/** A tree is an instance that somebody has ordered, with all that it nests in its namespace. A lone instance is a tree of one. */

import { parseKey } from "../../definition/names.ts";
import { instanceIdOf } from "../../record/parent.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { isUnderWay, type Kind } from "../stored/kind.ts";
import { nests } from "../stored/links.ts";

type LeftOut = "paused" | "held" | "skipped" | "deleted" | "noParent";

export interface Member {
  readonly kind: Kind;
  readonly instance: RolloutInstance;
  /** The parent first. They go on beyond the tree. */
  readonly ancestors: readonly Member[];
  /** These go beyond the tree too. */
  readonly children: readonly Member[];
  readonly tree: Tree;
  /** Why it keeps its revision, if it does. */
  readonly leftOut: LeftOut | undefined;
}

/** Each member comes after its ancestors. */
export type Tree = readonly [root: Member, ...Member[]];

interface Growing extends Member {
  readonly children: Member[];
  tree: [Growing, ...Growing[]];
  leftOut: LeftOut | undefined;
}

/** The members that pass a test. Most often that is all of them, and a fleet has thousands of trees, so the list is then shared. */
export function membersWhere(tree: Tree, test: (member: Member) => boolean): readonly Member[] {
  return tree.every(test) ? tree : tree.filter(test);
}

/** An id is a hash, and most instances are the same from one step to the next. */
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

  /** @param keys those that do not exist are left out. @default all */
  membersOf(kind: Kind, keys?: readonly string[]): readonly Member[] {
    const members = this.#byKind.get(kind);
    return keys?.flatMap((key) => members?.get(key) ?? []) ?? [...(members?.values() ?? [])];
  }

  /** Anybody can copy a label, so one that names an instance of another tenant does not count. */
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
    const member = {
      kind,
      instance,
      ancestors,
      children: [] as Member[],
      tree: parent?.tree,
      leftOut: undefined,
    } as Growing; // a root gets its tree below
    member.leftOut = whyLeftOut(member);
    if (parent?.instance.namespace === instance.namespace) parent.tree.push(member);
    else {
      member.tree = [member];
      this.trees.push(member.tree);
    }
    parent?.children.push(member);
    if (kind.nested.length > 0) {
      const id = ids.get(instance) ?? instanceIdOf(parseKey(instance.key), kind.name);
      ids.set(instance, id);
      this.#parents.set(id, member);
    }
    return member;
  }

  /** One skipped member skips its tree, so that no outer code meets inner code that it was not released with. */
  #skip(kind: Kind): void {
    const { skipped = [], release } = kind.record;
    for (const key of [...skipped, ...(release.skipped ?? [])]) {
      const member = this.#byKind.get(kind)?.get(key);
      if (member === undefined) continue;
      const staysBehind = isUnderWay(kind) || member.instance.revision !== kind.latest;
      for (const each of staysBehind ? member.tree : [member]) each.leftOut ??= "skipped";
    }
  }
}

/** An instance is deleted, paused or held with any of its ancestors. One that was restored before its parent waits for that. */
function whyLeftOut(member: Member): LeftOut | undefined {
  const line = [member, ...member.ancestors];
  const holds = ({ kind, instance }: Member): boolean | undefined =>
    kind.settings.hold?.includes(member.instance.namespace || instance.namespace);
  if (line.some(({ instance }) => instance.isDeleted)) return "deleted";
  if (line.some(holds)) return "held";
  if (line.some(({ instance }) => !instance.isActive)) return "paused";
  return line.at(-1)?.instance.isRestoredChild ? "noParent" : undefined;
}

/** Whether a member has yet to take its kind's latest revision. One that has none yet will get what its tree has. */
export function lags({ kind, instance, tree, leftOut }: Member): boolean {
  if (leftOut !== undefined || kind.isWithdrawn || kind.refusal === "other") return false;
  if (instance.revision !== "") return instance.revision !== kind.latest;
  return isUnderWay(kind) && !tree.some((each) => kind.record.release.revisions.includes(each.instance.revision));
}

export function hasMoved({ kind, instance, leftOut }: Member): boolean {
  return leftOut === undefined && instance.revision === kind.latest;
}

export function isDown({ instance }: Member): boolean {
  return instance.isActive && !instance.isReady;
}

/** The members whose code the definitions no longer serve, if `member` is down for no other reason. */
export function unservedIn(member: Member): readonly Member[] {
  const { instance, kind, children } = member;
  if (!isDown(member)) return [];
  if (instance.hasLostRight && (instance.revision !== kind.latest || kind.refusal !== undefined)) return [member];
  const below = children.filter(isDown).map(unservedIn);
  return below.every((some) => some.length > 0) ? below.flat() : [];
}

/** A member that has only lost a right still runs its children, so it needs no fix. */
export function isAiling(member: Member): boolean {
  return isDown(member) && unservedIn(member).length === 0;
}

/** Whether `later` nests `earlier`, or depends on it. A parent records the dependencies of its children by their kinds. */
export function comesAfter(later: Member, earlier: Member): boolean {
  if (earlier.ancestors.includes(later)) return true;
  const parent = later.ancestors.find((each) => earlier.ancestors.includes(each));
  const branchOf = (member: Member): string => {
    const { spec } = [member, ...member.ancestors].find((each) => each.ancestors[0] === parent)?.kind.definition ?? {};
    return `${spec?.group}/${spec?.kind}`;
  };
  return parent?.instance.dependencies?.includes(`${branchOf(later)} ${branchOf(earlier)}`) === true;
}
