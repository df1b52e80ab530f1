/** The entries of `creates` and `reads`. Unlike code, they reach all instances at once. */
import type { KindSpec } from "./kind-definition.ts";

export type KindRights = Pick<KindSpec, "creates" | "clusterCreates" | "reads" | "fixedReads" | "clusterReads">;

/** One entry of `creates` or `reads`, as its author writes it. */
export interface KindRight {
  readonly setting: "creates" | "reads";
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly scope?: "Cluster" | undefined;
}

export function rightsOf({ creates, clusterCreates, reads, fixedReads, clusterReads }: KindRights): KindRights {
  return { creates, clusterCreates, reads, fixedReads, clusterReads };
}

/** The entries of `before` that `after` lacks. */
export function droppedRights(before: KindRights, after: KindRights): readonly KindRight[] {
  const listed = (setting: KindRight["setting"], wide: readonly string[] = []): readonly KindRight[] =>
    (before[setting] ?? []).map((resource) => ({
      setting,
      resource,
      ...(wide.includes(resource) && { scope: "Cluster" }),
    }));
  return [
    ...listed("creates", before.clusterCreates),
    ...listed("reads", before.clusterReads),
    ...(before.fixedReads ?? []).map((each): KindRight => ({ setting: "reads", ...each })),
  ].filter((right) => !hasRight(after, right));
}

/** The entries of both, with those of `first` in their places. */
export function unionOfRights(first: KindRights, second: KindRights): KindRights {
  const both = <Entry>(a?: readonly Entry[], b?: readonly Entry[]): readonly Entry[] | undefined =>
    a && b ? [...new Map([...a, ...b].map((each) => [JSON.stringify(each), each])).values()] : (a ?? b);
  return {
    creates: both(first.creates, second.creates) ?? [],
    clusterCreates: both(first.clusterCreates, second.clusterCreates),
    reads: both(first.reads, second.reads),
    fixedReads: both(first.fixedReads, second.fixedReads),
    clusterReads: both(first.clusterReads, second.clusterReads),
  };
}

export function hasRight(rights: KindRights, { setting, resource, namespace, scope }: KindRight): boolean {
  if (namespace !== undefined)
    return (rights.fixedReads ?? []).some((each) => each.resource === resource && each.namespace === namespace);
  const wide = setting === "creates" ? rights.clusterCreates : rights.clusterReads;
  return (rights[setting] ?? []).includes(resource) && (scope === undefined || (wide ?? []).includes(resource));
}

/** A right as an author writes it: `"services"`, or `{ resource: "configmaps", namespace: "platform" }`. */
export function formatRight({ resource, namespace, scope }: KindRight): string {
  if (namespace !== undefined) return `{ resource: "${resource}", namespace: "${namespace}" }`;
  return scope === undefined ? `"${resource}"` : `{ resource: "${resource}", scope: "${scope}" }`;
}
