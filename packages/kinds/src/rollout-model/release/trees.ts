/** A tree is an instance that somebody has ordered, with all that it nests in its namespace. */
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { parseKey } from "../../definition/names.ts";
import { instanceIdOf } from "../../record/parent.ts";
import type { RolloutInstance } from "../instance.ts";
import { nameOf, nests } from "../links.ts";
import type { LinkedKind } from "./releases.ts";

export interface Member {
  readonly definition: KindDefinition;
  readonly instance: RolloutInstance;
  /** The parent first. They go on beyond the tree. */
  readonly ancestors: readonly Member[];
  /** These go beyond the tree too. */
  readonly children: readonly Member[];
  /** The members of its tree, the root first. */
  readonly tree: Tree;
}

export type Tree = readonly [root: Member, ...Member[]];

/** By the name of the definition, and then by key. */
export type Forest = ReadonlyMap<string, ReadonlyMap<string, Member>>;

/** An id is a hash, and most instances are the same from one step to the next. */
const ids = new WeakMap<RolloutInstance, string>();

export function instanceIdIn({ definition, instance }: Pick<Member, "definition" | "instance">): string {
  const id = ids.get(instance) ?? instanceIdOf(parseKey(instance.key), nameOf(definition));
  ids.set(instance, id);
  return id;
}

export function forestOf(kinds: readonly Pick<LinkedKind, "definition" | "rollout">[]): Forest {
  type Growing = Member & { readonly children: Member[]; readonly tree: [Member, ...Member[]] };
  const parents = new Map<string, Growing>();
  const forest = new Map<string, Map<string, Member>>();
  for (const { definition, rollout } of kinds.toReversed()) {
    const members = new Map<string, Member>();
    const isOuter = kinds.some((each) => nests(definition, each.definition));
    for (const instance of rollout.instances) {
      const named = parents.get(instance.parentId ?? "");
      const parent = named && mayNest(named, definition, instance) ? named : undefined;
      const tree = parent?.instance.namespace === instance.namespace ? parent.tree : [];
      const ancestors = parent === undefined ? [] : [parent, ...parent.ancestors];
      const member = { definition, instance, ancestors, children: [], tree } as Growing; // its tree is not empty for long
      member.tree.push(member);
      parent?.children.push(member);
      members.set(instance.key, member);
      if (isOuter) parents.set(instanceIdIn(member), member);
    }
    forest.set(nameOf(definition), members);
  }
  return forest;
}

/** Anybody can copy a label, so one that names an instance of another tenant does not count. */
function mayNest(parent: Member, definition: KindDefinition, { namespace }: RolloutInstance): boolean {
  const own = parent.instance.namespace;
  return nests(parent.definition, definition) && (own === namespace || own === "" || namespace === "");
}

/** The members at and below `member` that may move next: inner instances first, and siblings by their dependencies. */
export function findNext(member: Member, lags: (member: Member) => boolean): readonly Member[] {
  const pending = member.children
    .filter(({ tree }) => tree === member.tree)
    .map((child) => ({ kind: kindOf(child), next: findNext(child, lags) }))
    .filter(({ next }) => next.length > 0);
  if (pending.length === 0) return lags(member) ? [member] : [];
  const { dependencies = [] } = member.instance;
  const kinds = [...new Set(pending.map(({ kind }) => kind))];
  const free = kinds.filter((kind) => !kinds.some((other) => dependencies.includes(`${kind} ${other}`)));
  // Dependencies are recorded by kind, so they can form a cycle.
  return pending.flatMap(({ kind, next }) => (free.length === 0 || free.includes(kind) ? next : []));
}

function kindOf({ definition: { spec } }: Member): string {
  return `${spec.group}/${spec.kind}`;
}
