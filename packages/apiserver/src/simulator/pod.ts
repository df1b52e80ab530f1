import { isTrue } from "@slipway/controller";
import {
  conditionOf,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { findNodeMismatch } from "../controllers/node-matching.ts";
import { isOver } from "../controllers/pods.ts";
import { type CommandLife, commandLife } from "../kubernetes/registry/container-command.ts";
import type { MissingConfiguration } from "./configuration.ts";
import { backOffStatus, nextRestart, runningStatus, terminatedStatus, waitingStatus } from "./container-status.ts";
import { type Initialization, initialize, initStatuses, stoppedInitStatuses } from "./init-containers.ts";
import { becomesReady, fatalProbe } from "./probes.ts";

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
  readonly missing: MissingConfiguration;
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
  if (objectsAt(pod, "status", "containerStatuses").length === 0) return created(pod, surroundings);
  if (textAt(pod, "status", "phase") === "Running" && failureOf(pod) !== "ImagePullBackOff") {
    return run(pod, surroundings);
  }
  const { now, missing } = surroundings;
  const unmounted = textAt(pod, "status", "podIP") === "" ? missing.ofVolumes() : undefined;
  if (unmounted !== undefined) return unlessReported(pod, unmountable(pod, unmounted, now));
  const initialization = initialize(pod, now, missing);
  const initialized = withInitStatuses(pod, initialization.statuses, now);
  if (initialization.obstacle !== undefined) {
    return unlessReported(pod, initializing(initialized, initialization.obstacle, surroundings));
  }
  const blocked = unstartable(initialized, surroundings);
  return blocked === undefined ? run(initialized, surroundings) : unlessReported(pod, blocked);
}

/** A pod that still waits for the same thing needs no new status and no further Event. */
function unlessReported(pod: KubernetesObject, step: PodStep): PodStep | undefined {
  const states = (status: JsonObject): JsonObject[] =>
    ["initContainerStatuses", "containerStatuses"]
      .flatMap((list) => objectsAt(status, list))
      .map((container) => objectAt(container, "state"));
  const isSame = jsonEquals(states(objectAt(pod, "status")), states(step.status));
  return isSame && step.nextMs === undefined ? undefined : step;
}

/** The next step of a pod whose containers can run. */
function run(pod: KubernetesObject, surroundings: PodSurroundings): PodStep | undefined {
  const life = lifeOf(pod);
  const policy = textAt(pod, "spec", "restartPolicy");
  const isRestarted = policy === "Always" || (policy === "OnFailure" && life.exitCode !== 0);
  const runsMs = Math.max(life.runsMs, surroundings.startMs);
  const endsAtOnce = failureOf(pod) === "CrashLoopBackOff" || (isRestarted && life.runsMs === 0);
  if (!endsAtOnce) {
    const since = runningSince(pod, life.container ?? objectsAt(pod, "spec", "containers")[0]);
    if (since === "") return started(pod, runsMs, surroundings);
    const leftMs = Date.parse(since) + runsMs - Date.parse(surroundings.now);
    if (leftMs > 0) return readyAgain(pod, leftMs, surroundings);
  }
  return isRestarted ? crashed(pod, life, surroundings) : ended(pod, life.exitCode, surroundings);
}

interface PodLife extends CommandLife {
  /** The container that exits. @default all */
  readonly container?: JsonObject;
  /** The probe that ends it. @default none */
  readonly probe?: string;
}

/**
 * Under `restartPolicy: Always`, the first container to exit decides, and an unrecognized command runs forever. Otherwise the
 * last one decides, and such a command succeeds.
 */
function lifeOf(pod: KubernetesObject): PodLife {
  if (failureOf(pod) === "CrashLoopBackOff") return { runsMs: 0, exitCode: 1 };
  const isService = textAt(pod, "spec", "restartPolicy") === "Always";
  const usual = { runsMs: isService ? Number.POSITIVE_INFINITY : 0, exitCode: 0 };
  const lives = objectsAt(pod, "spec", "containers").map((container): PodLife => {
    const [own, killed] = [commandLife(container) ?? usual, fatalProbe(container, pod)];
    return { container, ...(killed !== undefined && killed.runsMs < own.runsMs ? { ...killed, exitCode: 137 } : own) };
  });
  if (isService) return lives.reduce((first, life) => (life.runsMs < first.runsMs ? life : first), usual);
  return {
    runsMs: Math.max(0, ...lives.map(({ runsMs }) => runsMs)),
    exitCode: Math.max(0, ...lives.map(({ exitCode }) => exitCode)),
  };
}

