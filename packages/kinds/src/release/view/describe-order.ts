/** How a plan tells the order in which the kinds of a release reach a tree. */

import { unsetsFieldOf } from "../decide/arrival.ts";
import type { KindOrder } from "../decide/order.ts";
import { kindOrdersIn } from "../decide/order.ts";
import type { SchedulerSnapshot } from "../decide/release.ts";
import type { Kind } from "../stored/kind.ts";
import { reachable } from "../stored/links.ts";
import { titleOfKind } from "./words.ts";

/**
 * Returns the linked kinds in that order, and what a plan says about it.
 *
 * @param changed the kinds with instances to move
 * @param retiring the kinds that remove a field which an outer kind has to unset first
 */
export function describeKindOrder(
  { kinds, forest }: Pick<SchedulerSnapshot, "kinds" | "forest">,
  changed: readonly Kind[],
  retiring: readonly Kind[],
): { readonly ordered: readonly Kind[]; readonly notes: readonly string[] } {
  const orders = kindOrdersIn(forest.trees);
  const isCyclic = ({ later, earlier, isDeclared }: KindOrder): boolean =>
    orders.some((each) => each.later === earlier && each.earlier === later && each.isDeclared === isDeclared);
  const before = (kind: Kind): readonly Kind[] => [
    ...kinds.filter(({ name }) => kind.nested.includes(name)),
    ...orders.flatMap((each) => (each.later === kind && !isCyclic(each) ? each.earlier : [])),
  ];
  const sorted = kinds.toSorted((a, b) => reachable(a, before).length - reachable(b, before).length);
  const first = sorted.filter((each) => changed.includes(each) && unsetsFieldOf(retiring, each)).reverse();
  const others = sorted.filter((each) => !first.includes(each));
  const rest = others.filter((each) => changed.includes(each));

  const list = (some: readonly Kind[], separator = " and "): string => some.map(titleOfKind).join(separator);
  const notes: string[] = [];
  if (first.length > 0)
    notes.push(
      `This is two releases, because ${list(retiring)} retires a field that is still set: first ${list(first)} through all stages, and then ${list(rest)}.`,
    );
  if (rest.length > 1)
    notes.push(`The release moves instance by instance, and within each in this order: ${list(rest, ", ")}.`);
  const declared = orders.filter(({ isDeclared, earlier }) => isDeclared && rest.includes(earlier));
  for (const order of rest.flatMap((kind) => declared.filter(({ later }) => later === kind))) {
    const [later, earlier] = [order.later, order.earlier].map(titleOfKind);
    notes.push(
      isCyclic(order)
        ? `Warning: the dependency of ${later} on ${earlier} is ignored in an instance that also has the opposite one, because the orders form a cycle.`
        : `${later} rolls out after ${earlier}, on which it depends.`,
    );
  }
  return { ordered: [...first, ...others], notes };
}
