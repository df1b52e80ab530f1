import type { CachedClient } from "@slipway/controller";
import { type Readiness, readinessOf } from "@slipway/deploy";
import { classesOf, noteAbsentClasses } from "@slipway/deploy/engine";
import { hasReadiness } from "@slipway/deploy/internal";
import { conditionOf, formatGroupKind, formatReference, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, isJob } from "@slipway/objects/facts";

interface Unready {
  readonly message: string;
  readonly hasFailed: boolean;
}

/** Unlike a set, Flux waits for neither the address of a load balancer nor an aggregated API. */
const readyAtOnce = ["Service", "APIService.apiregistration.k8s.io"];

/** What a HelmRelease says about its wait. */
interface Wait {
  readonly waitsForJobs: boolean;
  /** Whether the strategy is `legacy`, which knows only built-in kinds. */
  readonly isLegacy: boolean;
}

/** Finds an object of a release that has failed, or else the first one that Flux would wait for. */
export async function findUnready(
  objects: readonly KubernetesObject[],
  wait: Wait,
  { client, signal }: Pick<CachedClient, "client" | "signal">,
): Promise<Unready | undefined> {
  let awaited: Unready | undefined;
  for (const object of objects.filter((each) => isAwaited(each, wait))) {
    const ref = refOf(object);
    const live = await client.get(ref, { signal });
    if (live === undefined && isJob(ref)) continue; // its time to live may have removed it
    const { state, message } = judge(live);
    if (state === "ready" || (state !== "failed" && awaited !== undefined)) continue;
    const causes = await noteAbsentClasses(classesOf(object), [], client, signal);
    const facts = [message, ...causes.map(({ text }) => text)];
    awaited = { message: `${formatReference(ref)}: ${facts.join("; ")}`, hasFailed: state === "failed" };
    if (awaited.hasFailed) break;
  }
  return awaited;
}

function isAwaited(object: KubernetesObject, { waitsForJobs, isLegacy }: Wait): boolean {
  const ref = refOf(object);
  if (isJob(ref)) return waitsForJobs;
  if (isCustom(object)) return !isLegacy;
  return hasReadiness(ref) && !readyAtOnce.includes(formatGroupKind(ref));
}

const ready: Readiness = { state: "ready", message: "" };

function judge(live: KubernetesObject | undefined): Readiness {
  if (live === undefined) return { state: "waiting", message: "it has been deleted" };
  if (!isCustom(live) || formatGroupKind(refOf(live)) === "HelmRelease.helm.toolkit.fluxcd.io")
    return readinessOf(live);
  // Most operators do not run here, so their objects count only once they have a condition that Flux reads.
  const isReportedOn = ["Ready", "Reconciling", "Stalled"].some((type) => conditionOf(live, type) !== undefined);
  return isReportedOn ? readinessOf(live, { rule: byReadyAlone }) : ready;
}

/** Unlike a set, Flux reads no phase and no condition such as `Degraded`. The two agree on `Reconciling` and `Stalled`. */
function byReadyAlone(live: KubernetesObject): Readiness {
  if (["Reconciling", "Stalled"].some((type) => conditionOf(live, type)?.status === "True")) return readinessOf(live);
  const condition = conditionOf(live, "Ready");
  if (condition === undefined || condition.status === "True") return ready;
  return { state: "waiting", message: textAt(condition, "message") || "not Ready" };
}
