import { noteStalePods, sumRequests } from "@slipway/deploy/engine";
import { noteEffects } from "@slipway/deploy/internal";
import { conditionOf, type KubernetesObject } from "@slipway/objects";
import { formatKey } from "../../definition/names.ts";
import type { Revision } from "../../definition/revision.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import { changeAskerOf } from "../../instances/cause/pass-cause.ts";
import { transientFaultOf } from "../../instances/cluster/faults.ts";
import { type PassContext, renderOutsidePass } from "../../instances/context.ts";
import { findInvalidHooks, type HookPreview, previewHooks } from "../../instances/hooks/plan-hooks.ts";
import { type PassPlan, planPass } from "../../instances/plan/plan-pass.ts";
import { type RenderRequest, renderRequestFor } from "../../instances/render/render-request.ts";
import { findingOfRefusal } from "../../instances/status/refusals.ts";
import { isMarkedForAdoption } from "../../record/adoption-marks.ts";
import { describeUniqueValue, uniqueValuesOf } from "../../record/unique-values.ts";
import { rolloutInstanceOf } from "../../release/stored/instance.ts";
import { AncestorChanges } from "./changes-above.ts";
import { findMissingClasses } from "./check-classes.ts";
import { checkPods } from "./check-pods.ts";
import {
  describeActionChanges,
  describeChildChanges,
  describeJudgedConsequences,
  describeUnrunHooks,
  maskNames,
  type PlannedConsequence,
} from "./describe-plan.ts";
import { findInstanceEffects } from "./find-effects.ts";
import { findResourceRequests } from "./find-resource-requests.ts";
import { findHiddenRenames } from "./hidden-renames.ts";
import { findNewHookNames } from "./new-hook-names.ts";
import type { InstancePreview, InstancePreviewOptions, PreviewAttempt, PreviewFailure } from "./preview.ts";
import { previewNested } from "./preview-nested.ts";

/** Renders an instance with other code or another spec, and dry-runs the result. It writes nothing, and any error is the instance's failure. */
export async function previewInstance(
  instance: KubernetesObject,
  revision: Revision,
  kind: RunningKind,
  previewOptions: InstancePreviewOptions,
): Promise<PreviewAttempt> {
  const { above, stored, onRead } = previewOptions;
  const request: RenderRequest = {
    ...renderRequestFor(instance, revision, kind),
    onRead,
    ...(above && { secrets: above.secrets, onRead: (ref, selector) => above.noteRead(ref, selector !== undefined) }),
    // What the running controller has read is not known here. An edit costs the most if it is the only change.
    ...(stored && { applied: { reconciled: undefined, reads: [], unlisted: undefined } }),
  };
  const result = await preview(request, kind, previewOptions).catch((error: unknown): PreviewFailure => {
    kind.options.signal.throwIfAborted();
    const message = error instanceof Error ? error.message : String(error);
    return { reason: "ApplyFailed", message, fault: transientFaultOf(error) };
  });
  if ("changes" in result) return result;
  const { reason, message, fault, consequences = [] } = result;
  const present = conditionOf(instance, "Stalled");
  const isNew = result.isNew ?? (present?.status !== "True" || present.reason !== reason);
  const failure = { reason, message: request.secrets.mask(message), isNew };
  return { instance: formatKey(instance.metadata), failure, changes: [], fault, ...withData(consequences) };
}

