/** How a plan tells the order in which the kinds of a release reach a tree. */

import type { KindDefinition } from "../../definition/kind-definition.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { nestedKinds, nests, reachable } from "../stored/links.ts";

/**
 * @param linked inner kinds first
 * @param changed those with instances to move
 * @param retiring those that remove a field which an outer kind has to unset first
 * @returns all of `linked` in that order, and what a plan says about it
 */
export function describeOrder(
  linked: readonly KindDefinition[],
  changed: readonly KindDefinition[],
  retiring: readonly KindDefinition[],
  instances: readonly Pick<RolloutInstance, "dependencies">[],
): { readonly ordered: readonly KindDefinition[]; readonly notes: readonly string[] } {
  const pairs = new Set(instances.flatMap(({ dependencies = [] }) => dependencies));
  const idOf = ({ spec }: KindDefinition): string => `${spec.group}/${spec.kind}`;
  const depends = (later: KindDefinition, earlier: KindDefinition): boolean =>
    pairs.has(`${idOf(later)} ${idOf(earlier)}`);
  const follows = (later: KindDefinition, earlier: KindDefinition): boolean =>
    nests(later, earlier) ||
    linked.some(
      (each) =>
        depends(each, earlier) &&
        !depends(earlier, each) &&
        (each === later || nestedKinds(each, linked).includes(later)),
    );
  const depthOf = (kind: KindDefinition): number =>
    reachable(kind, (from) => linked.filter((each) => follows(from, each))).length;
  const isFirst = (kind: KindDefinition): boolean =>
    changed.includes(kind) && retiring.some((each) => nests(kind, each));
  const ordered = linked.toSorted(
    (a, b) => Number(isFirst(b)) - Number(isFirst(a)) || (isFirst(a) ? -1 : 1) * (depthOf(a) - depthOf(b)),
  );
  const [first, rest] = [true, false].map((side) =>
    ordered.filter((each) => changed.includes(each) && isFirst(each) === side),
  );
  const list = (kinds: readonly KindDefinition[] = [], separator = " and "): string =>
    kinds.map(({ spec }) => spec.kind).join(separator);
  const notes = [
    ...(first?.length
      ? [
          `This is two releases, because ${list(retiring)} retires a field that is still set: first ${list(first)} through all stages, and then ${list(rest)}.`,
        ]
      : []),
    ...((rest?.length ?? 0) > 1
      ? [`The release moves tree by tree, and within each in this order: ${list(rest, ", ")}.`]
      : []),
    ...(rest ?? []).flatMap((later) =>
      (rest ?? [])
        .filter((earlier) => depends(later, earlier))
        .map((earlier) =>
          depends(earlier, later)
            ? `Warning: the dependency of ${later.spec.kind} on ${earlier.spec.kind} is ignored in a tree that also has the opposite one, because the orders form a cycle.`
            : `${later.spec.kind} rolls out after ${earlier.spec.kind}, on which it depends.`,
        ),
    ),
  ];
  return { ordered, notes };
}
