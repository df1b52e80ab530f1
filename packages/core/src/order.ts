import { SlipwayError } from "@slipway/objects/compose";
import type { IConstruct } from "constructs";
import { API_OBJECT, CHART, isMarked } from "./marker.ts";
import { chartOf, findAll, isIndexLike } from "./tree.ts";

export interface OrderOptions {
  /** Ignore self-dependencies instead of treating them as cycles. @default false */
  readonly ignoreSelf?: boolean | undefined;
}

/** A construct tree with its declared and implied dependencies. The input of {@link orderConstructs}. */
export interface Dependencies {
  /** Everything at or below the scope, each construct before its children. */
  readonly constructs: readonly IConstruct[];
  /** Some chart has to be written after another. */
  readonly hasDependentCharts: boolean;
  /** @internal */
  readonly graph: Graph;
}

/** Vertices are numbers: first the indexes of the constructs, then groups of objects. */
interface Graph {
  /** The dependencies of each construct. Empty if no construct has any. */
  readonly needs: readonly (readonly number[] | undefined)[];
  /** The members of each group, which are constructs or earlier groups. */
  readonly groups: readonly (readonly number[])[];
}

/**
 * Returns the declared dependencies within `scope`, ignoring those on constructs outside it.
 * @throws {Error} if a dependency is not a construct.
 */
export function declaredDependencies(scope: IConstruct, options: OrderOptions = {}): Dependencies {
  const constructs = findAll(scope);
  return { constructs, hasDependentCharts: false, graph: { needs: readNeeds(constructs, options), groups: [] } };
}

/**
 * Returns the dependencies within a construct tree, including those that cdk8s infers:
 *
 * - a chart depends on the charts directly inside it;
 * - if A depends on B, A's chart depends on B's chart;
 * - if A depends on B, each of A's objects (in A's chart) depends on each of B's objects (in B's chart).
 *
 * cdk8s stores the last rule as one edge per pair of objects. To stay linear, we represent B's objects as a group
 * vertex that depends on its members, and a long list of dependencies as a group of groups.
 *
 * @param constructs The result of `findAll` for the root.
 * @throws {Error} if either end of a dependency is outside any chart.
 */
export function impliedDependencies(constructs: readonly IConstruct[], options: OrderOptions = {}): Dependencies {
  if (!constructs.some(needsSomething)) {
    return { constructs, hasDependentCharts: false, graph: { needs: [], groups: [] } };
  }
  return new Implication(constructs, readNeeds(constructs, options)).derive();
}

function needsSomething(construct: IConstruct): boolean {
  return construct.node.dependencies.length > 0 || isNestedChart(construct);
}

function isNestedChart(construct: IConstruct): boolean {
  return isMarked(construct, CHART) && isMarked(construct.node.scope, CHART);
}

/** Returns each construct's dependencies, in declaration order. */
function readNeeds(constructs: readonly IConstruct[], { ignoreSelf }: OrderOptions): (number[] | undefined)[] {
  const indexOf = new Map(constructs.map((construct, index) => [construct, index]));
  return constructs.map(({ node: { dependencies } }, index) => {
    if (dependencies.length === 0) return undefined;
    const needs = new Set<number>();
    for (const dependency of dependencies) {
      const need = indexOf.get(dependency);
      if (need !== undefined && !(need === index && ignoreSelf === true)) needs.add(need);
    }
    return [...needs];
  });
}

/** Below this count, dependencies stay separate edges, so that cycles are reported as in cdk8s. */
const MIN_BUNDLE = 16;

/** Computes the implied dependencies of one tree. */
class Implication {
  readonly #constructs: readonly IConstruct[];
  /** For each construct, the index just past its last descendant. */
  readonly #ends: Int32Array;
  /** For each construct, its nearest chart within the scope, or -1. */
  readonly #charts: Int32Array;
  readonly #parents: Int32Array;
  /** Each chart's objects, excluding nested charts. Key -1 holds the objects outside any chart in the scope. */
  readonly #objectsOf = new Map<number, number[]>();
  readonly #needs: (Set<number> | undefined)[];
  #hasDependentCharts = false;
  readonly #groups: number[][] = [];
  readonly #groupOf = new Map<number, number>();
  readonly #bundleOf = new Map<number, number>();

