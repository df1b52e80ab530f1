/** The rights on pods that the classes of workloads in `creates` bring. A name brings none, so that earlier modules keep their roles. */

type Rule = Readonly<Record<"apiGroups" | "resources" | "verbs", readonly string[]>>;

export function isWorkloadResource(name: string): boolean {
  return /^(?:(?:daemonsets|deployments|replicasets|statefulsets)\.apps|(?:cron)?jobs\.batch|replicationcontrollers)$/.test(
    name,
  );
}

/** The controller creates a pod as a dry run before a rollout, and deletes a StatefulSet's broken pod, which Kubernetes never replaces. */
export function podRulesFor(resources: readonly string[]): readonly Rule[] {
  if (!resources.some(isWorkloadResource)) return [];
  const verbs = resources.includes("statefulsets.apps") ? ["create", "delete"] : ["create"];
  return [{ apiGroups: [""], resources: ["pods"], verbs }];
}
