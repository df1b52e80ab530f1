/**
 * What an instance remembers about the requests for its actions. Like the hook record, it is an annotation with a copy in the
 * status. Nothing here reads the cluster.
 */
import {
  byCodeUnit,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  memberAt,
  numberAt,
  objectsAt,
  shorten,
  textAt,
  textsAt,
} from "@slipway/objects";
import {
  type ActionRequest,
  type ActionRun,
  actionRequestsOf,
  actionRunIn,
  actionsFormat,
  hasEnded,
  isVerification,
  managedFieldsOf,
} from "@slipway/objects/facts";
import { hashOf } from "../definition/hash.ts";
import { jsonAnnotationOf } from "../definition/rollout-record.ts";
import { restoredRecordOf } from "./instance-record.ts";
import { storedHooksOf } from "./stored-hooks.ts";

export const actionRecordAnnotation = "slipway/action-record";

export interface RecordedActionRun extends ActionRun {
  /** A hash of the run's request. */
  readonly id: string;
  /** The keys of a running action's objects that have yet to succeed, in their order. */
  readonly steps?: readonly string[] | undefined;
  /** Whether the first of the `steps` has been started, so that it is not created again. */
  readonly isStarted?: boolean | undefined;
  /** Whether the present step's object has a name of its own, because an earlier run's is kept. */
  readonly isRenamed?: boolean | undefined;
}

export interface ActionRecord {
  /** A number that grows with each change of the record. It is 0 if there has been no request. */
  readonly serial: number;
  readonly runs: readonly RecordedActionRun[];
  /**
   * The ids of past requests from manifests, and in `sent` from commands. They are apart, so that no number of commands
   * displaces what Git may bring back.
   */
  readonly written: readonly string[];
  readonly sent: readonly string[];
}

/** How many runs and ids a record keeps. Requests beyond `open` stay in their annotations until there is room. */
const limits = { open: 10, ended: 10, actions: 20, written: 200, sent: 50 } as const;

const inherited = "the instance was created or restored with this request, so it may have run before";

export function idOfActionRequest({ annotation, action, request }: ActionRequest): string {
  return hashOf(annotation, action, request).slice(0, 10);
}

/** The stored record with the requests that have come since. It is `undefined` if a later version has written it. */
export function actionRecordOf(instance: KubernetesObject): ActionRecord | undefined {
  const found = [
    jsonAnnotationOf(instance, actionRecordAnnotation),
    memberAt(instance, "status", "reconciled", "actions"),
  ].filter(isJsonObject);
  if (found.some((each) => (numberAt(each, "format") ?? 0) > actionsFormat)) return undefined;
  const [own] = found
    .filter(({ uid }) => uid === instance.metadata.uid)
    .map(recordIn)
    .sort((a, b) => b.serial - a.serial);
  if (own !== undefined) return withRequests(own, instance, false);
  const former = recordIn(found[0] ?? {});
  const runs = former.runs.filter((run) => !hasEnded(run) && !isRequestedByRelease(run)).map(skipped);
  return withRequests(
    { ...former, runs },
    instance,
    found.length > 0 || memberAt(instance, "status", "conditions") === undefined,
  );
}

/** The action that others have to wait for. Nobody waits for a verification. */
export function runningActionOf(instance: KubernetesObject): RecordedActionRun | undefined {
  if (instance.metadata.annotations?.[actionRecordAnnotation] === undefined && !hasReportedRuns(instance))
    return undefined;
  return actionRecordOf(instance)?.runs.find(({ state, action }) => state === "Running" && !isVerification(action));
}

/** The prefix of the `request` of a run that a release has asked for. */
export const releaseRequestPrefix = "release: ";

export function isRequestedByRelease({ action, request }: ActionRun): boolean {
  return isVerification(action) && request.startsWith(releaseRequestPrefix);
}

function hasReportedRuns(instance: KubernetesObject): boolean {
  return memberAt(instance, "status", "reconciled", "actions", "runs") !== undefined;
}

function skipped({ id, action, request }: RecordedActionRun): RecordedActionRun {
  return { id, action, request, state: "Skipped", message: inherited };
}

function withRequests(record: ActionRecord, instance: KubernetesObject, isNew: boolean): ActionRecord {
  const requests = actionRequestsOf(instance);
  if (requests.length === 0) return record;
  const known = new Set([...record.written, ...record.sent]);
  const runs = [...record.runs];
  let room = limits.open - runs.filter((run) => !hasEnded(run)).length;
  const brief = (text: string): string => shorten(text, 100).toWellFormed();
  for (const each of requests) {
    const run: RecordedActionRun = {
      id: idOfActionRequest(each),
      action: brief(each.action),
      request: brief(each.request),
      state: "Waiting",
    };
    if (known.has(run.id)) continue;
    const isInherited = isNew && !isAddedLater(each, instance);
    if (!isInherited && room-- <= 0) continue;
    runs.push(isInherited ? skipped(run) : run);
    known.add(run.id);
  }
  const renewed = (form: "written" | "sent"): readonly string[] => {
    const present = requests
      .filter(({ isSent }) => isSent === (form === "sent"))
      .map(idOfActionRequest)
      .filter((id) => known.has(id))
      .sort(byCodeUnit);
    return [...record[form].filter((id) => !present.includes(id)).slice(-limits[form]), ...present];
  };
  const [written, sent] = [renewed("written"), renewed("sent")];
  const isSame = runs.length === record.runs.length && written.join() === record.written.join();
  return isSame ? record : { serial: record.serial + 1, runs: recent(runs), written, sent };
}

