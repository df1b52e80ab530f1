import { isTrue } from "@slipway/controller";
import {
  conditionOf,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { findNodeMismatch } from "../controllers/node-matching.ts";
import { isOver } from "../controllers/pods.ts";
import { type CommandLife, commandLife } from "./container-command.ts";

/** Pure functions that compute the lifecycle of a simulated pod. */

/**
 * The annotation on a pod or pod template that simulates a failure: `ImagePullBackOff`, `CrashLoopBackOff` or
 * `Unschedulable`. With `CrashLoopBackOff`, a pod that is never restarted fails instead.
 */
export const failureAnnotation = "slipway/failure";

function failureOf({ metadata }: KubernetesObject): string {
  return metadata.annotations?.[failureAnnotation] ?? "";
}

export interface PodStep {
  readonly status: JsonObject;
  /** The delay until the next step; absent for the last step. */
  readonly nextMs?: number | undefined;
  /** The Event to record, if any. */
  readonly event?:
    | { readonly type?: "Normal" | "Warning"; readonly reason: string; readonly message: string }
    | undefined;
}

export interface PodSurroundings {
  /** An RFC 3339 timestamp. */
  readonly now: string;
  /** How long a container takes to start. Also its minimum run time. */
  readonly startMs: number;
  readonly hostIp: string;
  /** Allocates the pod's IP address. */
  readonly podIp: () => string;
}

/** Returns the scheduler's message if the pod cannot run on the node. */
export function whyUnschedulable(pod: KubernetesObject, node: KubernetesObject): string | undefined {
  const reason =
    failureOf(pod) === "Unschedulable"
      ? `Insufficient cpu (simulated, as ${failureAnnotation} asks)`
      : findNodeMismatch(pod, node);
  return reason === undefined ? undefined : `0/1 nodes are available: 1 ${reason}.`;
}

/** Returns the next state of a scheduled pod; `undefined` once it has reached a steady state. */
export function nextStep(pod: KubernetesObject, surroundings: PodSurroundings): PodStep | undefined {
  if (isOver(pod)) return undefined;
  const before = objectsAt(pod, "status", "containerStatuses");
  if (before.length === 0) return created(pod, surroundings);
  const failure = failureOf(pod);
  const isRunning = textAt(pod, "status", "phase") === "Running";
  if (failure === "ImagePullBackOff")
    return isWaitingFor("ImagePullBackOff", before) ? undefined : unpulled(pod, surroundings);
  const life = failure === "CrashLoopBackOff" ? { runsMs: 0, exitCode: 1 } : lifeOf(pod, surroundings);
  if (!isRunning && failure === "") return started(pod, life.runsMs, surroundings);
  const sinceMs = Date.parse(textAt(before[0], "state", "running", "startedAt"));
  const leftMs = sinceMs + life.runsMs - Date.parse(surroundings.now);
  if (leftMs > 0) return readyAgain(pod, leftMs, surroundings);
  const policy = textAt(pod, "spec", "restartPolicy");
  const isRestarted = policy === "Always" || (policy === "OnFailure" && life.exitCode !== 0);
  return isRestarted ? crashed(pod, before, life.exitCode, surroundings) : ended(pod, life.exitCode, surroundings);
}

/** An unrecognized command runs forever under `restartPolicy: Always`, and otherwise succeeds after a delay. */
function lifeOf(pod: KubernetesObject, { startMs }: PodSurroundings): CommandLife {
  const isService = textAt(pod, "spec", "restartPolicy") === "Always";
  const usual = { runsMs: isService ? Number.POSITIVE_INFINITY : 0, exitCode: 0 };
  const lives = objectsAt(pod, "spec", "containers").map((container) => commandLife(container) ?? usual);
  return {
    runsMs: Math.max(startMs, ...lives.map(({ runsMs }) => runsMs)),
    exitCode: Math.max(0, ...lives.map(({ exitCode }) => exitCode)),
  };
}

/** A pod with ready containers is ready once all its readiness gates pass. */
function readiness(pod: KubernetesObject): { readonly status: "True" | "False"; readonly reason?: string } {
  const gates = objectsAt(pod, "spec", "readinessGates");
  const isReady = gates.every(({ conditionType }) => isTrue(pod, String(conditionType)));
  return isReady ? yes : { status: "False", reason: "ReadinessGatesNotReady" };
}

/**
 * Refreshes the readiness of a running pod: its node may have been unreachable, or a readiness gate may have changed.
 */
function readyAgain(pod: KubernetesObject, leftMs: number, { now }: PodSurroundings): PodStep | undefined {
  const ready = readiness(pod);
  const isSame = conditionOf(pod, "Ready")?.status === ready.status;
  if (isSame && leftMs === Number.POSITIVE_INFINITY) return undefined;
  const status = isSame ? objectAt(pod, "status") : statusOf(pod, "Running", { Ready: ready }, now, {});
  return { status, nextMs: finite(leftMs) };
}

function finite(ms: number): number | undefined {
  return Number.isFinite(ms) ? ms : undefined;
}

function isWaitingFor(reason: string, containers: readonly JsonObject[]): boolean {
  return containers.some((container) => textAt(container, "state", "waiting", "reason") === reason);
}

/** Builds the container statuses by merging `state` over common defaults. */
function containersOf(
  pod: KubernetesObject,
  state: (container: JsonObject, index: number) => JsonObject,
): JsonObject[] {
  return objectsAt(pod, "spec", "containers").map((container, index) => {
    const [name, image] = [textAt(container, "name"), textAt(container, "image")];
    const common = { name, lastState: {}, ready: false, restartCount: 0, image, imageID: "", started: false };
    return { ...common, ...state(container, index) };
  });
}

function initContainersOf(pod: KubernetesObject, now: string): JsonObject {
  const containers = objectsAt(pod, "spec", "initContainers");
  if (containers.length === 0) return {};
  return {
    initContainerStatuses: containers.map((container) => {
      const [name, image] = [textAt(container, "name"), textAt(container, "image")];
      const isSidecar = container.restartPolicy === "Always";
      const state = isSidecar
        ? { running: { startedAt: now } }
        : { terminated: { exitCode: 0, reason: "Completed", startedAt: now, finishedAt: now } };
      const id = { imageID: `simulated://${image}`, containerID: containerId(pod, name) };
      return { name, state, lastState: {}, ready: true, restartCount: 0, image, ...id, started: isSidecar };
    }),
  };
}

function containerId({ metadata }: KubernetesObject, container: string): string {
  return `simulated://${metadata.uid}/${container}`;
}

function statusOf(
  pod: KubernetesObject,
  phase: string,
  conditions: Readonly<Record<string, { readonly status: "True" | "False"; readonly reason?: string }>>,
  now: string,
  rest: JsonObject,
): JsonObject {
  const observedGeneration = pod.metadata.generation;
  let all = objectsAt(pod, "status", "conditions");
  for (const [type, condition] of Object.entries(conditions)) {
    all = withCondition(all, { type, ...condition, lastProbeTime: null, observedGeneration }, now);
  }
  return { ...objectAt(pod, "status"), observedGeneration, phase, conditions: all, ...rest };
}

const yes = { status: "True" } as const;
const notReady = { status: "False", reason: "ContainersNotReady" } as const;

function created(pod: KubernetesObject, { now, startMs, hostIp }: PodSurroundings): PodStep {
  const conditions = {
    PodReadyToStartContainers: { status: "False" },
    Initialized: yes,
    Ready: notReady,
    ContainersReady: notReady,
    PodScheduled: yes,
  } as const;
  const containerStatuses = containersOf(pod, () => ({ state: { waiting: { reason: "ContainerCreating" } } }));
  const addresses = { hostIP: hostIp, hostIPs: [{ ip: hostIp }], startTime: now };
  return {
    status: statusOf(pod, "Pending", conditions, now, { ...addresses, containerStatuses }),
    nextMs: startMs,
  };
}

function addressesOf(pod: KubernetesObject, { hostIp, podIp }: PodSurroundings): JsonObject {
  const present = textAt(pod, "status", "podIP");
  const ip = present !== "" ? present : valueAt(pod, "spec", "hostNetwork") === true ? hostIp : podIp();
  return ip === "" ? {} : { podIP: ip, podIPs: [{ ip }] };
}

function started(pod: KubernetesObject, runsMs: number, surroundings: PodSurroundings): PodStep {
  const { now } = surroundings;
  const conditions = { PodReadyToStartContainers: yes, Ready: readiness(pod), ContainersReady: yes };
  const containerStatuses = containersOf(pod, (container) => ({
    state: { running: { startedAt: now } },
    ready: true,
    started: true,
    imageID: `simulated://${textAt(container, "image")}`,
    containerID: containerId(pod, textAt(container, "name")),
  }));
  const rest = { ...addressesOf(pod, surroundings), ...initContainersOf(pod, now), containerStatuses };
  return {
    status: statusOf(pod, "Running", conditions, now, rest),
    nextMs: finite(runsMs),
    event: { reason: "Started", message: "The containers are simulated: nothing runs, and the pod is ready" },
  };
}

function ended(pod: KubernetesObject, exitCode: number, surroundings: PodSurroundings): PodStep {
  const { now } = surroundings;
  const reason = exitCode === 0 ? "Completed" : "Error";
  const over = { status: "False", reason: exitCode === 0 ? "PodCompleted" : "PodFailed" } as const;
  const startedAt = textAt(objectsAt(pod, "status", "containerStatuses")[0], "state", "running", "startedAt") || now;
  const containerStatuses = containersOf(pod, (container) => {
    const containerID = containerId(pod, textAt(container, "name"));
    const imageID = `simulated://${textAt(container, "image")}`;
    return {
      state: { terminated: { exitCode, reason, startedAt, finishedAt: now, containerID } },
      imageID,
      containerID,
    };
  });
  const conditions = { PodReadyToStartContainers: { status: "False" }, Ready: over, ContainersReady: over } as const;
  const rest = { ...addressesOf(pod, surroundings), containerStatuses };
  return { status: statusOf(pod, exitCode === 0 ? "Succeeded" : "Failed", conditions, now, rest) };
}

/** The status of a pod that was deleted while it ran. */
export function stoppedStatus(pod: KubernetesObject, now: string): JsonObject {
  const present = textAt(pod, "status", "podIP");
  return ended(pod, 1, { now, startMs: 0, hostIp: "", podIp: () => present }).status;
}

function unpulled(pod: KubernetesObject, surroundings: PodSurroundings): PodStep {
  const { now } = surroundings;
  const image = textAt(objectsAt(pod, "spec", "containers")[0], "image");
  const message = `Back-off pulling image "${image}" (simulated, as ${failureAnnotation} asks)`;
  const containerStatuses = containersOf(pod, () => ({ state: { waiting: { reason: "ImagePullBackOff", message } } }));
  const rest = { ...addressesOf(pod, surroundings), containerStatuses };
  return {
    status: statusOf(pod, "Pending", { PodReadyToStartContainers: yes }, now, rest),
    event: { type: "Warning", reason: "Failed", message: "Error: ImagePullBackOff" },
  };
}

const firstBackOffMs = 10_000;
const lastBackOffMs = 300_000;

function crashed(
  pod: KubernetesObject,
  before: readonly JsonObject[],
  exitCode: number,
  surroundings: PodSurroundings,
): PodStep {
  const { now } = surroundings;
  const restarts = isWaitingFor("CrashLoopBackOff", before) ? (numberAt(before[0], "restartCount") ?? 0) + 1 : 1;
  const waitMs = Math.min(firstBackOffMs * 2 ** (restarts - 1), lastBackOffMs);
  const { namespace, name, uid } = pod.metadata;
  const containerStatuses = containersOf(pod, (container) => {
    const containerName = textAt(container, "name");
    const message = `back-off ${goSeconds(waitMs / 1000)} restarting failed container=${containerName} pod=${name}_${namespace}(${uid})`;
    const containerID = containerId(pod, containerName);
    return {
      state: { waiting: { reason: "CrashLoopBackOff", message } },
      lastState: {
        terminated: {
          exitCode,
          reason: exitCode === 0 ? "Completed" : "Error",
          startedAt: now,
          finishedAt: now,
          containerID,
        },
      },
      restartCount: restarts,
      imageID: `simulated://${textAt(container, "image")}`,
      containerID,
    };
  });
  const rest = { ...addressesOf(pod, surroundings), ...initContainersOf(pod, now), containerStatuses };
  return {
    status: statusOf(pod, "Running", { PodReadyToStartContainers: yes }, now, rest),
    nextMs: waitMs,
    event: {
      type: "Warning",
      reason: "BackOff",
      message: "Back-off restarting failed container (simulated)",
    },
  };
}

/** Formats seconds as a Go duration: `10s`, `1m20s`. */
function goSeconds(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  return minutes === 0 ? `${seconds}s` : `${minutes}m${seconds % 60}s`;
}
