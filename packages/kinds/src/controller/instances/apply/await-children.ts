import type { Change } from "@slipway/deploy";
import { findPodTrouble, storedFindingsOf } from "@slipway/deploy/engine";
import { builtInScope, formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, isJob, keyOf, managedFieldsOf } from "@slipway/objects/facts";
import { simulatedAnnotation } from "../../../definition/names.ts";
import type { Finding } from "../../../record/findings.ts";
import { isComplete } from "../cause/pass-cause.ts";
import type { ChildPass } from "../child-pass.ts";
import type { Wait } from "../timing.ts";
import { diagnosisMs, unwatched } from "../timing.ts";

/** Finds the child that keeps the instance from being ready. */
export async function awaitChildren(pass: ChildPass): Promise<readonly Finding[]> {
  pass.waitingFor = await findWait(pass);
  if (pass.waitingFor === undefined) return pass.plan.changes.some(isLeftToForeignAutoscaler) ? [unwatched] : [];
  const { message, hasFailed, live, recheckMs } = pass.waitingFor;
  const child = live && refOf(live);
  const finding: Finding = { reason: hasFailed ? "ChildFailed" : "ChildNotReady", child, message, recheckMs };
  const findings: Finding[] =
    hasFailed && child && isJob(child) ? [finding, { reason: "JobFailed", child }] : [finding];
  // A verdict also expires while another finding leads.
  const expiresMs = pass.readiness.recheckMs;
  return expiresMs === undefined ? findings : [...findings, { ...unwatched, recheckMs: expiresMs }];
}

/**
 * Names the trouble of other pods than those of the awaited child, also where an operator calls its object ready. Pods are not
 * watched, so they are read only after a wait, for a failing condition, and until a known trouble is over.
 */
export async function findOtherPodTrouble(pass: ChildPass): Promise<readonly Finding[]> {
  const { targets, live, children, parent, waitingFor, readiness, reader, signal, waitedMs = 0 } = pass;
  const known = storedFindingsOf(parent.object).flatMap(({ reason, child }) =>
    reason === "PodTrouble" && child ? formatObjectKey(child) : [],
  );
  const findings: Finding[] = [];
  for (const { key, ref } of targets) {
    if (waitedMs < diagnosisMs && children.get(key)?.failing === undefined && !known.includes(key)) continue;
    const child = live.get(key);
    if (child === undefined || child.metadata.uid === waitingFor?.live?.metadata.uid) continue;
    if (!isCustom(child) && (readiness.isReady(key) || !readiness.has(key))) continue;
    const message = await findPodTrouble(child, reader, { signal });
    if (message !== undefined) findings.push({ reason: "PodTrouble", child: ref, message }, unwatched);
  }
  return findings;
}

async function findWait({ predecessors, readiness, targets, leaving, hooks }: ChildPass): Promise<Wait | undefined> {
  const [running] = [...predecessors.values()].flat();
  const wait = await readiness.findWait(targets, leaving);
  if (wait === undefined && hooks?.blocksChildren) return { message: "its hooks have to run first", hasFailed: false };
  return wait?.hasFailed ? wait : (running ?? wait);
}

function isLeftToForeignAutoscaler(change: Change): boolean {
  const left = "left" in change ? (change.left ?? []) : [];
  return change.target.isAutoscaled !== true && left.some(({ subresource }) => subresource === "scale");
}

/** Finds the reason why children were refused. Call it after pruning, because a quota counts a deleted child for a moment. */
export function findRefusal({ refusal, problems, plan, children, deleted = [] }: ChildPass): readonly Finding[] {
  if (refusal === undefined) return [];
  const { reason, message, fault } = refusal;
  const hasPruned = plan.dropped.some(({ live }) => !children.has(keyOf(live)));
  const isSwap = fault === "quota" && (hasPruned || deleted.length > 0);
  const child = (problems.find(({ foreign }) => foreign) ?? problems[0])?.target.ref;
  const isHandover = problems.every(({ awaits }) => awaits === "handover");
  return [{ reason, message, child, fault: isSwap ? "swap" : isHandover ? "handover" : fault }];
}

/** Finds the children whose status is not real, and one that needs a stand-in because no operator runs for it. */
export function findStandIns({ waitingFor, rendered, cached, kind, waitedMs = 0 }: ChildPass): readonly Finding[] {
  const awaited = waitingFor?.live ? [waitingFor.live] : rendered.needs === undefined ? [] : cached;
  const shown = waitingFor === undefined && isComplete(rendered) ? cached : awaited;
  const findings = shown.filter(hasStandIn).map((each): Finding => ({ reason: "Simulated", child: refOf(each) }));
  const silent = kind.options.lacksOperators && waitedMs >= diagnosisMs && awaited.find(isSilent);
  return silent ? [...findings, { reason: "NoOperator", child: refOf(silent) }] : findings;
}

function hasStandIn({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[simulatedAnnotation] !== undefined;
}

function isSilent(child: KubernetesObject): boolean {
  const isReported = hasStandIn(child) || managedFieldsOf(child).some(({ subresource }) => subresource === "status");
  return builtInScope(refOf(child)) === undefined && !isReported;
}
