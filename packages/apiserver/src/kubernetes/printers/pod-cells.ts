import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { byCodeUnit, numberAt, objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { ageOf } from "../../generic/go/age.ts";
import type { Cells } from "./cells.ts";

/** The statuses of a pod's containers, as far as the pod has got. */
interface Progress {
  /** Why an init container holds the pod up; `undefined` if none does. */
  readonly blockage: string | undefined;
  /** The main containers; none until the pod is initialized. */
  readonly main: readonly JsonObject[];
  /** The sidecars that the start has got past. */
  readonly sidecars: readonly JsonObject[];
  /** The containers whose restarts count: finished init containers do so only until the pod is initialized. */
  readonly current: readonly JsonObject[];
}

const isSidecar = (container: JsonObject | undefined): boolean => textAt(container, "restartPolicy") === "Always";

const lastEnd = (status: JsonObject): string => textAt(status, "lastState", "terminated", "finishedAt");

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

function progressOf(pod: KubernetesObject): Progress {
  const specs = new Map(objectsAt(pod, "spec", "initContainers").map((each) => [textAt(each, "name"), each]));
  const init = objectsAt(pod, "status", "initContainerStatuses").map((status, index) => {
    const spec = specs.get(textAt(status, "name"));
    return { status, isSidecar: isSidecar(spec), blockage: initReason(status, spec, `${index}/${specs.size}`) };
  });
  const blocker = init.find(({ blockage }) => blockage !== undefined);
  const reached = blocker === undefined ? init : init.slice(0, init.indexOf(blocker) + 1);
  const isInitialized = blocker === undefined || hasCondition(pod, "Initialized");
  const main = isInitialized ? objectsAt(pod, "status", "containerStatuses") : [];
  return {
    blockage: blocker?.blockage,
    main,
    sidecars: reached.filter((each) => each.isSidecar && each !== blocker).map(({ status }) => status),
    current: [...reached.filter((each) => each.isSidecar || !isInitialized).map(({ status }) => status), ...main],
  };
}

/** Why a main container does not run, and whether it has ended with an error. */
function standstillOf(status: JsonObject): { readonly reason: string; readonly isFailure: boolean } | undefined {
  const waiting = textAt(status, "state", "waiting", "reason");
  if (waiting !== "") return { reason: waiting, isFailure: false };
  if (valueAt(status, "state", "terminated") === undefined) return undefined;
  const ended = objectAt(status, "state", "terminated");
  return { reason: endReason(ended), isFailure: (numberAt(ended, "exitCode") ?? 0) !== 0 };
}

function isServing(status: JsonObject): boolean {
  return status.ready === true && valueAt(status, "state", "running") !== undefined && !standstillOf(status);
}

function readyCell(pod: KubernetesObject): string {
  const { main, sidecars } = progressOf(pod);
  const ready = main.filter(isServing).length + sidecars.filter((status) => status.ready === true).length;
  const lasting = [
    ...objectsAt(pod, "spec", "containers"),
    ...objectsAt(pod, "spec", "initContainers").filter(isSidecar),
  ];
  return `${ready}/${lasting.length}`;
}

function restartsCell(pod: KubernetesObject, now: Date): string {
  const { current } = progressOf(pod);
  const restarts = current.reduce((sum, status) => sum + (numberAt(status, "restartCount") ?? 0), 0);
  const last = current.map(lastEnd).sort(byCodeUnit).at(-1) ?? "";
  return restarts === 0 || last === "" ? String(restarts) : `${restarts} (${ageOf(last, now)} ago)`;
}

/** The most specific thing that can be said: of a deletion, a main container, an init container, the scheduler, the pod. */
function statusCell(pod: KubernetesObject): string {
  const [phase, own] = [textAt(pod, "status", "phase"), textAt(pod, "status", "reason")];
  const isDeleted = pod.metadata.deletionTimestamp !== undefined;
  if (isDeleted && own === "NodeLost") return "Unknown";
  if (isDeleted && !Object.hasOwn(ends, phase)) return "Terminating";
  const { blockage, main } = progressOf(pod);
  const standstills = main.flatMap((status) => standstillOf(status) ?? []);
  const gate = objectsAt(pod, "status", "conditions").find(
    ({ type, reason }) => type === "PodScheduled" && reason === "SchedulingGated",
  );
  const reason = standstills[0]?.reason ?? blockage ?? (textAt(gate, "reason") || own || phase);
  if (reason !== "Completed") return reason;
  // One container that has completed must not hide the others.
  const failure = standstills.find(({ isFailure }) => isFailure)?.reason;
  if (!main.some(isServing)) return failure ?? reason;
  return hasCondition(pod, "Ready") ? "Running" : (failure ?? "NotReady");
}

const orNone = (text: string): string => text || "<none>";

export const podCells: Cells = {
  Ready: readyCell,
  Status: statusCell,
  Restarts: restartsCell,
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
