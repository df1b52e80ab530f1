/** The steps of one pass over an instance. */

import type { KubernetesObject } from "@slipway/objects";
import { SecretValues } from "@slipway/objects/secrets";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { formatKey } from "../../definition/names.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../definition/outcome.ts";
import type { Revision } from "../../definition/revision.ts";
import { bytesRead, isCurrent } from "../../render/read-record.ts";
import { isPaused, pausedAnnotation } from "../../rollout-model/instance.ts";
import { applyRendered } from "./apply/apply-children.ts";
import { faultOf, isRetriedSilently } from "./apply/refusal.ts";
import { finalizeInstance } from "./deletion/delete-instance.ts";
import type { InstancePass } from "./instance-pass.ts";
import { holdChildren } from "./ownership/hold-children.ts";
import { ownRestoredChildren, reclaimChildren } from "./ownership/restore-instance.ts";
import { sweepEarlier } from "./ownership/sweep.ts";
import { matchingStatus } from "./prune/applied-reads.ts";
import { isComplete } from "./prune/pass-cause.ts";
import { knownStateOf, type Rendered, type RenderRequest, renderInstance } from "./render/render-instance.ts";
import type { RunningKind } from "./running-kind.ts";
import { inheritSecret, isSecretOf } from "./secrets/generated-secret.ts";
import type { Report } from "./status/instance-status.ts";
import { rankFindings } from "./status/rank-findings.ts";

/** Returns `undefined` if there is nothing to report, for example because the instance is gone. */
export async function reconcileInstance(pass: InstancePass): Promise<Report | undefined> {
  const { instance, memory, kind } = pass;
  if (await sweepEarlier(pass)) return undefined;
  if (instance.metadata.deletionTimestamp !== undefined) return finalize(pass);
  const report = await advance(pass);
  const retries = await ownRestoredChildren({ ...memory.marks, object: instance }, kind);
  const unheld = await holdChildren(pass);
  return report && (retries || unheld.length > 0) ? { ...report, polls: true } : report;
}

async function advance(pass: InstancePass): Promise<Report | undefined> {
  const { instance, revision, kind } = pass;
  if (isPaused(instance)) return paused;
  if (kind.failure !== undefined) return reportWatchFailure(kind);
  if (revision === undefined) return withoutRevision;
  return backOff(pass) ?? renderAndApply(pass, revision);
}

/**
 * Deletes an instance's children in order. Waits until the cache has synced, because an unsynced cache would report them as
 * deleted. Kubernetes collects the children that the kind has no right to see.
 */
