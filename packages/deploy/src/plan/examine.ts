import { formatDifference, type KubernetesObject } from "@slipway/objects";
import { immutableDifferences, isJob, managedFieldsOf } from "@slipway/objects/facts";
import { statedRelease } from "@slipway/objects/internal";
import { jobSpecOf } from "../inventory/entry.ts";
import { fingerprintOf } from "../inventory/fingerprint.ts";
import { ignoreMark, isMember, NOOP, otherSetOf, ownerOf } from "../inventory/owners.ts";
import type { RecordEntry } from "../inventory/record.ts";
import type { Change } from "../model/change.ts";
import { keepLiveValues } from "../model/kept-values.ts";
import { formerEntries, type TakeOverOptions } from "../model/take-over.ts";
import type { Target } from "../model/target.ts";
import { outcomeFromEvents } from "../readiness/outcomes.ts";
import { withAdmittedSpec } from "./admitted-job.ts";
import { hasMark, REPLACE_ON_CHANGE } from "./change-annotations.ts";
import { examineChange } from "./examine-change.ts";
import { examineClaims } from "./examine-claims.ts";
import type { ExamineContext } from "./examine-context.ts";
import { examineCreation } from "./examine-creation.ts";
import { examineRecreation, isAskedFor, refuseRecreation } from "./examine-recreation.ts";
import { staysForInstances } from "./kinds-in-use.ts";

export type { ExamineContext };

/**
 * Finds out what applying a target would do, by dry runs only.
 *
 * @param live the object's metadata, or `undefined` when there is none
 * @param entry what the record says about it
 */
export async function examine(
  target: Target,
  live: KubernetesObject | undefined,
  entry: RecordEntry | undefined,
  context: ExamineContext,
): Promise<Change> {
  const change = await examineObject(target, live, entry, context);
  if (change.action !== "create" && change.action !== "recreate") return change;
  // A new StatefulSet takes over the claims that its predecessor has left.
  const { differences, effects } = await examineClaims(target, target.body, context);
  if (effects === undefined) return change;
  return change.action === "recreate"
    ? { ...change, ...effects, differences: [...differences, ...(change.differences ?? [])] }
    : {
        ...change,
        ...effects,
        remark:
          differences
            .map((each) => formatDifference(each))
            .concat(change.remark ?? [])
            .join("; ") || undefined,
      };
}

async function examineObject(
  target: Target,
  live: KubernetesObject | undefined,
  entry: RecordEntry | undefined,
  context: ExamineContext,
): Promise<Change> {
  const isRequested = context.recreates?.(target) === true;
  const leftAlone = (reason: string): Change =>
    isRequested ? refuseRecreation(target, `it is marked ${reason}`) : { action: "unchanged", target, live, reason };
  if (target.body.metadata.annotations?.[NOOP] !== undefined) return leftAlone(NOOP);
  if (
    live === undefined ||
    (live.metadata.deletionTimestamp !== undefined && !(await staysForInstances(live, context)))
  ) {
    if (!isRequested && (await isDone(target, entry, context)))
      return { action: "unchanged", target, isComplete: true };
    return live === undefined ? examineCreation(target, context) : { action: "create", target, after: live };
  }
  const ignored = (context.ignoresLiveMarks ? undefined : ignoreMark(live)) ?? ignoreMark(target.body);
  if (ignored !== undefined) return leftAlone(ignored);
  const isOwn = isMember(live, entry, context.manager) && !context.takesBack?.has(target.key);
  const owner = isOwn ? undefined : ownerOf(live, context.manager);
  const formerSet = owner && otherSetOf(live, context.manager);
  if (owner !== undefined && !context.adopts && !(formerSet && context.adoptsFrom?.(formerSet))) {
    const { name, advice } = owner;
    return { action: "blocked", target, reason: `it belongs to ${name}`, remedy: `${name}: ${advice}`, conflicts: [] };
  }
  if (isRequested) return examineRecreation(target, ["as requested"], context);
  const from = new Set([...context.takesFrom, ...(owner?.managers ?? [])]);
  const takeOver: TakeOverOptions = { manager: context.manager, from, isMember: isOwn };
  if (isOwn && formerEntries(live, takeOver).length === 0 && isProven(target, live, entry, context.manager)) {
    return { action: "unchanged", target, live, isProven: true };
  }
  let change = await examineChange(target, live, takeOver, context);
  if (isJob(target.ref) && (!isInPlace(change) || hasNewSpec(change))) {
    const body = await withAdmittedSpec(target, entry, context);
    const admitted = body && (await examineChange({ ...target, body }, live, takeOver, context));
    if (admitted !== undefined && isInPlace(admitted)) change = { ...admitted, target };
  }
  if (change.action === "recreate" && change.consented && !isAskedFor(target, context)) {
    // The mark is only for a field that cannot be kept.
    const { body, keptNotes } = keepLiveValues(target.body, immutableDifferences(change.live, target.body));
    const kept = keptNotes.length > 0 && (await examineChange({ ...target, body }, live, takeOver, context));
    if (kept && isInPlace(kept)) change = { ...kept, target, keptNotes };
  }
  if (isJob(target.ref) && hasNewSpec(change) && hasMark(target, REPLACE_ON_CHANGE)) {
    return examineRecreation(target, [`it is marked ${REPLACE_ON_CHANGE}`], context);
  }
  return isOwn ? change : asAdoption(change, live);
}

function isInPlace({ action }: Change): boolean {
  return action === "change" || action === "unchanged";
}

function hasNewSpec(change: Change): boolean {
  return change.action === "change" && change.differences.some(({ path }) => path.startsWith("spec"));
}

/** Whether the target is a Job that has completed with this spec, and that its time to live has removed. */
async function isDone(target: Target, entry: RecordEntry | undefined, context: ExamineContext): Promise<boolean> {
  if (entry?.jobSpec === undefined || entry.jobSpec !== jobSpecOf(target)) return false;
  return (
    entry.isComplete ?? (await outcomeFromEvents(target.ref, entry.uid, context.client, context))?.state === "ready"
  );
}

function isProven({ body }: Target, live: KubernetesObject, entry: RecordEntry | undefined, manager: string): boolean {
  if (entry?.fingerprint === undefined || entry.generation !== live.metadata.generation) return false;
  // A run that was killed may have stated another release, which raises no generation.
  if (statedRelease({ ...body, metadata: live.metadata }) !== statedRelease(body)) return false;
  return entry.fingerprint === fingerprintOf(body, live, manager);
}

function asAdoption(change: Change, live: KubernetesObject): Change {
  if (change.action !== "change" && change.action !== "unchanged") return change;
  const from = [...new Set(managedFieldsOf(live).map(({ manager }) => manager))];
  return { differences: [], body: change.target.body, force: false, left: [], ...change, action: "adopt", live, from };
}