  constructor(constructs: readonly IConstruct[], declared: readonly (readonly number[] | undefined)[]) {
    this.#constructs = constructs;
    this.#needs = constructs.map((_, index) => (declared[index] === undefined ? undefined : new Set(declared[index])));
    const count = constructs.length;
    this.#ends = new Int32Array(count);
    this.#charts = new Int32Array(count);
    this.#parents = new Int32Array(count);
    this.#readTree();
  }

  derive(): Dependencies {
    const declaresNothing = this.#needs.every((needs) => needs === undefined);
    this.#addNestedCharts();
    this.#addNeedsOfCharts();
    // With nothing declared, objects depend only on those in nested charts, and are in tree order anyway.
    const needs = declaresNothing ? this.#needs.map((set) => set && [...set]) : this.#withObjects();
    return {
      constructs: this.#constructs,
      hasDependentCharts: this.#hasDependentCharts,
      graph: { needs, groups: this.#groups },
    };
  }

  #readTree(): void {
    /** The ancestors of the current construct, outermost first. */
    const around: number[] = [];
    for (const [index, construct] of this.#constructs.entries()) {
      const scope = index === 0 ? undefined : construct.node.scope;
      while (around.length > 0 && this.#constructs[around.at(-1) as number] !== scope) this.#close(around, index);
      const parent = around.at(-1) ?? -1;
      this.#parents[index] = parent;
      const chart = isMarked(construct, CHART) ? index : parent === -1 ? -1 : (this.#charts[parent] as number);
      this.#charts[index] = chart;
      if (isMarked(construct, API_OBJECT)) this.#addObject(chart, index);
      around.push(index);
    }
    while (around.length > 0) this.#close(around, this.#constructs.length);
  }

  #addObject(chart: number, index: number): void {
    const objects = this.#objectsOf.get(chart);
    if (objects === undefined) this.#objectsOf.set(chart, [index]);
    else objects.push(index);
  }

  #close(around: number[], end: number): void {
    this.#ends[around.pop() as number] = end;
  }

