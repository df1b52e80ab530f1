import type { GroupVersionKind } from "../meta/gvk.ts";
import { type Edge, orderByEdges } from "./graph.ts";
import { type GroupKind, groupByWeight, type KindWeight } from "./weights.ts";

/** A non-empty group of items that are applied, in order, before the next stage begins. */
export interface Stage<Item> {
  readonly items: readonly Item[];
  /** If true, the caller must wait until these definitions are established and these namespaces exist. */
  readonly clusterDefinitions: boolean;
}

export interface StageOptions<Item> {
  /** Custom weights for kinds. */
  readonly weights?: readonly KindWeight[] | undefined;
  /** Dependencies that order items of equal weight. They never override weights; see {@link findContradictions}. */
  readonly edges?: readonly Edge<Item>[] | undefined;
  /** Names an item in errors. @default String */
  readonly nameOf?: ((item: Item) => string) | undefined;
}

/**
 * A sorted copy of `items`, cut into stages: first, if there are any, every CustomResourceDefinition and every core
 * Namespace; then one stage for each weight, ascending. Within a stage items keep their order.
 *
 * @throws {DependencyCycleError} when edges between items of one weight form a circle.
 */
export function stages<Item>(
  items: readonly Item[],
  gvkOf: (item: Item) => GroupVersionKind,
  options: StageOptions<Item> = {},
): Stage<Item>[] {
  const { weights, edges = [], nameOf } = options;
  const definitions: Item[] = [];
  const rest: Item[] = [];
  for (const item of items) (isClusterDefinition(gvkOf(item)) ? definitions : rest).push(item);
  const ordered = (list: readonly Item[]): Item[][] =>
    groupByWeight(list, gvkOf, weights).map((group) =>
      edges.length === 0 ? group.items : orderByEdges(group.items, edges, { nameOf }),
    );
  const first = ordered(definitions).flat();
  const others = ordered(rest).map((group) => ({ items: group, clusterDefinitions: false }));
  return first.length === 0 ? others : [{ items: first, clusterDefinitions: true }, ...others];
}

/** Matches CustomResourceDefinitions and Namespaces in any version. ClusterRoles need no waiting, so are excluded. */
function isClusterDefinition({ group, kind }: GroupKind): boolean {
  return (
    (group === "apiextensions.k8s.io" && kind === "CustomResourceDefinition") || (group === "" && kind === "Namespace")
  );
}

/** Returns the edges that `order` violates. */
export function findContradictions<Item>(order: readonly Item[], edges: readonly Edge<Item>[]): Edge<Item>[] {
  const positions = new Map(order.map((item, index) => [item, index]));
  return edges.filter(({ before, after }) => (positions.get(before) ?? -1) > (positions.get(after) ?? Infinity));
}
