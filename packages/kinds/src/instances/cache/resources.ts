/** Finds served resources by kind or by name. */
import type { ApiResource, GroupKind } from "@slipway/objects";

export const claimKind = { group: "", version: "v1", kind: "PersistentVolumeClaim" } as const;

/** The name of a resource as `creates` and `reads` write it: `deployments.apps`. */
export function resourceName({ resource, group }: Pick<ApiResource, "resource" | "group">): string {
  return group === "" ? resource : `${resource}.${group}`;
}

export function resourceOf({ group, kind }: GroupKind, kinds: readonly ApiResource[]): ApiResource | undefined {
  return kinds.find((each) => each.group === group && each.kind === kind);
}

export function resourceNameOf(kind: GroupKind, kinds: readonly ApiResource[]): string {
  const resource = resourceOf(kind, kinds);
  return resource === undefined ? "" : resourceName(resource);
}

/** The served resources among `names`, each in its preferred version. */
export function servedResourcesAmong(
  names: readonly string[] | undefined,
  kinds: readonly ApiResource[],
): readonly ApiResource[] {
  return (names ?? []).flatMap((name) => kinds.find((each) => resourceName(each) === name) ?? []);
}
