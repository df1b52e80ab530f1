import {
  conditionOf,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  shorten,
  textAt,
} from "@slipway/objects";
import { offeredActionsOf } from "@slipway/objects/facts";
import { type ActionRecord, actionRecordOf, formatActionRecord } from "../../record/action-record.ts";
import { type DeclaredHook, declaredHooksOf } from "../../record/declared-hooks.ts";
import { type Verification, verificationsOf } from "../../record/verifications.ts";
import { isInstancePaused } from "../../release/stored/instance.ts";

/** What a pass knows about an instance's actions. */
export interface ActionReport {
  /** The actions that the instance offers. @default the render was not complete, so those of the previous pass stay */
  readonly offered?: readonly string[] | undefined;
  readonly hooks?: readonly DeclaredHook[] | undefined;
  /** The record of requests and runs. @default the pass has not changed it */
  readonly record?: ActionRecord | undefined;
  /** The verifications, with their results. @default those of the previous pass stay */
  readonly verifications?: readonly Verification[] | undefined;
  /** What the first open run waits for. @default whatever keeps the instance from being ready */
  readonly waitsFor?: string | undefined;
}

/** Adds `reconciled.actions` to a status. A pass that has got nowhere still takes the requests, and says why they wait. */
export function withActionStatus(
  status: JsonObject,
  instance: KubernetesObject,
  report: ActionReport = {},
): JsonObject {
  const {
    offered = offeredActionsOf(instance),
    record = actionRecordOf(instance),
    hooks = declaredHooksOf(instance),
    waitsFor,
  } = report;
  const reconciled = objectAt(status, "reconciled");
  const having = (actions: JsonObject): JsonObject => ({ ...status, reconciled: { ...reconciled, actions } });
  if (record === undefined) return having(objectAt(instance, "status", "reconciled", "actions"));
  if (record.serial === 0 && offered.length + hooks.length === 0) return status;
  const stored: JsonObject = JSON.parse(formatActionRecord(record, instance));
  const open = objectsAt(stored, "runs").filter(({ state }) => state === "Waiting" || state === "Running");
  const first = shorten(waitsFor ?? describeInstance({ ...instance, status }), 500).toWellFormed();
  const later = open[0]?.state === "Running" ? `it starts after the running action ${open[0].action}` : first;
  const runs = objectsAt(stored, "runs").map((run) =>
    open.includes(run) ? { ...run, message: run === open[0] ? first : later } : run,
  );
  const verifications = JSON.parse(JSON.stringify(report.verifications ?? verificationsOf(instance))); // without undefined fields
  return having({
    ...stored,
    offered,
    ...(runs.length > 0 && { runs }),
    ...(hooks.length > 0 && { hooks }),
    ...(verifications.length > 0 && { verifications }),
  });
}

function describeInstance(instance: KubernetesObject): string {
  if (instance.metadata.deletionTimestamp !== undefined) return "the instance is being deleted";
  if (isInstancePaused(instance)) return "the instance is paused";
  const ready = conditionOf(instance, "Ready");
  if (ready?.status === "True") return "it is about to start";
  return `the instance is ${conditionOf(instance, "Stalled")?.status === "True" ? "stalled" : "not ready"}: ${textAt(ready, "message")}`;
}
