import type { CachedClient } from "@slipway/controller";
import { readinessOf } from "@slipway/deploy";
import { hasReadiness } from "@slipway/deploy/internal";
import { conditionOf, formatGroupKind, formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, isJob } from "@slipway/objects/facts";

interface Unready {
  readonly message: string;
  readonly hasFailed: boolean;
}

/** Unlike a set, Flux waits for neither the address of a load balancer nor an aggregated API. */
const readyAtOnce = ["Service", "APIService.apiregistration.k8s.io"];

/** Finds an object of a release that has failed, or else the first one that Flux would wait for. */
export async function findUnready(
  objects: readonly KubernetesObject[],
  waitsForJobs: boolean,
  { client, signal }: Pick<CachedClient, "client" | "signal">,
): Promise<Unready | undefined> {
  let awaited: Unready | undefined;
  for (const ref of objects.map(refOf)) {
    if (!hasReadiness(ref) || readyAtOnce.includes(formatGroupKind(ref)) || (isJob(ref) && !waitsForJobs)) continue;
    const live = await client.get(ref, { signal });
    if (live === undefined || !isReportedOn(live)) continue;
    const { state, message } = readinessOf(live);
    const unready = { message: `${formatReference(ref)}: ${message}`, hasFailed: state === "failed" };
    if (unready.hasFailed) return unready;
    if (state !== "ready") awaited ??= unready;
  }
  return awaited;
}

/** Most operators do not run here, so their objects count only once they have a condition that Flux reads. */
function isReportedOn(live: KubernetesObject): boolean {
  if (!isCustom(live) || formatGroupKind(refOf(live)) === "HelmRelease.helm.toolkit.fluxcd.io") return true;
  return ["Ready", "Reconciling", "Stalled"].some((type) => conditionOf(live, type) !== undefined);
}
