import { type JsonObject, type KubernetesObject, numberAt, textAt } from "@slipway/objects";
import { commandLife } from "../kubernetes/registry/container-command.ts";

/** The status of one container in each of its states, as a kubelet reports it. */

export function waitingStatus(container: JsonObject, reason: string, message?: string): JsonObject {
  return {
    name: textAt(container, "name"),
    state: { waiting: { reason, ...(message === undefined ? {} : { message }) } },
    lastState: {},
    ready: false,
    restartCount: 0,
    image: textAt(container, "image"),
    imageID: "",
    started: false,
  };
}

export function runningStatus(pod: KubernetesObject, container: JsonObject, startedAt: string): JsonObject {
  return { ...createdStatus(pod, container), state: { running: { startedAt } }, ready: true, started: true };
}

export interface Exit {
  readonly exitCode: number;
  readonly startedAt: string;
  readonly finishedAt: string;
}

export function terminatedStatus(pod: KubernetesObject, container: JsonObject, exit: Exit): JsonObject {
  return { ...createdStatus(pod, container), state: terminated(pod, container, exit) };
}

const firstBackOffMs = 10_000;
const lastBackOffMs = 300_000;

/** The restart count and the back-off after a container with this status has exited once more. */
export function nextRestart(before: JsonObject | undefined): { readonly count: number; readonly waitMs: number } {
  const count = (numberAt(before, "restartCount") ?? 0) + 1;
  return { count, waitMs: Math.min(firstBackOffMs * 2 ** (count - 1), lastBackOffMs) };
}

export function backOffStatus(
  pod: KubernetesObject,
  container: JsonObject,
  exit: Exit,
  { count, waitMs }: ReturnType<typeof nextRestart>,
): JsonObject {
  const { namespace, name, uid } = pod.metadata;
  const message = `back-off ${goSeconds(waitMs / 1000)} restarting failed container=${container.name} pod=${name}_${namespace}(${uid})`;
  return {
    ...createdStatus(pod, container),
    state: { waiting: { reason: "CrashLoopBackOff", message } },
    lastState: terminated(pod, container, exit),
    restartCount: count,
  };
}

function createdStatus(pod: KubernetesObject, container: JsonObject): JsonObject {
  const imageID = `simulated://${textAt(container, "image")}`;
  return { ...waitingStatus(container, ""), imageID, containerID: containerId(pod, container) };
}

function terminated(pod: KubernetesObject, container: JsonObject, exit: Exit): JsonObject {
  const reason = exit.exitCode === 0 ? "Completed" : "Error";
  const life = commandLife(container);
  const usesLog = container.terminationMessagePolicy === "FallbackToLogsOnError" && exit.exitCode !== 0;
  const message = life?.message ?? (usesLog ? life?.log?.join("\n") : undefined);
  return { terminated: { ...exit, reason, ...(message && { message }), containerID: containerId(pod, container) } };
}

function containerId({ metadata }: KubernetesObject, container: JsonObject): string {
  return `simulated://${metadata.uid}/${container.name}`;
}

/** Formats seconds as a Go duration: `10s`, `1m20s`. */
function goSeconds(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  return minutes === 0 ? `${seconds}s` : `${minutes}m${seconds % 60}s`;
}
