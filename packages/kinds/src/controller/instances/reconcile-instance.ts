/** The steps of one pass over an instance. */
import { faultOf, isRetriedSilently, type Reader } from "@slipway/deploy/reconcile";
import type { KubernetesObject } from "@slipway/objects";
import { SecretValues } from "@slipway/objects/secrets";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { formatKey } from "../../definition/names.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../definition/outcome.ts";
import type { Revision } from "../../definition/revision.ts";
import { isPaused, pausedAnnotation } from "../../rollout-model/instance.ts";
import type { WasFree } from "./cache/free-names.ts";
import type { RenderInputs } from "./cache/pass-cache.ts";
import { applyRendered } from "./children/apply-children.ts";
import { finalizeInstance } from "./deletion/delete-instance.ts";
import type { InstanceMemory } from "./instance-memory.ts";
import { isComplete } from "./prune/pass-cause.ts";
import { type Rendered, type RenderRequest, renderInstance } from "./render/render-instance.ts";
import { reclaimChildren } from "./restore/restore-instance.ts";
import type { RunningKind } from "./running-kind.ts";
import { inheritSecret, isSecretOf } from "./secrets/generated-secret.ts";
import type { Report } from "./status/instance-status.ts";

export interface InstancePass {
  readonly instance: KubernetesObject;
  /** The revision that the instance should run, if that is stored. */
  readonly revision: Revision | undefined;
  readonly kind: RunningKind;
  readonly memory: InstanceMemory;
  readonly inputs: RenderInputs;
  /** The instance's children and its generated Secret, by uid. The pass adds what it writes. */
  readonly objects: Map<string | undefined, KubernetesObject>;
  /** How long the instance has waited for its children with this spec and this revision, in milliseconds. */
  readonly waitedMs: number;
  readonly wasFree: WasFree | undefined;
  readonly reader: () => Reader;
  /** How many requests the pass may have under way at once. */
  readonly concurrency: () => number;
}

/** Returns `undefined` if there is nothing to report, for example because the instance is gone. */
export async function reconcileInstance(pass: InstancePass): Promise<Report | undefined> {
  const report = await takeSteps(pass);
  if (report?.record === undefined) pass.memory.appliedLookupChanges = undefined;
  return report;
}

async function takeSteps(pass: InstancePass): Promise<Report | undefined> {
  const { instance, revision, kind } = pass;
  if (instance.metadata.deletionTimestamp !== undefined) return finalize(pass);
  if (isPaused(instance)) return paused;
  if (kind.failure !== undefined) return reportWatchFailure(kind);
  if (revision === undefined) return withoutRevision;
  return backOff(pass) ?? renderAndApply(pass, revision);
}

/** An incomplete cache would make the children look gone. Without the right to see them, Kubernetes collects them. */
async function finalize({ instance, objects, kind }: InstancePass): Promise<Report | undefined> {
  if (!kind.children.hasAllVisible) return undefined;
  try {
    return await finalizeInstance(instance, [...objects.values()], kind);
  } catch (error) {
    const secrets = new SecretValues();
    secrets.addObjects(objects.values());
    return masked({ outcome: reconciling("Deleting", reportError(error, kind).outcome.message), polls: true }, secrets);
  }
}

const paused: Report = {
  outcome: { state: "paused", reason: "Paused", message: `Remove the annotation ${pausedAnnotation} to resume.` },
  polls: false,
};

const withoutRevision: Report = {
  outcome: reconciling(
    "Waiting",
    `its revision is not stored, so its children stay as they are. Restore the kind's ControllerRevisions in ${kindsNamespace}.`,
  ),
  polls: false,
};

/** A lost connection passes, and says nothing about the instance. All instances are queued when the watch works again. */
function reportWatchFailure(kind: RunningKind): Report | undefined {
  return kind.isForbidden ? { outcome: stalled("NotAllowed", `the kind ${kind.failure}`), polls: false } : undefined;
}

