import type { ObjectMeta, PropagationPolicy } from "@slipway/objects";

const orphan = "orphan";
const foreground = "foregroundDeletion";

/**
 * Returns the finalizers for an object being deleted, with the two garbage collector finalizers set according to the
 * propagation policy. Without a policy, whichever of the two is present is kept.
 * @see Kubernetes, apiserver's deletionFinalizersForGarbageCollection
 */
export function finalizersForDeletion(metadata: ObjectMeta, policy: PropagationPolicy | undefined): readonly string[] {
  const present = metadata.finalizers ?? [];
  const others = present.filter((finalizer) => finalizer !== orphan && finalizer !== foreground);
  switch (policy) {
    case undefined:
      return present;
    case "Background":
      return others;
    case "Orphan":
      return present.includes(orphan) && !present.includes(foreground) ? present : [...others, orphan];
    case "Foreground":
      return present.includes(foreground) && !present.includes(orphan) ? present : [...others, foreground];
    default:
      throw new TypeError(`unhandled policy ${policy satisfies never}`);
  }
}