  #add(index: number, need: number): void {
    const needs = this.#needs[index];
    if (needs === undefined) this.#needs[index] = new Set([need]);
    else needs.add(need);
  }

  #addNestedCharts(): void {
    for (let index = 1; index < this.#constructs.length; index += 1) {
      const parent = this.#parents[index] as number;
      if (this.#charts[index] !== index || this.#charts[parent] !== parent) continue;
      this.#add(parent, index);
      this.#hasDependentCharts = true;
    }
  }

  /** Uses all declared dependencies, even on constructs that were removed or are outside this scope. */
  #addNeedsOfCharts(): void {
    const indexOf = new Map(this.#constructs.map((construct, index) => [construct, index]));
    for (const construct of this.#constructs) {
      for (const dependency of construct.node.dependencies) {
        const [chart, needed] = [chartOf(construct), chartOf(dependency)];
        if (chart === needed) continue;
        this.#hasDependentCharts = true;
        const [from, to] = [indexOf.get(chart), indexOf.get(needed)];
        if (from !== undefined && to !== undefined) this.#add(from, to);
      }
    }
  }

  /** Returns all dependencies, including those that objects inherit from their ancestors. */
  #withObjects(): (number[] | undefined)[] {
    return this.#needs.map((needs, index) => {
      if (!isMarked(this.#constructs[index], API_OBJECT)) return needs === undefined ? needs : [...needs];
      const all = new Set(needs);
      for (const source of this.#lineOf(index)) {
        const bundle = source === index ? undefined : this.#bundleFor(source);
        if (bundle !== undefined) all.add(bundle);
        else for (const target of this.#needs[source] ?? []) this.#addObjectsOf(target, index, all);
      }
      return all.size === 0 ? undefined : [...all];
    });
  }

  /** From the chart of an object down to the object itself. */
  #lineOf(object: number): number[] {
    const chart = this.#charts[object] as number;
    const line: number[] = [];
    for (let at = object; at !== -1 && this.#charts[at] === chart; at = this.#parents[at] as number) line.push(at);
    return line.reverse();
  }

  #addObjectsOf(target: number, source: number, needs: Set<number>): void {
    const group = this.#groupFor(target);
    const members = this.#groups[group - this.#constructs.length] as readonly number[];
    const isMember = this.#isBelow(target, source) && this.#charts[source] === this.#charts[target];
    if (members.length > 1 && !isMember) {
      needs.add(group);
      return;
    }
    for (const member of members) if (member !== source) needs.add(member);
  }

  /**
   * Bundles a long list of dependencies into a group of groups, so that each object in `source` needs only one edge.
   * Returns `undefined` if one of those objects may itself be among the dependencies.
   */
  #bundleFor(source: number): number | undefined {
    const targets = this.#needs[source];
    if (targets === undefined || targets.size < MIN_BUNDLE) return undefined;
    const known = this.#bundleOf.get(source);
    if (known !== undefined) return known;
    const chart = this.#charts[source];
    for (const target of targets) {
      if (this.#charts[target] !== chart) continue;
      if (this.#isBelow(target, source) || this.#isBelow(source, target)) return undefined;
    }
    const members = [...targets].flatMap((target) => {
      const group = this.#groupFor(target);
      const objects = this.#groups[group - this.#constructs.length] as readonly number[];
      return objects.length > 1 ? [group] : objects;
    });
    return this.#addGroup(members, source, this.#bundleOf);
  }

  /** The objects at and below `target` that are in its chart. */
  #groupFor(target: number): number {
    const known = this.#groupOf.get(target);
    if (known !== undefined) return known;
    const objects = this.#objectsOf.get(this.#charts[target] as number) ?? [];
    const members = objects.slice(placeOf(target, objects), placeOf(this.#ends[target] as number, objects));
    return this.#addGroup(members, target, this.#groupOf);
  }

  #addGroup(members: number[], construct: number, groupOf: Map<number, number>): number {
    const group = this.#constructs.length + this.#groups.push(members) - 1;
    groupOf.set(construct, group);
    return group;
  }

  /** Whether the construct at `index` is that at `target`, or somewhere below it. */
  #isBelow(target: number, index: number): boolean {
    return target <= index && index < (this.#ends[target] as number);
  }
}

/** Returns the position of `index` in `sorted`, or its insertion point. */
function placeOf(index: number, sorted: readonly number[]): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as number) < index) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Sorts constructs so that each follows its dependencies. Otherwise tree order is kept, except that paths that look
 * like array indexes come first. A shared dependency is placed before its first dependent.
 *
 * @throws {SlipwayError} `DEPENDENCY_CYCLE`, naming the constructs in one cycle.
 * @see the order in cdk8s: depth first, starting from constructs without dependents
 */
export function orderConstructs({ constructs, graph }: Dependencies): readonly IConstruct[] {
  if (graph.needs.length === 0 && !constructs.some(isIndexed)) return constructs;
  const roots = findRoots(constructs, graph);
  const visit = new Visit(graph, constructs.length);
  if (!roots.every((root) => visit.from(root)) || visit.order.length < constructs.length)
    throw cycleError(constructs, graph);
  return visit.order.map((index) => constructs[index] as IConstruct);
}

/** Returns the constructs without dependents. Paths that look like array indexes come first. */
export function findRoots(constructs: readonly IConstruct[], { needs, groups }: Graph): number[] {
  const isNeeded = new Uint8Array(constructs.length + groups.length);
  for (const list of needs) {
    for (const need of list ?? []) isNeeded[need] = 1;
  }
  for (let index = groups.length - 1; index >= 0; index -= 1) {
    if (isNeeded[constructs.length + index] === 0) continue;
    for (const member of groups[index] ?? []) isNeeded[member] = 1;
  }
  const first: number[] = [];
  const rest: number[] = [];
  for (const [index, construct] of constructs.entries()) {
    if (isNeeded[index] === 1) continue;
    if (isIndexed(construct)) first.push(index);
    else rest.push(index);
  }
  first.sort((a, b) => Number(constructs[a]?.node.path) - Number(constructs[b]?.node.path));
  return first.length === 0 ? rest : [...first, ...rest];
}

