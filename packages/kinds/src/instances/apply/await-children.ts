import type { Change } from "@slipway/deploy";
import { findPodTrouble, storedFindingsOf } from "@slipway/deploy/engine";
import { builtInScope, formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, isJob, managedFieldsOf, type PodCause } from "@slipway/objects/facts";
import { simulatedAnnotation } from "../../definition/names.ts";
import type { ChildRecords } from "../../record/children.ts";
import type { Finding, Findings, OfPod } from "../../record/findings.ts";
import { listsAllChildren } from "../render/extent.ts";
import { type ChildWait, diagnoseAfterMs, unwatchedFinding } from "../timing.ts";
import type { WrittenChildren } from "./write-children.ts";

/** The children of a pass, once the readiness of each is judged. */
export interface JudgedChildren extends WrittenChildren {
  /** The child that keeps the instance from being ready. */
  readonly waitingFor: ChildWait | undefined;
}

export async function awaitChildren(written: WrittenChildren): Promise<JudgedChildren> {
  const { plan, predecessors, readiness, leaving, awaitsHook } = written;
  const [running] = [...predecessors.values()].flat();
  const wait = await readiness.findWait(plan.targets, leaving);
  if (wait === undefined && awaitsHook)
    return { ...written, waitingFor: { message: "its hooks have to run first", hasFailed: false } };
  return { ...written, waitingFor: wait?.hasFailed ? wait : (running ?? wait) };
}

export function findUnreadyChild({ plan, readiness, waitingFor }: JudgedChildren): Findings {
  if (waitingFor === undefined) return plan.changes.some(isLeftToForeignAutoscaler) ? [unwatchedFinding] : [];
  const { message, hasFailed, live, from, cause, recheckMs } = waitingFor;
  const child = live && refOf(live);
  const findings: Finding[] = [
    { reason: hasFailed ? "ChildFailed" : "ChildNotReady", child, from, message, recheckMs, ...factsOf(cause) },
  ];
  if (hasFailed && child && isJob(child)) findings.push({ reason: "JobFailed", child });
  // A verdict also expires while another finding leads.
  return readiness.recheckMs === undefined
    ? findings
    : [...findings, { ...unwatchedFinding, recheckMs: readiness.recheckMs }];
}

/**
 * Names the trouble of other pods than those of the awaited child, also where an operator calls its object ready. Pods are not
 * watched, so they are read only after a wait, for a failing condition, and until a known trouble is over.
 */
export async function findOtherPodTrouble(judged: JudgedChildren, children: ChildRecords): Promise<Findings> {
  const { plan, live, waitingFor, readiness, context } = judged;
  const { parent, reader, signal, waitedMs = 0 } = context;
  const known = storedFindingsOf(parent.object).flatMap(({ reason, child }) =>
    reason === "PodTrouble" && child ? formatObjectKey(child) : [],
  );
  const findings: Finding[] = [];
  for (const { key, ref } of plan.targets) {
    if (waitedMs < diagnoseAfterMs && children.get(key)?.failing === undefined && !known.includes(key)) continue;
    const child = live.get(key);
    if (child === undefined || child.metadata.uid === waitingFor?.live?.metadata.uid) continue;
    if (!isCustom(child) && (readiness.isReady(key) || !readiness.has(key))) continue;
    const { message, cause } = (await findPodTrouble(child, reader, { signal })) ?? {};
    if (message !== undefined)
      findings.push({ reason: "PodTrouble", child: ref, message, ...factsOf(cause) }, unwatchedFinding);
  }
  return findings;
}

function factsOf(cause: PodCause | undefined): OfPod {
  return cause?.fault === undefined ? {} : { podReason: cause.reason };
}

function isLeftToForeignAutoscaler(change: Change): boolean {
  const left = "left" in change ? (change.left ?? []) : [];
  return change.target.isAutoscaled !== true && left.some(({ subresource }) => subresource === "scale");
}

/** Finds the children whose status is not real, and one that needs a stand-in because no operator runs for it. */
export function findStandIns({ waitingFor, context }: JudgedChildren): Findings {
  const { rendered, cached, kind, waitedMs = 0 } = context;
  const awaited = waitingFor?.live ? [waitingFor.live] : rendered.needs === undefined ? [] : cached;
  const shown = waitingFor === undefined && listsAllChildren(rendered) ? cached : awaited;
  const findings = shown.filter(hasStandIn).map((each): Finding => ({ reason: "Simulated", child: refOf(each) }));
  const silent = kind.options.lacksOperators && waitedMs >= diagnoseAfterMs && awaited.find(isSilent);
  return silent ? [...findings, { reason: "NoOperator", child: refOf(silent) }] : findings;
}

function hasStandIn({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[simulatedAnnotation] !== undefined;
}

function isSilent(child: KubernetesObject): boolean {
  const isReported = hasStandIn(child) || managedFieldsOf(child).some(({ subresource }) => subresource === "status");
  return builtInScope(refOf(child)) === undefined && !isReported;
}
