import { SlipwayError } from "../meta/errors.ts";
import type { GroupVersionKind } from "../meta/gvk.ts";

/** The version is not looked at: an object is the same thing under every version of its group. */
export type GroupKind = Pick<GroupVersionKind, "group" | "kind">;

/** A custom weight for a kind. */
export interface KindWeight extends GroupKind {
  /** Lower weights are applied first and deleted last. See {@link Weight} for the built-in ones. */
  readonly weight: number;
}

/** A weight, and the rule that gives it. */
export interface WeightRule {
  readonly weight: number;
  /** `a Deployment`, `a kind whose name ends in Class`. */
  readonly reason: string;
}

/**
 * The weights of kinds, to put kinds of your own before, after or between them: `Weight.Deployment + 1`. Lower is applied
 * first, deleted last; the numbers leave room in between.
 *
 * They follow the order of Flux's `ssa` package (0.78), so that an engine that sorts again by that order refines this
 * one and never contradicts it.
 */
export const Weight = {
  CustomResourceDefinition: -100,
  Namespace: 0,
  ClusterRole: 5,
  /** StorageClass, IngressClass and whatever else ends in Class. */
  Class: 6,
  StorageClass: 6,
  ClusterRoleBinding: 7,
  ResourceQuota: 8,
  ServiceAccount: 10,
  Role: 10,
  RoleBinding: 10,
  Secret: 15,
  ConfigMap: 15,
  Service: 50,
  LimitRange: 60,
  Deployment: 100,
  StatefulSet: 100,
  CronJob: 105,
  PodDisruptionBudget: 108,
  PersistentVolume: 1000,
  PersistentVolumeClaim: 1000,
  DaemonSet: 1000,
  Job: 1000,
  Ingress: 1000,
  NetworkPolicy: 1000,
  HorizontalPodAutoscaler: 1000,
  VerticalPodAutoscaler: 1000,
  /** Any other kind. */
  Other: 1000,
  /** Of both webhook configurations. */
  Webhook: 2000,
} as const;

const { CustomResourceDefinition, Namespace, ClusterRole, Class, Other, Webhook, ...inAnyGroup } = Weight;

/** Cluster-scoped kinds that anything may depend on. Keyed by group too, since other groups may reuse the names. */
const definitions: ReadonlyMap<string, number> = new Map([
  ["apiextensions.k8s.io/CustomResourceDefinition", CustomResourceDefinition],
  ["/Namespace", Namespace],
  ["rbac.authorization.k8s.io/ClusterRole", ClusterRole],
]);

const definitionKinds: ReadonlySet<string> = new Set(["CustomResourceDefinition", "Namespace", "ClusterRole"]);

const kinds: ReadonlyMap<string, number> = new Map<string, number>([
  // Names such as `Weight.Job` only repeat a general rule, so that rule remains their reason.
  ...Object.entries(inAnyGroup).filter(([, weight]) => weight !== Class && weight !== Other),
  ["ValidatingWebhookConfiguration", Webhook],
  ["MutatingWebhookConfiguration", Webhook],
]);

/** Returns a kind's weight. Custom weights in `own` take precedence. */
export function weightOf(gvk: GroupKind, own: readonly KindWeight[] = []): number {
  return explainWeight(gvk, own).weight;
}

/** Like {@link weightOf}, but includes the reason. If a kind has several custom weights, the last wins. */
export function explainWeight({ group, kind }: GroupKind, own: readonly KindWeight[] = []): WeightRule {
  const chosen = own.findLast((each) => each.group === group && each.kind === kind);
  if (chosen !== undefined) return { weight: chosen.weight, reason: `a weight given for ${kind}` };
  const definition = definitions.get(`${group}/${kind}`);
  if (definition !== undefined) return { weight: definition, reason: `a ${kind} of Kubernetes` };
  if (definitionKinds.has(kind)) return { weight: Class, reason: `a ${kind} of another group` };
  const weight = kinds.get(kind);
  if (weight !== undefined) return { weight, reason: `a ${kind}` };
  if (kind.endsWith("Class")) return { weight: Class, reason: "a kind whose name ends in Class" };
  return { weight: Other, reason: "any other kind" };
}

export type SortDirection = "ascending" | "descending";

/**
 * Sorts in place by weight: `ascending` to apply, `descending` to delete. Items of one weight keep their order, in both
 * directions.
 *
 * @throws {SlipwayError} `USAGE` for any other direction.
 */
export function sort<Item>(
  items: Item[],
  gvkOf: (item: Item) => GroupVersionKind,
  direction: SortDirection,
  own: readonly KindWeight[] = [],
): void {
  // JavaScript callers of earlier releases could leave it out.
  if (direction !== undefined && direction !== "ascending" && direction !== "descending") {
    const message = `sort: the direction must be "ascending" or "descending", not "${String(direction)}".`;
    throw new SlipwayError(message, { code: "USAGE" });
  }
  const groups = groupByWeight(items, gvkOf, own);
  if (direction === "descending") groups.reverse();
  let index = 0;
  for (const { items: group } of groups) {
    for (const item of group) {
      items[index] = item;
      index += 1;
    }
  }
}

/** The items of one weight, in input order. */
export interface WeightGroup<Item> {
  readonly weight: number;
  readonly items: Item[];
}

/** By ascending weight. Each item is looked at once, each kind is weighed once. */
export function groupByWeight<Item>(
  items: readonly Item[],
  gvkOf: (item: Item) => GroupVersionKind,
  own: readonly KindWeight[] = [],
): WeightGroup<Item>[] {
  const byKind = new Map<string, Item[]>();
  const byWeight = new Map<number, Item[]>();
  for (const item of items) {
    const { group, kind } = gvkOf(item);
    const name = `${group}/${kind}`;
    let list = byKind.get(name);
    if (list === undefined) {
      const weight = weightOf({ group, kind }, own);
      list = byWeight.get(weight) ?? [];
      byWeight.set(weight, list);
      byKind.set(name, list);
    }
    list.push(item);
  }
  return Array.from(byWeight, ([weight, list]) => ({ weight, items: list })).sort((a, b) => a.weight - b.weight);
}
