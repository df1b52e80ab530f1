/** The PriorityClasses that every cluster has, by name. */
export const systemPriorities: ReadonlyMap<string, { readonly value: number; readonly description: string }> = new Map([
  [
    "system-node-critical",
    {
      value: 2_000_001_000,
      description: "Used for system critical pods that must not be moved from their current node.",
    },
  ],
  [
    "system-cluster-critical",
    {
      value: 2_000_000_000,
      description:
        "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
    },
  ],
]);