async function preview(
  request: RenderRequest,
  kind: RunningKind,
  { reader, addRunningSecrets = async () => true, findNested, stored, above, onPlan }: InstancePreviewOptions,
): Promise<PreviewAttempt | PreviewFailure> {
  const { parent, secrets } = request;
  const instance = formatKey(parent.object.metadata);
  const rendering = await renderOutsidePass(request, kind, { reader });
  if ("state" in rendering)
    return rendering.state === "stalled"
      ? rendering
      : { instance, changes: [], waits: secrets.mask(rendering.message) };
  const asker = above?.askerBelow(rendering.cause) ?? changeAskerOf(rendering.cause);
  const context = { ...rendering, onRead: undefined, preview: { asker } };
  const mayAdopt = (live: KubernetesObject): boolean =>
    isMarkedForAdoption(live, parent) || above?.handsDown(live) === true;
  const plan = await planPass({ ...context, checksCreations: true, mayAdopt });
  onPlan?.(plan, context);
  const running = {
    ...request,
    onRead: undefined,
    applied: undefined,
    parent: { ...parent, object: stored ?? parent.object },
  };
  const isSame = plan.changes.every(({ action }) => action === "unchanged");
  const knowsSecrets = above?.knowsSecrets !== false && (isSame || (await addRunningSecrets(running)));
  const own = plan.refusal ? [] : describeChildChanges(plan, context, knowsSecrets);
  const consequences = describeJudgedConsequences(plan.costs, own, secrets);
  const hooks = plan.refusal || plan.problems.length > 0 ? [] : previewHooks(plan, context);
  const checked = await check(plan, hooks, context);
  if ("reason" in checked) {
    above?.noteProblems(plan);
    return { ...checked, consequences };
  }

  const below = new AncestorChanges(plan, { asker, secrets, knowsSecrets }, above);
  const nested = await previewNested(plan, context, { findNested, above: below, preview: previewInstance });
  if (nested.failure) return { ...nested.failure, consequences: [...consequences, ...nested.consequences] };
  // The rows of a plan show each image themselves.
  const isRisk = ({ topic, reason }: PlannedConsequence): boolean =>
    (topic === "Data" || topic === "Interruptions") && reason !== "ImageChanged";
  const doubts = [...(await findMissingClasses(plan, context, above)), ...(await findHiddenRenames(plan, context))];
  const risks = [...describeJudgedConsequences(plan.costs, [], secrets), ...doubts]
    .filter(isRisk)
    .map(({ text }) => text);
  const warnings = [
    ...[...checked.warnings, ...risks, ...notesOf(plan)].map((each) => secrets.mask(each)),
    ...nested.warnings,
  ];
  const [actions, allHooks] = [describeActionChanges(context), [...hooks, ...nested.hooks]];
  const isRevision = above !== undefined || stored === undefined;
  const unrun = isRevision ? [...describeUnrunHooks(plan, hooks, context), ...nested.unrun] : [];
  const { isReady } = rolloutInstanceOf(parent.object);
  const changes = [...own, ...nested.changes];
  const requests = sumRequests([...(await findResourceRequests(plan, context)), ...nested.requests]);
  const maskedNames = maskNames([...changes.filter(({ action }) => action !== "generate"), ...allHooks], secrets);
  const waits = context.rendered.needs ?? context.rendered.missingKind;
  return {
    instance,
    changes,
    ...(requests.length > 0 && { requests }),
    ...(maskedNames.length > 0 && { maskedNames }),
    ...(unrun.length > 0 && { unrun }),
    ...(isRevision && { effects: findInstanceEffects(plan, hooks, nested.onEach, context) }),
    ...(actions.length > 0 && { actions }),
    values: plan.requests.map(({ value, availability, predatesMark, live }) => ({
      value,
      description: secrets.mask(describeUniqueValue(value)),
      isNew: isReady && availability === "free" && !predatesMark && !(live && uniqueValuesOf(live).includes(value)),
      isDuplicate: availability === "duplicate",
    })),
    ...withData([...consequences, ...doubts, ...nested.consequences]),
    ...(allHooks.length > 0 && { hooks: allHooks, newHooks: await findNewHookNames(hooks, plan, context) }),
    ...(warnings.length > 0 && { warnings }),
    ...(waits !== undefined && { waits: secrets.mask(waits) }),
  };
}

/** Returns why the plan would stall the instance, or else the warnings about its pods. */
async function check(
  plan: PassPlan,
  hooks: readonly HookPreview[],
  context: PassContext,
): Promise<PreviewFailure | { readonly warnings: readonly string[] }> {
  const refusal = findingOfRefusal(plan, context) ?? (await findInvalidHooks(plan.hooks, context));
  if (refusal !== undefined) {
    // A tenant who asks for a taken value must not be able to reject a revision.
    const awaitsValue = plan.problems.length > 0 && plan.problems.every(({ is }) => is === "value taken");
    const isOld = plan.refusal === undefined && awaitsValue && !rolloutInstanceOf(context.parent.object).isReady;
    return isOld ? { ...refusal, isNew: false } : refusal;
  }
  const { refusals, warnings } = await checkPods(plan, hooks, context);
  return refusals.length === 0
    ? { warnings }
    : { reason: "ApplyFailed", message: refusals.slice(0, 5).join("; "), isNew: true };
}

function notesOf({ changes, order }: PassPlan): readonly string[] {
  const byKey = new Map(changes.map((change) => [change.target.key, change]));
  const stale = noteStalePods(
    changes.map(({ target }) => target),
    byKey,
  );
  return [
    ...order.notes.map(({ object, text }) => `${object}: ${text}. A dependency that forms a cycle is ignored`),
    ...[...stale, ...noteEffects(changes)].map(({ object, text }) => `${object}: ${text}`),
  ];
}

function withData(consequences: readonly PlannedConsequence[]): Pick<InstancePreview, "consequences" | "data"> {
  const data = consequences.flatMap(({ topic, text }) => (topic === "Data" ? text : []));
  return { ...(consequences.length > 0 && { consequences }), ...(data.length > 0 && { data }) };
}
