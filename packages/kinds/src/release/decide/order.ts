/** The order in which the members of one tree move: what is needed goes first. */

import type { Kind } from "../stored/kind.ts";
import { reachable } from "../stored/links.ts";
import type { Member, Tree } from "./trees.ts";

/** Whether `later` nests `earlier`, or depends on it. A parent records the dependencies of its children by their kinds. */
export function memberComesAfter(later: Member, earlier: Member): boolean {
  if (earlier.ancestors.includes(later)) return true;
  const parent = later.ancestors.find((each) => earlier.ancestors.includes(each));
  const branchOf = (member: Member): string => {
    const { spec } = [member, ...member.ancestors].find((each) => each.ancestors[0] === parent)?.kind.definition ?? {};
    return `${spec?.group}/${spec?.kind}`;
  };
  return parent?.instance.dependencies?.includes(`${branchOf(later)} ${branchOf(earlier)}`) === true;
}

/** The lagging members that move next. Inner instances move first, and siblings by their dependencies. Those are recorded by kind, so they can form a cycle. */
export function nextMembersToMove(lagging: readonly Member[]): readonly Member[] {
  const outer = new Set(lagging.flatMap(({ ancestors }) => ancestors));
  const inner = lagging.filter((each) => !outer.has(each));
  const free = inner.filter(
    (each) => !inner.some((other) => other.kind !== each.kind && memberComesAfter(each, other)),
  );
  return free.length > 0 ? free : inner;
}

/** The members of `later` come after those of `earlier` in some tree. */
export interface KindOrder {
  readonly later: Kind;
  readonly earlier: Kind;
  /** Whether they are siblings, so that the author has declared this order with `addDependency`. */
  readonly isDeclared: boolean;
}

/** What {@link memberComesAfter} says about the kinds in these trees. */
export function kindOrdersIn(trees: readonly Tree[]): readonly KindOrder[] {
  const orders = new Map<string, KindOrder>();
  const oneOfEachKind = ({ children }: Member): Member[] => [
    ...new Map(children.map((each) => [each.kind, each])).values(),
  ];
  for (const [root] of trees) {
    const members = reachable(root, oneOfEachKind);
    for (const later of members)
      for (const earlier of members.filter((each) => memberComesAfter(later, each))) {
        const isDeclared = later.ancestors[0] === earlier.ancestors[0];
        const order = { later: later.kind, earlier: earlier.kind, isDeclared };
        orders.set(`${later.kind.name} ${earlier.kind.name} ${isDeclared}`, order);
      }
  }
  return [...orders.values()];
}
