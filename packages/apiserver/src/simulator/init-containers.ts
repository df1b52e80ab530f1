import { type JsonObject, type KubernetesObject, numberAt, objectsAt, textAt } from "@slipway/objects";
import { commandLife } from "../kubernetes/registry/container-command.ts";
import type { MissingConfiguration } from "./configuration.ts";
import { backOffStatus, nextRestart, runningStatus, terminatedStatus, waitingStatus } from "./container-status.ts";

/** How far a pod's init containers have come. */
export interface Initialization {
  readonly statuses: readonly JsonObject[];
  /** The first container that has not finished, or has not started if it is a sidecar. Absent once there is none. */
  readonly obstacle?: Obstacle | undefined;
}

type Obstacle =
  | { readonly type: "running" | "backOff"; readonly waitMs: number }
  | { readonly type: "configuration"; readonly message: string }
  | { readonly type: "failed" };

/** Runs the init containers in order, as far as they get by `now`. An unrecognized command succeeds at once. */
export function initialize(pod: KubernetesObject, now: string, missing: MissingConfiguration): Initialization {
  const statuses = initStatuses(pod);
  for (const [index, container] of objectsAt(pod, "spec", "initContainers").entries()) {
    if (statuses[index]?.ready === true) continue;
    const { status, obstacle } = advance(pod, container, statuses[index], now, missing);
    statuses[index] = status;
    if (obstacle !== undefined) return { statuses, obstacle };
  }
  return { statuses };
}

/** One status for each init container, also before the first has been reported. */
export function initStatuses(pod: KubernetesObject): JsonObject[] {
  const reported = objectsAt(pod, "status", "initContainerStatuses");
  return objectsAt(pod, "spec", "initContainers").map(
    (container) => reported.find(({ name }) => name === container.name) ?? waitingStatus(container, "PodInitializing"),
  );
}

/** The statuses after the pod has ended, which stops its sidecars. */
export function stoppedInitStatuses(pod: KubernetesObject, now: string): JsonObject[] {
  const statuses = initStatuses(pod);
  return objectsAt(pod, "spec", "initContainers").map((container, index) => {
    const status = statuses[index] ?? {};
    const startedAt = textAt(status, "state", "running", "startedAt");
    if (startedAt === "") return status;
    return terminatedStatus(pod, container, { exitCode: isSidecar(container) ? 0 : 143, startedAt, finishedAt: now });
  });
}

function isSidecar(container: JsonObject): boolean {
  return container.restartPolicy === "Always";
}

function advance(
  pod: KubernetesObject,
  container: JsonObject,
  before: JsonObject | undefined,
  now: string,
  missing: MissingConfiguration,
): { readonly status: JsonObject; readonly obstacle?: Obstacle } {
  const since = textAt(before, "state", "running", "startedAt");
  const message = since === "" ? missing.ofEnvironment(container) : undefined;
  if (message !== undefined) {
    const status = waitingStatus(container, "CreateContainerConfigError", message);
    return { status, obstacle: { type: "configuration", message } };
  }
  const { runsMs, exitCode } = commandLife(container) ?? { runsMs: 0, exitCode: 0 };
  const startedAt = since || now;
  const running = runningStatus(pod, container, startedAt);
  if (isSidecar(container) && (exitCode === 0 || runsMs > 0)) return { status: running };
  const waitMs = Date.parse(startedAt) + runsMs - Date.parse(now);
  if (waitMs > 0) {
    const history = { restartCount: numberAt(before, "restartCount") ?? 0, lastState: before?.lastState ?? {} };
    return { status: { ...running, ...history, ready: false }, obstacle: { type: "running", waitMs } };
  }
  const exit = { exitCode, startedAt, finishedAt: now };
  if (exitCode === 0) return { status: { ...terminatedStatus(pod, container, exit), ready: true } };
  if (!isSidecar(container) && textAt(pod, "spec", "restartPolicy") === "Never") {
    return { status: terminatedStatus(pod, container, exit), obstacle: { type: "failed" } };
  }
  const restart = nextRestart(before);
  const status = backOffStatus(pod, container, exit, restart);
  return { status, obstacle: { type: "backOff", waitMs: restart.waitMs } };
}