/** The report while another controller fights over a field of a child. */
function backOff({ memory, kind }: InstancePass): Report | undefined {
  const outcome = memory.contest.verdict(kind.options.host.now().getTime());
  return outcome && { outcome, polls: true };
}

/** @param reclaims whether to look for objects that a restore has brought back. If there are any, it begins again. */
async function renderAndApply(pass: InstancePass, revision: Revision, reclaims = true): Promise<Report> {
  const { instance, memory, inputs, kind } = pass;
  const parent = { ...memory.marks, object: instance };
  const cached = [...pass.objects.values()];
  const objects = { all: cached, generated: cached.filter((object) => isSecretOf(parent, object)) };
  const kept = memory.renderCache.get(inputs, objects);
  const secrets = kept?.secrets ?? new SecretValues();
  const mayHaveMissedChanges = memory.appliedLookupChanges !== memory.lookupChanges;
  const request: RenderRequest = { parent, revision, cached, secrets, mayHaveMissedChanges, previous: memory.listing };
  const beginAgain = (written: readonly KubernetesObject[]): Promise<Report> => {
    for (const object of written) pass.objects.set(object.metadata.uid, object);
    return renderAndApply(pass, revision, reclaims && written.some((object) => isSecretOf(parent, object)));
  };
  try {
    const inherited = objects.generated.length === 0 ? await inheritSecret(parent, kind) : undefined;
    if (inherited !== undefined) return await beginAgain([inherited]);
    const rendered = kept?.rendered ?? (await render(request, kind));
    if ("state" in rendered) return masked({ outcome: rendered, polls: true }, secrets);
    const reclaimed = reclaims ? await reclaimChildren(parent, rendered.children, kind) : [];
    if (reclaimed.length > 0) return await beginAgain(reclaimed);
    if (Object.keys(rendered.generated).length > 0) memory.renderCache.clear();
    else memory.renderCache.save(inputs, objects, rendered.observes, { rendered, secrets });
    return masked(await apply(pass, request, rendered), secrets);
  } catch (error) {
    return masked(reportError(error, kind), secrets);
  }
}

/** A race is retried at once. Anything else may be meant to stay, so the tenant gets to see it. */
function reportError(error: unknown, { options }: RunningKind): Report {
  if (isRetriedSilently(error) || options.signal.aborted) throw error;
  const message = error instanceof Error ? error.message : String(error);
  return { outcome: stalled("ApplyFailed", message), fault: faultOf(error), polls: true };
}

function render(request: RenderRequest, kind: RunningKind): Promise<Rendered | ReconcileOutcome> {
  kind.lookups.forget(formatKey(request.parent.object.metadata));
  return renderInstance(request, kind);
}

async function apply(pass: InstancePass, request: RenderRequest, rendered: Rendered): Promise<Report> {
  const { kind, memory, objects, waitedMs, wasFree } = pass;
  const deleted = [...memory.deletedJobs];
  const onWritten = (object: KubernetesObject): void => {
    kind.children.wrote(object);
    // `need` and `readyWhen` have not seen what was written, so that must count as a change.
    if (rendered.needs === undefined && rendered.ruleOf === undefined) objects.set(object.metadata.uid, object);
  };
  const context = { reader: pass.reader(), concurrency: pass.concurrency(), deleted, waitedMs, wasFree, onWritten };
  const report = await applyRendered(request, rendered, kind, context);
  if (report.record !== undefined) memory.deletedJobs.splice(0, deleted.length);
  memory.appliedLookupChanges = isComplete(rendered) ? pass.inputs.lookupChanges : undefined;
  if (report.record !== undefined && isComplete(rendered)) memory.listing = rendered.listing;
  memory.contest.note(report.drift ?? [], kind.options.host.now().getTime());
  return { ...report, ...backOff(pass) };
}

function masked(report: Report, secrets: SecretValues): Report {
  if (report.outcome.state === "ready") return report; // it names only children, which the status lists anyway
  return { ...report, outcome: { ...report.outcome, message: secrets.mask(report.outcome.message) } };
}