/** Only top-level constructs can have a purely numeric path. */
function isIndexed({ node }: IConstruct): boolean {
  return isIndexLike(node.id) && isIndexLike(node.path);
}

/** A depth-first walk that remembers where it was. */
class Visit {
  /** Constructs that are finished, each after all it needs. */
  readonly order: number[] = [];
  readonly #graph: Graph;
  readonly #count: number;
  /** 1 while a vertex's dependencies are being visited, and 2 afterwards. */
  readonly #states: Uint8Array;

  constructor(graph: Graph, count: number) {
    this.#graph = graph;
    this.#count = count;
    this.#states = new Uint8Array(this.#count + graph.groups.length);
  }

  /** `false` on a cycle. */
  from(root: number): boolean {
    if (this.#states[root] !== 0) return true;
    const path = [root];
    const next = [0];
    this.#states[root] = 1;
    while (path.length > 0) {
      const vertex = path.at(-1) as number;
      const place = next.at(-1) as number;
      const need = this.#needsOf(vertex)?.[place];
      if (need === undefined) {
        path.pop();
        next.pop();
        this.#states[vertex] = 2;
        if (vertex < this.#count) this.order.push(vertex);
        continue;
      }
      next[next.length - 1] = place + 1;
      if (this.#states[need] === 1) return false;
      if (this.#states[need] === 2) continue;
      this.#states[need] = 1;
      path.push(need);
      next.push(0);
    }
    return true;
  }

  #needsOf(vertex: number): readonly number[] | undefined {
    return vertex < this.#count ? this.#graph.needs[vertex] : this.#graph.groups[vertex - this.#count];
  }
}

function cycleError(constructs: readonly IConstruct[], graph: Graph): SlipwayError {
  const cycle = findCycle(graph).map((index) => (constructs[index] as IConstruct).node.path);
  return dependencyCycle(cycle);
}

/** `paths` begin and end with the same construct. */
export function dependencyCycle(paths: readonly string[]): SlipwayError {
  return new SlipwayError(`Dependency cycle detected: ${paths.join(" => ")}`, { code: "DEPENDENCY_CYCLE" });
}

/**
 * Finds the cycle that cdk8s would report. It adds edges in construct order and stops at the first that closes a cycle.
 * The result starts and ends with that edge's target.
 */
function findCycle(graph: Graph): number[] {
  const edges = graph.needs.flatMap((needs, from) => (needs ?? []).map((to) => ({ from, to })));
  let without = 0;
  let withCycle = edges.length;
  while (withCycle - without > 1) {
    const middle = (without + withCycle) >> 1;
    if (hasCycle(upTo(graph, edges.slice(0, middle)))) withCycle = middle;
    else without = middle;
  }
  const closing = edges[without] as { readonly from: number; readonly to: number };
  const route = findRoute(upTo(graph, edges.slice(0, withCycle)), closing.to, closing.from);
  const constructs = route.filter((vertex) => vertex < graph.needs.length);
  return [...constructs, constructs[0] as number];
}

function upTo({ needs, groups }: Graph, edges: readonly { readonly from: number; readonly to: number }[]): Graph {
  const lists: (number[] | undefined)[] = needs.map(() => undefined);
  for (const { from, to } of edges) {
    const list = lists[from];
    if (list === undefined) lists[from] = [to];
    else list.push(to);
  }
  return { needs: lists, groups };
}

function hasCycle(graph: Graph): boolean {
  const visit = new Visit(graph, graph.needs.length);
  return !graph.needs.every((_, index) => visit.from(index));
}

/** Returns the shortest path between two vertices, inclusive. A path must exist. */
function findRoute({ needs, groups }: Graph, start: number, end: number): number[] {
  const cameFrom = new Map<number, number>();
  const queue = [start];
  for (const vertex of queue) {
    if (vertex === end) break;
    const next = vertex < needs.length ? needs[vertex] : groups[vertex - needs.length];
    for (const need of next ?? []) {
      if (need === start || cameFrom.has(need)) continue;
      cameFrom.set(need, vertex);
      queue.push(need);
    }
  }
  const route = [end];
  for (let at = end; at !== start; ) {
    at = cameFrom.get(at) as number;
    route.push(at);
  }
  return route.reverse();
}
