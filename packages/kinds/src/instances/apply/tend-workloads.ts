import type { ChildRecord } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hasStatusCode, rollsOut } from "@slipway/objects/facts";
import type { Finding, Findings } from "../../record/findings.ts";
import type { PassContext } from "../context.ts";
import { findFailedPod, mayNeedPodReplaced, unreadyMsOf } from "../workloads/failed-pod.ts";
import { findOldTemplatePods } from "../workloads/old-template.ts";
import { activePodsOf, podStartGraceMs } from "../workloads/pods.ts";
import { findStalePods } from "../workloads/stale-pods.ts";
import type { WrittenChildren } from "./write-children.ts";

export interface TendedWorkloads {
  readonly findings: Findings;
  /** What to record about the configuration that the pods of each applied workload run with. */
  readonly configs: ReadonlyMap<ObjectKey, Pick<ChildRecord, "startedConfig" | "followedConfig">>;
}

/** Finds the pods that are behind their workloads, and replaces one that keeps its StatefulSet from updating. */
export async function tendWorkloads({
  plan,
  live,
  entries,
  readiness,
  context,
}: WrittenChildren): Promise<TendedWorkloads> {
  const [findings, configs] = [[] as Finding[], new Map<ObjectKey, Partial<ChildRecord>>()];
  for (const target of plan.targets.filter(({ ref }) => rollsOut(ref))) {
    const workload = live.get(target.key);
    if (workload === undefined || !entries.has(target.key)) continue;
    const { started, finding } = (await findStalePods(target, live, context)) ?? {};
    configs.set(target.key, { startedConfig: started, followedConfig: plan.followed.get(target.key) });
    const unhealed = readiness.isReady(target.key) ? undefined : await healStatefulSet(workload, context);
    findings.push(...[finding, findOldTemplatePods(workload), unhealed].filter((each) => each !== undefined));
  }
  return { findings, configs };
}

async function healStatefulSet(set: KubernetesObject, context: PassContext): Promise<Finding | undefined> {
  if (!mayNeedPodReplaced(set)) return undefined;
  const { client, host, signal } = context;
  const [own, nowMs] = [await activePodsOf(set, context), host.now().getTime()];
  const pod = findFailedPod(set, own, nowMs);
  if (pod === undefined) {
    const due = findFailedPod(set, own, nowMs + podStartGraceMs);
    return due && { reason: "Unwatched", recheckMs: podStartGraceMs - unreadyMsOf(due, nowMs) };
  }
  const { name = "", uid, resourceVersion } = pod.metadata;
  try {
    await client.delete(refOf(pod), { preconditions: { uid, resourceVersion }, signal });
  } catch (error) {
    if (hasStatusCode(error, 403)) return { reason: "PodNotReplaced", child: refOf(set), pod: name };
    if (!hasStatusCode(error, 404, 409)) throw error;
  }
  return undefined;
}
