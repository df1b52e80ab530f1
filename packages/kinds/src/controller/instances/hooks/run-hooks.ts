/** The steps of a pass that run install and upgrade hooks, and what they find. */

import { runsToEnd } from "@slipway/deploy/engine";
import { groupOf, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { Finding } from "../../../record/findings.ts";
import { faultOf } from "../apply/refusal.ts";
import type { ChildPass } from "../child-pass.ts";
import { deadlineOf, deadlockMs } from "../timing.ts";
import type { HookWait } from "./hook-runner.ts";
import { requestAnnotation } from "./instance-hooks.ts";
import { PassHooks } from "./pass-hooks.ts";

export async function beginHooks(pass: ChildPass): Promise<undefined> {
  pass.hooks = pass.hookStore && (await PassHooks.begin(pass.plan, pass.hookStore, pass));
}

export async function runHooks(pass: ChildPass): Promise<readonly Finding[]> {
  const { hooks, readiness, refusal, waitingFor, rendered, parent, kind, waitedMs = 0 } = pass;
  const applied = waitingFor !== undefined || rendered.unserved !== undefined ? "waiting" : "ready";
  const children = refusal === undefined ? applied : refusal.reason === "NotOwned" ? "taken" : "refused";
  const { wait, next } = (await hooks?.advance(readiness, children)) ?? {};
  if (wait !== undefined) return [findingOfHook(wait, parent.object)];
  const isStuck = waitingFor?.hasFailed || waitedMs >= Math.min(deadlockMs, deadlineOf(kind.state.definition));
  return next && isStuck ? [{ reason: "HookAwaitsChildren", event: next.event, child: next.target.ref }] : [];
}

export function findingOfHook(wait: HookWait, instance: KubernetesObject): Finding {
  const { event, hasFailed, live, refusal, recheckMs } = wait;
  const facts = { event, message: wait.message.replace(/\.$/, ""), child: live && refOf(live), recheckMs };
  if (!hasFailed) return { reason: "HookRunning", ...facts };
  if (refusal !== undefined) return { reason: "HookRefused", ...facts, fault: faultOf(refusal.error) };
  const retry =
    live && runsToEnd(refOf(live)) ? `kubectl delete ${argumentsFor(live)}` : requestCommand("retry", instance);
  return { reason: "HookFailed", ...facts, retry };
}

export function requestCommand(request: "retry" | "skip" | "install", instance: KubernetesObject): string {
  return `kubectl annotate ${argumentsFor(instance)} ${requestAnnotation}=${request}`;
}

function argumentsFor({ apiVersion, kind, metadata: { name, namespace } }: KubernetesObject): string {
  const group = groupOf(apiVersion);
  const type = kind.toLowerCase() + (group.includes(".") ? `.${group}` : "");
  return `${type} ${name}${namespace === undefined ? "" : ` -n ${namespace}`}`;
}
