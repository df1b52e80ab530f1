import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { numberAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { ageOf } from "../../generic/go/age.ts";
import type { Cells } from "./cells.ts";

/** Totals over all containers of a pod. */
interface PodSummary {
  readonly reason: string;
  readonly ready: number;
  readonly total: number;
  readonly restarts: number;
  /** When a container last terminated; empty if none has. */
  readonly lastRestart: string;
}

const isSidecar = (container: JsonObject | undefined): boolean => textAt(container, "restartPolicy") === "Always";

const lastEnd = (status: JsonObject): string => textAt(status, "lastState", "terminated", "finishedAt");

const later = (a: string, b: string): string => (a > b ? a : b);

const hasCondition = (pod: KubernetesObject, type: string): boolean =>
  objectsAt(pod, "status", "conditions").some((each) => each.type === type && each.status === "True");

function endReason(state: JsonObject, prefix = ""): string {
  const reason = textAt(state, "reason");
  const signal = numberAt(state, "signal") ?? 0;
  if (reason !== "") return prefix + reason;
  return signal === 0 ? `${prefix}ExitCode:${numberAt(state, "exitCode") ?? 0}` : `${prefix}Signal:${signal}`;
}

/** Returns the `Init:` status for an init container; `undefined` if it no longer blocks the pod. */
function initReason(status: JsonObject, container: JsonObject | undefined, progress: string): string | undefined {
  const ended = valueAt(status, "state", "terminated");
  const waiting = textAt(status, "state", "waiting", "reason");
  if (ended !== undefined && (numberAt(ended, "exitCode") ?? 0) === 0) return undefined;
  if (isSidecar(container) && status.started === true) return undefined;
  if (ended !== undefined) return endReason(ended as JsonObject, "Init:");
  return waiting !== "" && waiting !== "PodInitializing" ? `Init:${waiting}` : `Init:${progress}`;
}

/** @see Kubernetes, printPod in pkg/printers/internalversion */
function summarize(pod: KubernetesObject): PodSummary {
  const containers = new Map(
    objectsAt(pod, "spec", "initContainers").map((container) => [textAt(container, "name"), container]),
  );
  const total = objectsAt(pod, "spec", "containers").length + [...containers.values()].filter(isSidecar).length;
  let reason = textAt(pod, "status", "reason") || textAt(pod, "status", "phase");
  if (
    objectsAt(pod, "status", "conditions").some(
      (each) => each.type === "PodScheduled" && each.reason === "SchedulingGated",
    )
  ) {
    reason = "SchedulingGated";
  }
  let [ready, restarts, sidecarRestarts] = [0, 0, 0];
  let [lastRestart, lastSidecarRestart] = ["", ""];
  let initializing = false;
  for (const [index, status] of objectsAt(pod, "status", "initContainerStatuses").entries()) {
    const container = containers.get(textAt(status, "name"));
    const count = numberAt(status, "restartCount") ?? 0;
    restarts += count;
    lastRestart = later(lastRestart, lastEnd(status));
    if (isSidecar(container)) {
      sidecarRestarts += count;
      lastSidecarRestart = later(lastSidecarRestart, lastEnd(status));
    }
    const why = initReason(status, container, `${index}/${containers.size}`);
    if (why !== undefined) {
      reason = why;
      initializing = true;
      break;
    }
    if (isSidecar(container) && status.ready === true) ready++;
  }
  if (!initializing || hasCondition(pod, "Initialized")) {
    restarts = sidecarRestarts;
    lastRestart = lastSidecarRestart;
    let isRunning = false;
    let failure = "";
    for (const status of objectsAt(pod, "status", "containerStatuses").toReversed()) {
      restarts += numberAt(status, "restartCount") ?? 0;
      lastRestart = later(lastRestart, lastEnd(status));
      const waiting = textAt(status, "state", "waiting", "reason");
      const ended = valueAt(status, "state", "terminated");
      if (waiting !== "") reason = waiting;
      else if (ended !== undefined) {
        reason = endReason(ended as JsonObject);
        if ((numberAt(ended, "exitCode") ?? 0) !== 0) failure = reason;
      } else if (status.ready === true && valueAt(status, "state", "running") !== undefined) {
        isRunning = true;
        ready++;
      }
    }
    if (reason === "Completed") {
      if (isRunning && hasCondition(pod, "Ready")) reason = "Running";
      else if (failure !== "") reason = failure;
      else if (isRunning) reason = "NotReady";
    }
  }
  const phase = textAt(pod, "status", "phase");
  if (pod.metadata.deletionTimestamp !== undefined) {
    if (textAt(pod, "status", "reason") === "NodeLost") reason = "Unknown";
    else if (phase !== "Succeeded" && phase !== "Failed") reason = "Terminating";
  }
  return { reason, ready, total, restarts, lastRestart };
}

const orNone = (text: string): string => text || "<none>";

export const podCells: Cells = {
  Ready: (pod) => {
    const { ready, total } = summarize(pod);
    return `${ready}/${total}`;
  },
  Status: (pod) => summarize(pod).reason,
  Restarts: (pod, now) => {
    const { restarts, lastRestart } = summarize(pod);
    return restarts === 0 || lastRestart === "" ? String(restarts) : `${restarts} (${ageOf(lastRestart, now)} ago)`;
  },
  IP: (pod) => orNone(textAt(objectsAt(pod, "status", "podIPs")[0], "ip")),
  Node: (pod) => orNone(textAt(pod, "spec", "nodeName")),
  "Nominated Node": (pod) => orNone(textAt(pod, "status", "nominatedNodeName")),
  "Readiness Gates": (pod) => {
    const gates = objectsAt(pod, "spec", "readinessGates");
    const open = gates.filter((gate) => hasCondition(pod, textAt(gate, "conditionType")));
    return gates.length === 0 ? "<none>" : `${open.length}/${gates.length}`;
  },
};

const ends: Readonly<Record<string, string>> = {
  Failed: "The pod failed.",
  Succeeded: "The pod has completed successfully.",
};

export function podRowConditions(pod: KubernetesObject): JsonObject[] {
  const reason = textAt(pod, "status", "phase");
  const message = ends[reason];
  return message === undefined ? [] : [{ type: "Completed", status: "True", reason, message }];
}
