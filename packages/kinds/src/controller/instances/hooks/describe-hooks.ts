/** What an instance says about its hooks. */

import { runsToEnd } from "@slipway/deploy/engine";
import { formatReference, groupOf, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { reconciling, stalled } from "../../../definition/outcome.ts";
import { faultOf } from "../apply/refusal.ts";
import type { Report } from "../status/instance-status.ts";
import type { DueHook } from "./due-hooks.ts";
import type { HookWait } from "./hook-runner.ts";
import { requestAnnotation } from "./instance-hooks.ts";

/** @param isLate whether the instance is past its deadline */
export function reportHook(wait: HookWait, instance: KubernetesObject, isLate: boolean): Report {
  const message = describeHook(wait, instance);
  const outcome = wait.hasFailed
    ? stalled("ApplyFailed", message)
    : (isLate ? stalled : reconciling)("Waiting", message);
  return { outcome, fault: faultOf(wait.refusal?.error), polls: true, recheckMs: wait.recheckMs };
}

export function describeHook(wait: HookWait, instance: KubernetesObject): string {
  const { event, hasFailed, live, refusal } = wait;
  const fact = wait.message.replace(/\.$/, "");
  if (!hasFailed) return `waiting for the ${event} hook ${fact}`;
  if (refusal !== undefined) return `the ${event} hook cannot start: ${fact}`;
  const retry =
    live && runsToEnd(refOf(live)) ? `kubectl delete ${argumentsFor(live)}` : requestCommand("retry", instance);
  return `the ${event} hook has failed: ${fact}. To run it again: ${retry}`;
}

export function requestCommand(request: "retry" | "skip", instance: KubernetesObject): string {
  return `kubectl annotate ${argumentsFor(instance)} ${requestAnnotation}=${request}`;
}

function argumentsFor({ apiVersion, kind, metadata: { name, namespace } }: KubernetesObject): string {
  const group = groupOf(apiVersion);
  const type = kind.toLowerCase() + (group.includes(".") ? `.${group}` : "");
  return `${type} ${name}${namespace === undefined ? "" : ` -n ${namespace}`}`;
}

/** A sentence for an instance whose children may be waiting for a hook that waits for them. */
export function describeDeadlock({ event, target }: DueHook): string {
  return (
    `. The ${event} hook ${formatReference(target.ref)} starts once all children are ready. Only if they need it first, ` +
    `the kind's author can annotate it with slipway/hook-wait: "false", or give its chart waitBeforeHooks: false`
  );
}
