/** Decides whether an instance refuses a take-over. One whose tenant has acted does not, because its children are due to change anyway. */
import { shortName } from "@slipway/deploy/engine";
import { conditionOf, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import { formatKey } from "../definition/names.ts";
import type { ReconcileOutcome } from "../definition/outcome.ts";
import { previewHooks } from "../instances/hooks/plan-hooks.ts";
import type { AdoptionPlan } from "../instances/ownership/adopt-children.ts";
import { isProvisionalRender } from "../instances/render/extent.ts";
import { findingOfRefusal } from "../instances/status/refusals.ts";
import type { AdoptedChild } from "../preview/describe-adoption.ts";
import { type ChildChange, maskNames } from "../preview/instances/describe-plan.ts";
import type { InstancePreview, PreviewFailure } from "../preview/instances/preview.ts";
import { isInstancePaused, pausedAnnotation } from "../release/stored/instance.ts";
import { keyOfSecretEntry } from "../render/secret-keys.ts";
import { findHarm } from "./find-harm.ts";
import { isSuspended } from "./kro.ts";

/** What the tenant has done since the old controller last acted. An `ordered` instance has no child yet. */
export type InstanceState = "unchanged" | "edited" | "ordered" | "deleted";

interface Compared {
  readonly instance: KubernetesObject;
  readonly state: InstanceState;
  readonly isEditCertain: boolean;
  /** The plan, or why the render has failed. */
  readonly result: AdoptionPlan | ReconcileOutcome;
  readonly changes: readonly AdoptedChild[];
  /** The children that the kind does not render, and that are not marked for an adoption. */
  readonly left: readonly ObjectRef[];
}

/** A failure that `isNew` refuses the take-over. */
export function judgeInstance(compared: Compared, secrets: SecretValues): InstancePreview {
  const { instance, state, result, changes } = compared;
  const name = formatKey(instance.metadata);
  if (state === "deleted") return { instance: name, changes: [] };
  const shown = { instance: name, changes: changes.flatMap(toChildChange), maskedNames: maskNames(changes, secrets) };
  const failing = ({ reason, message }: PreviewFailure): InstancePreview => {
    // Such an instance is not new: the old controller has not marked its children.
    const isUnmarked = state === "ordered" && (reason === "NotOwned" || wasReady(instance));
    return {
      ...shown,
      failure: { reason, message: secrets.mask(message), isNew: state === "unchanged" || isUnmarked },
    };
  };
  if (!("pass" in result)) return failing(result);
  const failure =
    findingOfRefusal(result.pass, result.context) ??
    (state === "unchanged" ? findDifference(result, compared) : undefined);
  if (failure !== undefined) return failing(failure);
  const hooks = state === "unchanged" ? [] : previewHooks(result.pass, result.context);
  const warnings = warningsOf(result, compared);
  return { ...shown, ...(hooks.length > 0 && { hooks }), ...(warnings.length > 0 && { warnings }) };
}

/** Whether the old controller has said that the instance is not ready. It may have said nothing. */
export function wasUnready(instance: KubernetesObject): boolean {
  return conditionOf(instance, "Ready") !== undefined && !wasReady(instance);
}

function wasReady(instance: KubernetesObject): boolean {
  return conditionOf(instance, "Ready")?.status === "True";
}

function findDifference(
  { context: { rendered } }: AdoptionPlan,
  { instance, changes, left }: Compared,
): PreviewFailure | undefined {
  if (isProvisionalRender(rendered) && left.length > 0) {
    const cause = rendered.needs ?? rendered.missingKind ?? "the render is not complete";
    return {
      reason: "Waiting",
      message: `${cause}, so not all children can be compared. Mend that first, or render them without waiting.`,
    };
  }
  // A time to live may have removed the Job, unless the old controller has not got that far.
  const job = wasUnready(instance) ? undefined : changes.find(({ action, ref }) => action === "create" && isJob(ref));
  const message =
    findHarm(changes, left) ??
    (job &&
      `${shortName(job.ref)} would run, and may have run before. Make it an install hook, or add it in the next revision.`);
  return message === undefined ? undefined : { reason: "NotAllowed", message };
}

function warningsOf(
  { newKeys }: AdoptionPlan,
  { instance, state, isEditCertain, changes, left }: Compared,
): readonly string[] {
  if (state === "ordered")
    return wasReady(instance) && changes.length > 0
      ? ["it is ready, and no child was found. If it has some under other names, it would get them twice"]
      : [];
  const warnings = newKeys.map((key) => `secret(${JSON.stringify(keyOfSecretEntry(key))}) gets a new value`);
  if (state === "edited" && !isEditCertain && findHarm(changes, left) !== undefined)
    warnings.push(
      "the old controller does not say whether it has applied the spec. Check that these changes are the tenant's, and not the kind's",
    );
  if (isSuspended(instance) && !isInstancePaused(instance))
    warnings.push(`it is suspended, and will be woken. To prevent that, annotate it with ${pausedAnnotation}=true`);
  return warnings;
}

function toChildChange({ action, ref, differences, restarts }: AdoptedChild): readonly ChildChange[] {
  if (action === "create" || action === "recreate" || action === "delete")
    return [{ action, ref, differences, restarts }];
  return differences.length === 0 ? [] : [{ action: "change", ref, differences, restarts }];
}
