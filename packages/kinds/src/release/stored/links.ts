/** Which kinds are linked by nesting. */

import { definitionStatusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";

export function nameOfDefinition({ metadata }: KindDefinition): string {
  return metadata.name ?? "";
}

/** Whether the instances of `outer` may have those of `inner` as children. */
export function nests(outer: KindDefinition, inner: KindDefinition): boolean {
  return childResourcesOf(outer).includes(nameOfDefinition(inner));
}

/** The resources of a kind's children. A kind that a sync has dropped from `creates` stays while its instances are still nested. */
export function childResourcesOf(definition: KindDefinition): readonly string[] {
  const { creates } = definition.spec;
  const dropped = definitionStatusOf(definition).rollout?.release?.nests?.filter((name) => !creates.includes(name));
  return dropped?.length ? [...creates, ...dropped] : creates;
}

/** The kinds that a kind nests, at any depth. */
export function nestedKinds(outer: KindDefinition, all: readonly KindDefinition[]): readonly KindDefinition[] {
  return reachable(outer, (from) => all.filter((each) => nests(from, each))).slice(1);
}

/** Parts the kinds into those that are linked, in either direction and at any distance. Each kind comes after those that it nests. */
export function groupLinkedKinds(all: readonly KindDefinition[]): readonly (readonly KindDefinition[])[] {
  return connectedGroups(all, nests).map((linked) => {
    const depths = new Map(linked.map((each) => [each, nestedKinds(each, linked).length]));
    return linked.toSorted(
      (a, b) => (depths.get(a) ?? 0) - (depths.get(b) ?? 0) || (nameOfDefinition(a) < nameOfDefinition(b) ? -1 : 1),
    );
  });
}

/** The kinds that are linked with `kind`, which is among them in place of its namesake in `all`. */
export function kindsLinkedWith(kind: KindDefinition, all: readonly KindDefinition[]): readonly KindDefinition[] {
  const others = all.filter((each) => nameOfDefinition(each) !== nameOfDefinition(kind));
  return groupLinkedKinds([kind, ...others]).find((linked) => linked.includes(kind)) ?? [kind];
}

/** Parts the items into those that `joins` connects, whichever way round. They keep their order. */
export function connectedGroups<Item extends object>(
  items: readonly Item[],
  joins: (a: Item, b: Item) => boolean,
): readonly (readonly Item[])[] {
  const parts: (readonly Item[])[] = [];
  for (let left = items; left[0] !== undefined; ) {
    const found = new Set(reachable(left[0], (from) => left.filter((each) => joins(from, each) || joins(each, from))));
    parts.push(left.filter((each) => found.has(each)));
    left = left.filter((each) => !found.has(each));
  }
  return parts;
}

/** `start`, and then all items that `next` leads to from it, at any distance. */
export function reachable<Item>(start: Item, next: (from: Item) => readonly Item[]): readonly Item[] {
  const found = new Set([start]);
  for (const from of found) for (const each of next(from)) found.add(each);
  return [...found];
}
