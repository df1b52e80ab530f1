import { byCodeUnit, type JsonObject, type KubernetesObject } from "@slipway/objects";

/** The content that remains in a terminating namespace. */
export interface NamespaceRemains {
  /** Remaining objects by resource name, such as `widgets.example.dev`. */
  readonly objects: ReadonlyMap<string, readonly KubernetesObject[]>;
  /** Why resources could not be deleted. */
  readonly failures: readonly string[];
}

/**
 * Returns the conditions of a namespace whose deletion is blocked.
 *
 * @param before its current conditions
 * @see Kubernetes, kube-controller-manager's namespacedResourcesDeleter
 */
export function remainingConditions(
  { objects, failures }: NamespaceRemains,
  before: readonly JsonObject[],
  now: string,
): JsonObject[] {
  const held = new Map<string, number>();
  for (const { metadata } of [...objects.values()].flat()) {
    for (const finalizer of metadata.finalizers ?? []) held.set(finalizer, (held.get(finalizer) ?? 0) + 1);
  }
  const list = (counts: Iterable<readonly [string, number]>, word: string): string =>
    [...counts]
      .sort(([a], [b]) => byCodeUnit(a, b))
      .map(([name, count]) => `${name} ${word} ${count} resource instances`)
      .join(", ");
  const counts = [...objects].map(([resource, { length }]) => [resource, length] as const);
  const conditions = [
    no("NamespaceDeletionDiscoveryFailure", "ResourcesDiscovered", "All resources successfully discovered"),
    no(
      "NamespaceDeletionGroupVersionParsingFailure",
      "ParsedGroupVersions",
      "All legacy kube types successfully parsed",
    ),
    failures.length === 0
      ? no(
          "NamespaceDeletionContentFailure",
          "ContentDeleted",
          "All content successfully deleted, may be waiting on finalization",
        )
      : yes(
          "NamespaceDeletionContentFailure",
          "ContentDeletionFailed",
          `Failed to delete all resource types, ${failures.length} remaining: ${failures.join(", ")}`,
        ),
    objects.size === 0
      ? no("NamespaceContentRemaining", "ContentRemoved", "All content successfully removed")
      : yes("NamespaceContentRemaining", "SomeResourcesRemain", `Some resources are remaining: ${list(counts, "has")}`),
    held.size === 0
      ? no("NamespaceFinalizersRemaining", "ContentHasNoFinalizers", "All content-preserving finalizers finished")
      : yes(
          "NamespaceFinalizersRemaining",
          "SomeFinalizersRemain",
          `Some content in the namespace has finalizers remaining: ${list(held, "in")}`,
        ),
  ];
  return conditions.map(({ type, status, ...why }) => {
    const last = before.find((condition) => condition.type === type);
    return { type, status, lastTransitionTime: last?.status === status ? last.lastTransitionTime : now, ...why };
  });
}

interface Finding {
  readonly type: string;
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}

function no(type: string, reason: string, message: string): Finding {
  return { type, status: "False", reason, message };
}

function yes(type: string, reason: string, message: string): Finding {
  return { type, status: "True", reason, message };
}
