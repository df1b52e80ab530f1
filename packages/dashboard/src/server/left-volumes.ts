/** The claims that no instance's page shows any more, although they still hold data and count against a quota. */
import { hashOf, instanceIdOf, instanceLabel, kindLabel } from "@slipway/kinds/definitions";
import { type GroupVersionKind, type KubeClient, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { claimKind, isClaimOf, mountedClaims } from "./claims.ts";
import { ifAllowed } from "./events.ts";

const workloadKinds: readonly GroupVersionKind[] = [
  { group: "apps", version: "v1", kind: "StatefulSet" },
  { group: "apps", version: "v1", kind: "Deployment" },
  { group: "batch", version: "v1", kind: "CronJob" },
  { group: "", version: "v1", kind: "Pod" },
];

/**
 * Finds the claims that have no owner, no instance and no workload. A StatefulSet's claims have no label of their
 * instance, so all claims of the namespace count. Each result is a `Volume` of `instances/left-volumes.tsx`.
 */
export async function findLeftVolumes(namespace: string, client: KubeClient, signal: AbortSignal): Promise<object[]> {
  const served = await client.kinds({ signal });
  const makerOf = new Map(served.toReversed().map((kind) => [hashOf(`${kind.resource}.${kind.group}`), kind]));
  const kindOf = ({ metadata }: KubernetesObject) => makerOf.get(metadata.labels?.[kindLabel] ?? "");
  const { items } = await client.list(claimKind, { namespace, signal });
  let left = items.filter(({ metadata }) => !metadata.ownerReferences?.length && !metadata.deletionTimestamp);
  let isCertain = true;
  for (const kind of workloadKinds) {
    if (left.length === 0) break;
    const workloads = (await ifAllowed(client.list(kind, { namespace, signal })))?.items;
    const mounted = new Set(workloads?.filter((each) => !hasEnded(each)).flatMap(mountedClaims));
    left = left.filter((claim) => {
      const ref = refOf(claim);
      return !mounted.has(ref.name) && !workloads?.some((each) => isClaimOf(each, ref));
    });
    isCertain &&= workloads !== undefined;
  }
  for (const kind of new Set(left.flatMap((claim) => kindOf(claim) ?? []))) {
    const instances = (await ifAllowed(client.list(kind, { signal, ...(kind.namespaced && { namespace }) })))?.items;
    const recorded = new Set(
      instances
        ?.flatMap((instance) => objectsAt(instance, "status", "children"))
        .filter((child) => child.kind === claimKind.kind && (child.namespace ?? namespace) === namespace)
        .map(({ name }) => name),
    );
    // The claim of a hook has its instance's label, but is not among the children.
    const ids = new Set(instances?.map(({ metadata }) => instanceIdOf(metadata, `${kind.resource}.${kind.group}`)));
    left = left.filter(
      ({ metadata }) => !recorded.has(metadata.name) && !ids.has(metadata.labels?.[instanceLabel] ?? ""),
    );
    isCertain &&= instances !== undefined;
  }
  return left.map((claim) => ({
    name: textAt(claim, "metadata", "name"),
    size: textAt(claim, "status", "capacity", "storage") || textAt(claim, "spec", "resources", "requests", "storage"),
    created: textAt(claim, "metadata", "creationTimestamp"),
    madeBy: kindOf(claim)?.kind ?? "",
    isCertain,
  }));
}

function hasEnded(workload: KubernetesObject): boolean {
  return ["Succeeded", "Failed"].includes(textAt(workload, "status", "phase"));
}