async function finalize(pass: InstancePass): Promise<Report | undefined> {
  const { objects, kind } = pass;
  if (!kind.children.hasAllVisible) return undefined;
  const secrets = new SecretValues();
  secrets.addObjects(objects.values());
  try {
    const findings = await finalizeInstance(pass, secrets);
    return findings && masked(rankFindings(findings), secrets);
  } catch (error) {
    return masked(
      { outcome: reconciling("Deleting", reportError(error, kind).outcome.message), polls: true, recheckMs: 10_000 },
      secrets,
    );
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

/** Reports a missing right to watch. A lost connection is not reported, because all instances are queued when it is back. */
function reportWatchFailure(kind: RunningKind): Report | undefined {
  return kind.isForbidden ? { outcome: stalled("NotAllowed", `the kind ${kind.failure}`), polls: false } : undefined;
}

/** The report while another controller fights over a field of a child. */
function backOff({ memory, kind }: InstancePass): Report | undefined {
  const outcome = memory.contest.verdict(kind.options.host.now().getTime());
  return outcome && { outcome, polls: true };
}

/** A cached render holds the Secrets that it has read, so one that has read more than this is not cached. */
const maxCachedBytes = 32 * 2 ** 10;

/** @param reclaims whether to look for objects that a restore has brought back. If there are any, it begins again. */
async function renderAndApply(pass: InstancePass, revision: Revision, reclaims = true): Promise<Report> {
  const { instance, memory, inputs, kind } = pass;
  const parent = { ...memory.marks, object: instance };
  const cached = [...pass.objects.values()];
  const generated = cached.filter((object) => isSecretOf(parent, object));
  const kept = memory.renderCache.get(inputs, generated, () => knownStateOf({ parent, cached }));
  const secrets = kept?.secrets ?? new SecretValues();
  const request: RenderRequest = {
    parent,
    revision,
    cached,
    secrets,
    applied: matchingStatus(memory.applied, instance),
    onRead: (ref, selector) => kind.lookups.add(formatKey(instance.metadata), ref, selector),
  };
  const beginAgain = (written: readonly KubernetesObject[]): Promise<Report> => {
    for (const object of written) pass.objects.set(object.metadata.uid, object);
    return renderAndApply(pass, revision, reclaims && written.some((object) => isSecretOf(parent, object)));
  };
  try {
    const inherited = generated.length === 0 ? await inheritSecret(parent, kind) : undefined;
    if (inherited !== undefined) return await beginAgain([inherited]);
    const rendered = kept?.rendered ?? (await render(request, pass));
    if ("state" in rendered) return masked({ outcome: rendered, polls: true }, secrets);
    const reclaimed = reclaims ? await reclaimChildren(parent, rendered.children, kind) : [];
    if (reclaimed.length > 0) return await beginAgain(reclaimed);
    if (Object.keys(rendered.generated).length === 0 && bytesRead(rendered.reads) <= maxCachedBytes) {
      memory.renderCache.save(inputs, generated, rendered.reads, { rendered, secrets });
    }
    return masked(await apply(pass, request, rendered), secrets);
  } catch (error) {
    return masked(reportError(error, kind), secrets);
  }
}

/** Turns an error into the instance's status. Write conflicts are rethrown, so that the queue retries them. */
function reportError(error: unknown, { options }: RunningKind): Report {
  if (isRetriedSilently(error) || options.signal.aborted) throw error;
  const message = error instanceof Error ? error.message : String(error);
  return { outcome: stalled("ApplyFailed", message), fault: faultOf(error), polls: true };
}

/** Renders anew, and watches what this render fetches in place of what the previous one has. */
function render(
  request: RenderRequest,
  { instance, memory, kind }: InstancePass,
): Promise<Rendered | ReconcileOutcome> {
  memory.renderCache.clear();
  kind.lookups.forget(formatKey(instance.metadata));
  return renderInstance(request, kind);
}

async function apply(pass: InstancePass, request: RenderRequest, rendered: Rendered): Promise<Report> {
  const { kind, memory, objects, waitedMs, wasFree } = pass;
  const deleted = [...memory.deletedJobs];
  const { reads, changed, unlisted } = rendered;
  const written = new Map(objects);
  const onWritten = (object: KubernetesObject): void => {
    kind.children.wrote(object);
    written.set(object.metadata.uid, object);
  };
  // A partial render leaves children of two renders, which no record describes.
  memory.applied = isComplete(rendered) ? request.applied && { ...request.applied, changed } : undefined;
  const context = { reader: pass.reader(), concurrency: pass.concurrency(), deleted, waitedMs, wasFree, onWritten };
  const report = await applyRendered(request, rendered, kind, context);
  if (report.record !== undefined) memory.deletedJobs.splice(0, deleted.length);
  // The pass's own writes need another pass only if they change something that the render has read.
  if (isCurrent(reads, knownStateOf({ ...request, cached: [...written.values()] }))) {
    for (const [uid, object] of written) objects.set(uid, object);
  }
  memory.contest.note(report.drift ?? [], kind.options.host.now().getTime());
  const applied = isComplete(rendered)
    ? report.record && { reconciled: report.record.reconciled, reads, unlisted }
    : undefined;
  return { ...report, applied, ...backOff(pass) };
}

function masked(report: Report, secrets: SecretValues): Report {
  if (report.outcome.state === "ready") return report; // it names only children, which the status lists anyway
  return { ...report, outcome: { ...report.outcome, message: secrets.mask(report.outcome.message) } };
}
