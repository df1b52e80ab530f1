import type { CachedClient, WorkQueue } from "@slipway/controller";
import { keyOf, runController } from "@slipway/controller";
import { customResourceDefinitions, resourceQuotas } from "@slipway/controller/kinds";
import {
  type ApiResource,
  compareQuantities,
  type KubernetesObject,
  objectAt,
  parseQuantity,
  type Quantity,
  textMapAt,
} from "@slipway/objects";
import { type Amounts, parseAmounts, sumAmounts } from "@slipway/objects/kubernetes";
import { isCounted, isInScopes, limits, usageOf } from "../kubernetes/admission/quota-usage.ts";
import { formatAmounts } from "../kubernetes/admission/resource-quota.ts";

/**
 * How long a quota must be unchanged before its usage is lowered. Admission charges the quota before the object is
 * stored, so a recount in between would miss the object.
 */
const settlingMs = 1_000;

const zero = parseQuantity("0");

/**
 * Computes the usage of each ResourceQuota. Watches only the kinds that a quota limits.
 *
 * @see Kubernetes, pkg/controller/resourcequota
 */
export function runQuotaController(cluster: CachedClient): WorkQueue {
  const followed = new Set<string>();
  /** The resourceVersion of each quota and when it was first seen. */
  const versions = new Map<string, { readonly version: string | undefined; readonly since: number }>();
  const quotas = cluster.objects(resourceQuotas);

  const objectsOf = async (kind: ApiResource, namespace: string): Promise<readonly KubernetesObject[]> => {
    const objects = cluster.objects(kind);
    const name = `${kind.resource}.${kind.group}`;
    if (!followed.has(name)) {
      followed.add(name);
      objects.onChange(({ metadata }) => {
        for (const quota of quotas.in(metadata.namespace ?? ""))
          queue.add(`${metadata.namespace}/${quota.metadata.name}`);
      });
    }
    await objects.whenComplete;
    return objects.in(namespace);
  };

  const quietFor = (quota: KubernetesObject): number => {
    const now = cluster.host.now().getTime();
    const { uid = "", resourceVersion: version } = quota.metadata;
    const known = versions.get(uid);
    if (known?.version === version) return now - (known?.since ?? now);
    versions.set(uid, { version, since: now });
    return 0;
  };

  const queue = runController(
    {
      name: "resourcequota-controller",
      watches: [
        { kind: resourceQuotas },
        // A new CRD may add a kind that a quota counts.
        { kind: customResourceDefinitions, mapToKeys: () => quotas.all().map(keyOf) },
      ],
      async reconcile({ namespace, name }) {
        const quota = quotas.get(namespace, name);
        if (quota === undefined) return undefined;
        const quietMs = quietFor(quota);
        const hard = textMapAt(quota, "spec", "hard");
        const names = Object.keys(hard);
        const before = parseAmounts(objectAt(quota, "status").used);
        const served = (await cluster.client.kinds({ refresh: true })).filter(isCountable);
        let total: Amounts = new Map();
        for (const kind of served.filter((each) => names.some((resource) => limits(resource, each)))) {
          const objects = (await objectsOf(kind, namespace)).filter((object) => isInScopes(object, kind, quota));
          for (const object of objects) total = sumAmounts(total, usageOf(object, kind, cluster.host.now()));
        }
        const countOf = (resource: string): Quantity => {
          const isKnown = served.some((kind) => limits(resource, kind));
          return total.get(resource) ?? (isKnown ? undefined : before.get(resource)) ?? zero;
        };
        const used = new Map(names.map((resource) => [resource, countOf(resource)]));
        const givesBack = [...used].some(([resource, amount]) => isLess(amount, before.get(resource)));
        if (givesBack && quietMs < settlingMs) return settlingMs - quietMs;
        await cluster.writeStatus(quota, { hard, used: formatAmounts(used) });
        return undefined;
      },
    },
    cluster,
  );
  return queue;
}

function isCountable(kind: ApiResource): boolean {
  return kind.namespaced && ["list", "watch"].every((verb) => kind.verbs.includes(verb)) && isCounted(kind);
}

function isLess(amount: Quantity, before: Quantity | undefined): boolean {
  return before !== undefined && compareQuantities(amount, before) < 0;
}
