/** How clients request the actions of a kind's instance, and read their results. It needs neither the controller nor Node. */

import { objectAt, objectsAt, textAt, textsAt } from "../json/fields.ts";
import type { JsonObject } from "../json/json.ts";
import type { JsonPatchOperation } from "../json/json-patch.ts";
import type { KubernetesObject } from "../meta/object.ts";
import { metadataPatch } from "./metadata-patch.ts";

export const actionsFormat = 1;

/** `slipway/run-ACTION: TEXT` is for people and Git, and stays. */
const writtenPrefix = "slipway/run-";
/** `slipway/request-ID: ACTION` is for programs. It shares no field with Git or another request, and the controller removes it. */
const sentPrefix = "slipway/request-";

const states = ["Waiting", "Running", "Succeeded", "Failed", "Skipped"] as const;

export interface ActionRun {
  readonly action: string;
  /** The id or the text of its request. */
  readonly request: string;
  /** `Skipped`: the instance was created or restored with the request. */
  readonly state: (typeof states)[number];
  /** What it waits for, or why it has not succeeded. */
  readonly message?: string | undefined;
  readonly startTime?: string | undefined;
  readonly completionTime?: string | undefined;
}

export interface ActionRequest extends Pick<ActionRun, "action" | "request"> {
  readonly annotation: string;
  /** Whether it has the form of `actionPatch`. */
  readonly isSent: boolean;
}

/**
 * The merge patch that requests one run.
 *
 * @param id new for each request: up to 40 letters and digits. Requests that the controller finds together run in the order of
 * their ids, so begin it with the time.
 */
export function actionPatch(action: string, id: string): JsonObject {
  return { metadata: { annotations: { [sentPrefix + id]: action } } };
}

/** The same request as a JSON patch. */
export function actionOperations(
  instance: KubernetesObject,
  action: string,
  id: string,
): readonly JsonPatchOperation[] {
  if (instance.metadata.annotations === undefined)
    return metadataPatch(instance, { annotations: { [sentPrefix + id]: action } });
  return [{ op: "add", path: `/metadata/annotations/${sentPrefix.replace("/", "~1")}${id}`, value: action }];
}

export function actionRequestsOf({ metadata }: KubernetesObject): readonly ActionRequest[] {
  return Object.entries(metadata.annotations ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([annotation, value]): ActionRequest[] => {
      if (annotation.startsWith(sentPrefix))
        return [{ annotation, action: value, request: annotation.slice(sentPrefix.length), isSent: true }];
      if (!annotation.startsWith(writtenPrefix) || value === "") return [];
      return [{ annotation, action: annotation.slice(writtenPrefix.length), request: value, isSent: false }];
    });
}

export function offeredActionsOf(instance: KubernetesObject): readonly string[] {
  return textsAt(reportOf(instance), "offered");
}

/** The recent runs, oldest first. A request by `actionPatch` is among them at once. */
export function actionRunsOf(instance: KubernetesObject): readonly ActionRun[] {
  const runs = objectsAt(reportOf(instance), "runs").map(actionRunIn);
  const message = "the controller has not taken the request yet";
  const untaken = actionRequestsOf(instance)
    .filter(({ isSent, request }) => isSent && !runs.some((run) => run.request === request))
    .map(({ action, request }): ActionRun => ({ action, request, state: "Waiting", message }));
  return [...runs, ...untaken];
}

/** A verification is an action whose name has a dot, which `action` allows in no other. */
export function isVerification(action: string): boolean {
  return action.startsWith("verify.");
}

export function hasEnded({ state }: ActionRun): boolean {
  return state !== "Waiting" && state !== "Running";
}

export function actionRunIn(stored: JsonObject): ActionRun {
  return {
    action: textAt(stored, "action"),
    request: textAt(stored, "request"),
    state: states.find((state) => state === stored.state) ?? "Failed",
    message: textAt(stored, "message") || undefined,
    startTime: textAt(stored, "startTime") || undefined,
    completionTime: textAt(stored, "completionTime") || undefined,
  };
}

function reportOf(instance: KubernetesObject): JsonObject {
  const stored = objectAt(instance, "status", "reconciled", "actions");
  return stored.format === actionsFormat ? stored : {};
}

/** Whether an action has created the object, perhaps before a restore. */
export function isOfAction({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.["slipway/hook-run"]?.startsWith("action ") === true;
}
