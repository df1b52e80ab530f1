/** The entries of `creates` and `reads`. Unlike code, they reach all instances at once. */
import type { KindSpec } from "./kind-definition.ts";

export type Rights = Pick<KindSpec, "creates" | "clusterCreates" | "reads" | "fixedReads" | "clusterReads">;

/** One entry, as its author writes it. */
export interface Right {
  readonly setting: "creates" | "reads";
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly scope?: "Cluster" | undefined;
}

export function rightsOf({ creates, clusterCreates, reads, fixedReads, clusterReads }: Rights): Rights {
  return { creates, clusterCreates, reads, fixedReads, clusterReads };
}

/** The entries of `before` that `after` lacks. */
export function droppedRights(before: Rights, after: Rights): readonly Right[] {
  const listed = (setting: Right["setting"], wide: readonly string[] = []): readonly Right[] =>
    (before[setting] ?? []).map((resource) => ({
      setting,
      resource,
      ...(wide.includes(resource) && { scope: "Cluster" }),
    }));
  return [
    ...listed("creates", before.clusterCreates),
    ...listed("reads", before.clusterReads),
    ...(before.fixedReads ?? []).map((each): Right => ({ setting: "reads", ...each })),
  ].filter((right) => !hasRight(after, right));
}

export function hasRight(rights: Rights, { setting, resource, namespace, scope }: Right): boolean {
  if (namespace !== undefined)
    return (rights.fixedReads ?? []).some((each) => each.resource === resource && each.namespace === namespace);
  const wide = setting === "creates" ? rights.clusterCreates : rights.clusterReads;
  return (rights[setting] ?? []).includes(resource) && (scope === undefined || (wide ?? []).includes(resource));
}

/** `"services"`, or `{ resource: "configmaps", namespace: "platform" }`. */
export function formatRight({ resource, namespace, scope }: Right): string {
  if (namespace !== undefined) return `{ resource: "${resource}", namespace: "${namespace}" }`;
  return scope === undefined ? `"${resource}"` : `{ resource: "${resource}", scope: "${scope}" }`;
}