function reportedStatus(pod: KubernetesObject, container: JsonObject | undefined): JsonObject | undefined {
  return objectsAt(pod, "status", "containerStatuses").find(({ name }) => name === container?.name);
}

function runningSince(pod: KubernetesObject, container: JsonObject | undefined): string {
  return textAt(reportedStatus(pod, container), "state", "running", "startedAt");
}

/** The status of a container that starts, starts again or goes on running. */
function running(pod: KubernetesObject, container: JsonObject, now: string): JsonObject {
  const { restartCount = 0, lastState = {} } = reportedStatus(pod, container) ?? {};
  const status = runningStatus(pod, container, runningSince(pod, container) || now);
  return { ...status, restartCount, lastState, ready: becomesReady(container, pod) };
}

function passesProbes(pod: KubernetesObject): boolean {
  return objectsAt(pod, "spec", "containers").every((container) => becomesReady(container, pod));
}

/** A running pod is ready once all its probes and readiness gates pass. */
function readiness(pod: KubernetesObject): { readonly status: "True" | "False"; readonly reason?: string } {
  if (!passesProbes(pod)) return notReady;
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

function containersOf(pod: KubernetesObject, status: (container: JsonObject) => JsonObject): JsonObject[] {
  return objectsAt(pod, "spec", "containers").map(status);
}

/** Records the statuses of the init containers, and the condition that follows from them. */
function withInitStatuses(pod: KubernetesObject, statuses: readonly JsonObject[], now: string): KubernetesObject {
  const names = statuses.filter(({ ready }) => ready !== true).map(({ name }) => name);
  const message = `containers with incomplete status: [${names.join(" ")}]`;
  const incomplete = { status: "False", reason: "ContainersNotInitialized", message } as const;
  const rest = statuses.length === 0 ? {} : { initContainerStatuses: statuses };
  return {
    ...pod,
    status: statusOf(pod, "Pending", { Initialized: names.length === 0 ? yes : incomplete }, now, rest),
  };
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

function uncreatedContainers(pod: KubernetesObject, message?: string): JsonObject[] {
  const reason = objectsAt(pod, "spec", "initContainers").length === 0 ? "ContainerCreating" : "PodInitializing";
  return containersOf(pod, (container) => waitingStatus(container, reason, message));
}

function created(pod: KubernetesObject, { now, startMs, hostIp }: PodSurroundings): PodStep {
  const conditions = {
    PodReadyToStartContainers: { status: "False" },
    Ready: notReady,
    ContainersReady: notReady,
    PodScheduled: yes,
  } as const;
  const rest = {
    hostIP: hostIp,
    hostIPs: [{ ip: hostIp }],
    startTime: now,
    containerStatuses: uncreatedContainers(pod),
  };
  return {
    status: statusOf(withInitStatuses(pod, initStatuses(pod), now), "Pending", conditions, now, rest),
    nextMs: startMs,
  };
}

function unmountable(pod: KubernetesObject, message: string, now: string): PodStep {
  return {
    status: statusOf(pod, "Pending", {}, now, { containerStatuses: uncreatedContainers(pod, message) }),
    event: { type: "Warning", reason: "FailedMount", message },
  };
}

/** The status of a pod that has its sandbox, while its containers wait. */
function pending(pod: KubernetesObject, containerStatuses: JsonObject[], surroundings: PodSurroundings): JsonObject {
  const rest = { ...addressesOf(pod, surroundings), containerStatuses };
  return statusOf(pod, "Pending", { PodReadyToStartContainers: yes }, surroundings.now, rest);
}

const backOffEvent = {
  type: "Warning",
  reason: "BackOff",
  message: "Back-off restarting failed container (simulated)",
} as const;

const probeEvent = (probe: string): PodStep["event"] => ({
  type: "Warning",
  reason: "Unhealthy",
  message: `${probe} probe failed (simulated)`,
});

const failedEvent = (why: string): PodStep["event"] => ({
  type: "Warning",
  reason: "Failed",
  message: `Error: ${why}`,
});

function initializing(
  pod: KubernetesObject,
  obstacle: NonNullable<Initialization["obstacle"]>,
  surroundings: PodSurroundings,
): PodStep {
  const status = pending(pod, uncreatedContainers(pod), surroundings);
  switch (obstacle.type) {
    case "running":
      return { status, nextMs: finite(obstacle.waitMs) };
    case "backOff":
      return { status, nextMs: obstacle.waitMs, event: backOffEvent };
    case "configuration":
      return { status, event: failedEvent(obstacle.message) };
    case "failed":
      return ended({ ...pod, status }, 1, surroundings);
  }
}

/** The step of an initialized pod that lacks an image or a part of its environment; `undefined` if it lacks neither. */
function unstartable(pod: KubernetesObject, surroundings: PodSurroundings): PodStep | undefined {
  if (failureOf(pod) === "ImagePullBackOff") {
    const statuses = containersOf(pod, (container) => {
      const message = `Back-off pulling image "${container.image}" (simulated, as ${failureAnnotation} asks)`;
      return waitingStatus(container, "ImagePullBackOff", message);
    });
    return { status: pending(pod, statuses, surroundings), event: failedEvent("ImagePullBackOff") };
  }
  const containers = objectsAt(pod, "spec", "containers");
  const problems = containers.map((container) => surroundings.missing.ofEnvironment(container));
  const first = problems.find((problem) => problem !== undefined);
  if (first === undefined) return undefined;
  const statuses = containers.map((container, index) => {
    const problem = problems[index];
    return waitingStatus(
      container,
      problem === undefined ? "ContainerCreating" : "CreateContainerConfigError",
      problem,
    );
  });
  return { status: pending(pod, statuses, surroundings), event: failedEvent(first) };
}

function addressesOf(pod: KubernetesObject, { hostIp, podIp }: Pick<PodSurroundings, "hostIp" | "podIp">): JsonObject {
  const present = textAt(pod, "status", "podIP");
  const ip = present !== "" ? present : valueAt(pod, "spec", "hostNetwork") === true ? hostIp : podIp();
  return ip === "" ? {} : { podIP: ip, podIPs: [{ ip }] };
}

function started(pod: KubernetesObject, runsMs: number, surroundings: PodSurroundings): PodStep {
  const { now } = surroundings;
  const isReady = passesProbes(pod);
  const conditions = {
    PodReadyToStartContainers: yes,
    Ready: readiness(pod),
    ContainersReady: isReady ? yes : notReady,
  };
  const containerStatuses = containersOf(pod, (container) => running(pod, container, now));
  const rest = { ...addressesOf(pod, surroundings), containerStatuses };
  return {
    status: statusOf(pod, "Running", conditions, now, rest),
    nextMs: finite(runsMs),
    event: isReady
      ? { reason: "Started", message: "The containers are simulated: nothing runs, and the pod is ready" }
      : probeEvent("Readiness"),
  };
}

function ended(
  pod: KubernetesObject,
  exitCode: number,
  surroundings: Pick<PodSurroundings, "now" | "hostIp" | "podIp">,
): PodStep {
  const { now } = surroundings;
  const over = { status: "False", reason: exitCode === 0 ? "PodCompleted" : "PodFailed" } as const;
  const startedAt = textAt(objectsAt(pod, "status", "containerStatuses")[0], "state", "running", "startedAt") || now;
  const containerStatuses =
    conditionOf(pod, "Initialized")?.status === "False"
      ? uncreatedContainers(pod)
      : containersOf(pod, (container) => terminatedStatus(pod, container, { exitCode, startedAt, finishedAt: now }));
  const initContainerStatuses = stoppedInitStatuses(pod, now);
  const conditions = { PodReadyToStartContainers: { status: "False" }, Ready: over, ContainersReady: over } as const;
  const rest = {
    ...addressesOf(pod, surroundings),
    ...(initContainerStatuses.length === 0 ? {} : { initContainerStatuses }),
    containerStatuses,
  };
  return { status: statusOf(pod, exitCode === 0 ? "Succeeded" : "Failed", conditions, now, rest) };
}

/** The status of a pod that was deleted while it ran. */
export function stoppedStatus(pod: KubernetesObject, now: string): JsonObject {
  const present = textAt(pod, "status", "podIP");
  return ended(pod, 1, { now, hostIp: "", podIp: () => present }).status;
}

function crashed(pod: KubernetesObject, life: PodLife, surroundings: PodSurroundings): PodStep {
  const { now } = surroundings;
  const exiting = life.container === undefined ? objectsAt(pod, "spec", "containers") : [life.container];
  const restart = nextRestart(reportedStatus(pod, exiting[0]));
  const exit = { exitCode: life.exitCode, startedAt: runningSince(pod, exiting[0]) || now, finishedAt: now };
  const containerStatuses = containersOf(pod, (container) =>
    exiting.includes(container) ? backOffStatus(pod, container, exit, restart) : running(pod, container, now),
  );
  const conditions = { PodReadyToStartContainers: yes, Ready: notReady, ContainersReady: notReady };
  return {
    status: statusOf(pod, "Running", conditions, now, { ...addressesOf(pod, surroundings), containerStatuses }),
    nextMs: restart.waitMs,
    event: life.probe === undefined ? backOffEvent : probeEvent(life.probe),
  };
}
