/**
 * Decides when a Job that is a child runs again. Helm would give a Job that is named by `.Release.Revision` a new name at each
 * upgrade. Here it keeps its name and is replaced.
 */

import type { Target } from "@slipway/deploy";
import { type ChildRecord, ignoreMark, jobSpecOf, type RecordEntry } from "@slipway/deploy/engine";
import { type KubernetesObject, withValueAt } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import { digestOfAll } from "../cause/digests.ts";
import { digestOfSettings, isByRevision } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";

/**
 * Whether a chart's Job runs at every upgrade. One that an earlier version has recorded without `upgrade` does so from
 * the next revision on.
 */
export function runsAtEveryUpgrade({ key, ref, body }: Target, { rendered, recorded, cause }: PassContext): boolean {
  if (!isJob(ref) || !rendered.charts?.upgradeJobs.includes(ref.name) || ignoreMark(body) !== undefined) return false;
  return isByRevision(cause) || !recorded.has(key) || recorded.get(key)?.upgrade !== undefined;
}

/**
 * Whether a chart's Job has to run again: after a revision or an edit, other than scaling, that changes a chart's
 * values or what is rendered.
 */
export function isJobDueAgain(target: Target, live: KubernetesObject | undefined, context: PassContext): boolean {
  const [record, { isWholeRender, isFirst }] = [context.recorded.get(target.key), context.cause];
  if (record === undefined || !runsAtEveryUpgrade(target, context) || !isWholeRender || isFirst) return false;
  // A Job with another uid is the successor, from a pass that ended before it could record that.
  if (live !== undefined && live.metadata.uid !== record.uid) return false;
  return upgradeOf(context).every((digest) => !record.upgrade?.includes(digest));
}

/** Lets a Job that its time to live has removed count as done although its labels have changed. */
export function withPresentLabels(
  entry: RecordEntry | undefined,
  target: Target,
  { recorded }: PassContext,
): RecordEntry | undefined {
  const isSame = entry?.jobSpec !== undefined && recorded.get(target.key)?.jobWork === workOf(target);
  return isSame ? { ...entry, jobSpec: jobSpecOf(target) } : entry;
}

/**
 * What to add to a Job's record. The hashes are of the Job as it is rendered, without the labels that it has kept.
 * @param applied absent while the Job's change is pending
 */
export function recordJobRuns(
  target: Target,
  applied: RecordEntry | undefined,
  context: PassContext,
): Partial<ChildRecord> {
  if (!isJob(target.ref)) return {};
  const earlier = context.recorded.get(target.key)?.upgrade;
  const isTracked = runsAtEveryUpgrade(target, context) && context.cause.isWholeRender;
  return {
    upgrade: !isTracked ? earlier : applied ? upgradeOf(context).join(" ") : (earlier ?? "none"),
    ...(applied?.jobSpec && { jobSpec: jobSpecOf(target), jobWork: workOf(target) }),
    ...(applied?.completedSpec && { completedSpec: jobSpecOf(target) }),
  };
}

function upgradeOf({ parent, revision, rendered: { children, charts }, kind }: PassContext): readonly string[] {
  const outputs = digestOfAll([charts?.digests ?? "", ...children.map(({ value }) => value.toJSON())]);
  return [digestOfSettings(parent.object, revision.name, kind.state.definition), outputs];
}

function workOf({ body }: Target): string {
  return jobSpecOf({ body: withValueAt(body, ["spec", "template", "metadata", "labels"], undefined) });
}
