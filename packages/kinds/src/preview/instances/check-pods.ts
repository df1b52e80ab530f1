/** Dry-runs the pods of changed workloads. Kubernetes accepts a workload whose pods it refuses, and may stop the old pods first. */
import type { Change } from "@slipway/deploy";
import { explain } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject } from "@slipway/objects";
import { hasStatusCode, keptPodsOf, rollsOut } from "@slipway/objects/facts";
import { transientFaultOf } from "../../instances/cluster/faults.ts";
import type { PassContext } from "../../instances/context.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import { changesPodTemplate, isNewPodRefusal, preparePodDryRun } from "../../instances/plan/dry-run-pod.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";

/** The result of a pod's dry run. Neither field is present if the pod is admitted. */
interface Answer {
  readonly refusal?: string | undefined;
  /** Why there is no verdict. */
  readonly unchecked?: string | undefined;
}

/**
 * Dry-runs a pod for each template that a plan changes.
 * @param due the hooks that would run
 * @throws if the server or a webhook is down
 */
export async function checkPods(
  plan: PassPlan,
  due: readonly HookPreview[],
  context: PassContext,
): Promise<{ readonly refusals: readonly string[]; readonly warnings: readonly string[] }> {
  const [refusals, warnings]: [string[], string[]] = [[], []];
  const hooks = plan.hooks.flatMap((target): Change[] =>
    due.some(({ ref }) => ref === target.ref) ? [{ action: "create", target }] : [],
  );
  for (const change of [...plan.changes, ...hooks].filter(changesPodTemplate)) {
    const { ref, body } = change.target;
    const name = formatReference(ref);
    const { refusal, unchecked } = await checkTemplate(change, plan, context);
    if (refusal) refusals.push(`${name}: its pods would be refused: ${refusal}`);
    if (unchecked) warnings.push(`${name}: its pods were not checked, because ${unchecked}`);
    const kept = change.action === "change" && rollsOut(ref) ? keptPodsOf(body) : undefined;
    if (kept)
      warnings.push(`${name}: ${kept.areAll ? "" : `${kept.most} of `}its pods keep the old template ${kept.why}`);
  }
  return { refusals, warnings };
}

async function checkTemplate({ target }: Change, plan: PassPlan, context: PassContext): Promise<Answer> {
  const { pod, live, mayLift } = preparePodDryRun(target, plan);
  const { refusal, unchecked } = await dryRun(pod, context);
  if (refusal === undefined) return { unchecked };
  if (!isNewPodRefusal(refusal, live && (await dryRun(live, context)).refusal)) return {};
  return mayLift(refusal) ? { unchecked: `the revision may itself lift this refusal: ${refusal}` } : { refusal };
}

async function dryRun(pod: KubernetesObject, { client, parent, signal }: PassContext): Promise<Answer> {
  try {
    await client.create(pod, { dryRun: true, fieldManager: parent.fieldManager, signal });
    return {};
  } catch (error) {
    const [fault, message] = [transientFaultOf(error), explain(error).replace(/^pods "[^"]*" is forbidden: /, "")];
    // A quota and a taken name are the last things that the server checks.
    if (fault === "quota" || (fault === "outage" && hasStatusCode(error, 409))) return {};
    if (fault === "authorization") return { unchecked: "a dry run needs the right to create pods" };
    // Quotas come after all other admission, and a new one has no status for a moment.
    if (message.includes("status unknown for quota")) return {};
    if (fault === "outage" || signal.aborted) throw error;
    return /does not support dry run|is being terminated/.test(message) ? { unchecked: message } : { refusal: message };
  }
}
