import { badRequest, type JsonObject, type KubernetesObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { commandLife } from "./container-command.ts";

/**
 * Makes up a log from a container's status, in which every line says that it is simulated. It ends at once, even when followed.
 *
 * @returns `undefined` if no node has reported on the container
 */
export function simulatedLog(pod: KubernetesObject, query: URLSearchParams): string | undefined {
  const name = query.get("container") || textAt(objectsAt(pod, "spec", "containers")[0], "name");
  const status = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"]
    .flatMap((list) => objectsAt(pod, "status", list))
    .find((each) => each.name === name);
  if (status === undefined) return undefined;
  const isPrevious = ["true", "1"].includes(query.get("previous") ?? "");
  const subject = `container "${name}" in pod "${pod.metadata.name}"`;
  const container = ["containers", "initContainers"]
    .flatMap((list) => objectsAt(pod, "spec", list))
    .find((each) => each.name === name);
  const echoed = commandLife(container ?? {})?.log ?? [];
  const lines =
    (isPrevious ? undefined : linesOf(objectAt(status, "state"), echoed)) ??
    linesOf(objectAt(status, "lastState"), echoed);
  if (lines === undefined) {
    const reason = textAt(status, "state", "waiting", "reason");
    throw badRequest(isPrevious ? `${subject} has not run before` : `${subject} has not started yet: ${reason}`);
  }
  return [`No program runs in ${subject}.`, ...lines].map((line) => `[simulated] ${line}\n`).join("");
}

/** `undefined` for a container that is waiting. */
function linesOf({ running, terminated }: JsonObject, echoed: readonly string[]): string[] | undefined {
  if (running !== undefined) return [`Started at ${textAt(running, "startedAt")}.`];
  if (terminated === undefined) return undefined;
  const { startedAt, finishedAt, exitCode } = objectAt(terminated);
  return [`Started at ${startedAt}.`, ...echoed, `Exited with code ${exitCode} at ${finishedAt}.`];
}
