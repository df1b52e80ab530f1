import type { ObjectKey } from "@slipway/objects";

export type Keys = readonly ObjectKey[];

/** What each object needs. Objects may share an array, which is then visited once. */
export type Links = ReadonlyMap<ObjectKey, Keys>;

/** A shared array is a vertex of its own. That keeps "all of these need all of those" linear. */
export type Vertex = ObjectKey | Keys;

export function needsOf(vertex: Vertex, graph: readonly Links[]): readonly Vertex[] {
  if (typeof vertex !== "string") return vertex;
  return graph.map((links) => links.get(vertex)).filter((keys) => keys !== undefined);
}

/**
 * Numbers the vertices so that two have the same number only if they are on a cycle. The map is ordered: apart from
 * cycles, a vertex comes after all that it needs.
 *
 * @see Tarjan's algorithm for strongly connected components
 */
export function findComponents(keys: Iterable<ObjectKey>, graph: readonly Links[]): ReadonlyMap<Vertex, number> {
  const components = new Map<Vertex, number>();
  const indexes = new Map<Vertex, number>();
  const open: Vertex[] = [];
  /** Explicit, because chains may be too long for recursion. */
  const path: { readonly index: number; readonly height: number; readonly needs: Iterator<Vertex>; low: number }[] = [];
  const enter = (vertex: Vertex): void => {
    const index = indexes.size;
    indexes.set(vertex, index);
    path.push({ index, height: open.length, needs: needsOf(vertex, graph)[Symbol.iterator](), low: index });
    open.push(vertex);
  };
  for (const key of keys) {
    if (!indexes.has(key)) enter(key);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const next = top.needs.next();
      if (next.done !== true) {
        const index = indexes.get(next.value);
        if (index === undefined) enter(next.value);
        else if (!components.has(next.value)) top.low = Math.min(top.low, index);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (top.low === top.index) for (const vertex of open.splice(top.height)) components.set(vertex, top.index);
      else if (parent !== undefined) parent.low = Math.min(parent.low, top.low);
    }
  }
  return components;
}

/**
 * Removes the links that are on a cycle, with each other or with `others`.
 * @param mayYield limits that to some objects
 */
export function withoutCycles(
  links: Links,
  others: readonly Links[],
  mayYield: (key: ObjectKey, components: ReadonlyMap<Vertex, number>) => boolean = () => true,
): Links {
  const components = findComponents(links.keys(), [links, ...others]);
  const outside = once((keys: Keys) => keys.filter((key) => components.get(key) !== components.get(keys)));
  return new Map(
    Array.from(links, ([key, keys]) => {
      const isOnCycle = components.get(key) === components.get(keys);
      return [key, isOnCycle && mayYield(key, components) ? outside(keys) : keys];
    }),
  );
}

/** Computes a result once for each argument, so that arrays that were shared stay shared. */
export function once<Argument, Result>(compute: (argument: Argument) => Result): (argument: Argument) => Result {
  const results = new Map<Argument, Result>();
  return (argument) => {
    if (!results.has(argument)) results.set(argument, compute(argument));
    return results.get(argument) as Result; // it has just been set
  };
}