/**
 * Whether a request has come between the instance's creation and its first pass. A restore may bring the managers along, and a
 * manager has one time for all its fields, in whole seconds. So after a restore, that time proves it only if it is in a later
 * second and the manager has no other field.
 */
function isAddedLater({ annotation }: ActionRequest, instance: KubernetesObject): boolean {
  const entries = managedFieldsOf(instance);
  const requesters = entries.filter(({ fieldsV1 }) =>
    memberAt(fieldsV1, "f:metadata", "f:annotations", `f:${annotation}`),
  );
  const creators = entries.filter(({ fieldsV1 }) => memberAt(fieldsV1, "f:spec"));
  const { creationTimestamp = "" } = instance.metadata;
  const isRestored =
    restoredRecordOf(instance) !== undefined ||
    storedHooksOf(instance).record?.inherited !== undefined ||
    entries.some(({ time }) => time && time < creationTimestamp);
  return (
    creators.length > 0 &&
    requesters.length > 0 &&
    requesters.every((each) => {
      const { time = "", fieldsV1 } = each;
      if (creators.includes(each)) return false;
      return isRestored ? time > creationTimestamp && countFields(fieldsV1) === 1 : time >= creationTimestamp;
    })
  );
}

function countFields(fields: JsonValue | undefined): number {
  const entries = Object.entries(isJsonObject(fields) ? fields : {}).filter(([key]) => key !== ".");
  return entries.reduce((sum, [, inner]) => sum + Math.max(1, countFields(inner)), 0);
}

export function withActionRun(record: ActionRecord, run: RecordedActionRun): ActionRecord {
  const isNew = record.runs.every(({ id }) => id !== run.id);
  const runs = isNew ? [...record.runs, run] : record.runs.map((each) => (each.id === run.id ? run : each));
  // The many runs of releases must not displace those that a tenant has asked for.
  const isReplaced = (each: RecordedActionRun): boolean =>
    each !== run && each.action === run.action && isRequestedByRelease(each) && hasEnded(run);
  return { ...record, serial: record.serial + 1, runs: recent(runs.filter((each) => !isReplaced(each))) };
}

export function withoutActionRun(record: ActionRecord, run: RecordedActionRun): ActionRecord {
  return { ...record, serial: record.serial + 1, runs: record.runs.filter(({ id }) => id !== run.id) };
}

/** Keeps the open runs, the latest results, and the last result of each action. */
function recent(runs: readonly RecordedActionRun[]): readonly RecordedActionRun[] {
  const ended = runs.filter(hasEnded);
  const last = new Map(ended.map((run) => [run.action, run]));
  const kept = new Set([...ended.slice(-limits.ended), ...[...last.values()].slice(-limits.actions)]);
  return runs.filter((run) => !hasEnded(run) || kept.has(run));
}

export function formatActionRecord(record: ActionRecord, { metadata: { uid } }: KubernetesObject): string {
  const content = record.serial > 0 && recordIn({ ...record, runs: record.runs.map((run) => ({ ...run })) });
  return JSON.stringify({ format: actionsFormat, uid, ...content });
}

/** The copy of the record that the status has. Only what is in there survives `kubectl replace`. */
export function reportedActionRecordOf(instance: KubernetesObject): ActionRecord {
  const stored = memberAt(instance, "status", "reconciled", "actions");
  return recordIn(isJsonObject(stored) && stored.uid === instance.metadata.uid ? stored : {});
}

/** Reads a stored record. A tenant can write the annotation, so each field is checked. */
function recordIn(stored: JsonObject): ActionRecord {
  return {
    serial: numberAt(stored, "serial") ?? 0,
    runs: objectsAt(stored, "runs")
      .slice(-(limits.open + limits.ended + limits.actions))
      .map(runIn),
    written: textsAt(stored, "written"),
    sent: textsAt(stored, "sent"),
  };
}

function runIn(stored: JsonObject): RecordedActionRun {
  const run = { ...actionRunIn(stored), id: textAt(stored, "id") };
  if (hasEnded(run)) return run;
  return {
    ...run,
    message: undefined, // each pass says anew what an open run waits for
    steps: run.state === "Running" ? textsAt(stored, "steps") : undefined,
    isStarted: stored.isStarted === true || undefined,
    isRenamed: stored.isRenamed === true || undefined,
  };
}
