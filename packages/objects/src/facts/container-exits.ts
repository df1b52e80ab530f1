/** What the status of a pod says about the containers that have ended. */

import { numberAt, objectsAt, textAt } from "../json/fields.ts";
import { isJsonObject, type JsonObject } from "../json/json.ts";
import { memberAt } from "../json/member-at.ts";
import type { KubernetesObject } from "../meta/object.ts";

export interface ContainerExit {
  readonly pod: KubernetesObject;
  readonly container: string;
  readonly status: JsonObject;
  /** The latest `terminated` state. */
  readonly terminated: JsonObject;
  /** Whether that is the `lastState`. */
  readonly isPrevious: boolean;
}

/** The last exit of each container that has failed or is restarted. A container that has done its work has none. */
export function exitsOf(pod: KubernetesObject): readonly ContainerExit[] {
  return ["initContainerStatuses", "containerStatuses"].flatMap((list) =>
    objectsAt(pod, "status", list).flatMap((status) => {
      const present = memberAt(status, "state", "terminated");
      const terminated = present ?? memberAt(status, "lastState", "terminated");
      const mustRun = list === "containerStatuses" && textAt(pod, "spec", "restartPolicy") === "Always";
      if (!isJsonObject(terminated) || (memberAt(present, "exitCode") === 0 && !mustRun)) return [];
      return [{ pod, container: textAt(status, "name"), status, terminated, isPrevious: present === undefined }];
    }),
  );
}

export function describeExit({ terminated: { reason = "Error", exitCode } }: ContainerExit): string {
  return `${reason}, exit code ${exitCode}`;
}

/** In milliseconds. */
const crashLoop = {
  /** An exit after a longer run is a mishap, not a loop. */
  longestRun: { first: 60_000, later: 300_000 },
  margin: { perRestart: 10_000, most: 60_000 },
} as const;

/**
 * How long a restarted container must still run until it has left its crash loop, in milliseconds. It has to outlast its
 * previous run clearly, because a program that fails after 20 seconds is ready in between.
 */
export function untilSteadyMs({ pod, status, terminated }: ContainerExit, now: Date): number {
  if (pod.metadata.deletionTimestamp !== undefined || textAt(pod, "status", "phase") !== "Running") return 0;
  const { longestRun, margin } = crashLoop;
  const restarts = numberAt(status, "restartCount") ?? 0;
  const ranMs = Date.parse(textAt(terminated, "finishedAt")) - Date.parse(textAt(terminated, "startedAt")) || 0;
  if (ranMs > (restarts > 1 ? longestRun.later : longestRun.first)) return 0;
  const runsMs = now.getTime() - Date.parse(textAt(status, "state", "running", "startedAt")) || 0;
  return Math.max(1.5 * ranMs + Math.min(restarts * margin.perRestart, margin.most) - runsMs, 0);
}

/** The exit codes of a process that is told to stop, or is killed. */
const stopped: readonly unknown[] = [0, 137, 143];

/** The kubelet's report of a probe that has ended the container. A startup probe also fails while a sound container starts. */
export function failedProbeOf(
  { container, terminated }: ContainerExit,
  warnings: readonly KubernetesObject[],
): string | undefined {
  if (terminated.reason === "OOMKilled") return undefined;
  const messages = warnings
    .filter(({ reason }) => reason === "Unhealthy")
    .filter((event) => (/\{(.*)\}/.exec(textAt(event, "involvedObject", "fieldPath"))?.[1] ?? container) === container)
    .map((event) => textAt(event, "message"));
  const last = (probe: string): string | undefined => messages.findLast((text) => text.startsWith(`${probe} probe`));
  return last("Liveness") ?? (stopped.includes(terminated.exitCode) ? last("Startup") : undefined);
}
