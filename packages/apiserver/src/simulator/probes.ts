/** Predicts the probes that are sure to fail. All others pass. */
import { type JsonObject, type KubernetesObject, numberAt, objectAt, objectsAt } from "@slipway/objects";
import { commandLife } from "../kubernetes/registry/container-command.ts";

function fails(probe: JsonObject, pod: KubernetesObject): boolean {
  if (probe.exec !== undefined) return (commandLife(objectAt(probe, "exec"))?.exitCode ?? 0) !== 0;
  if ((probe.httpGet ?? probe.tcpSocket ?? probe.grpc) === undefined) return false;
  const sidecars = objectsAt(pod, "spec", "initContainers").filter(({ restartPolicy }) => restartPolicy === "Always");
  return ![...sidecars, ...objectsAt(pod, "spec", "containers")].some(mayListen);
}

/** Without a `command`, the image's entrypoint runs, which may do anything. */
function mayListen(container: JsonObject): boolean {
  const life = commandLife(container);
  return container.command === undefined || life === undefined || life.mayListen === true;
}

/** Whether a container passes its startup and readiness probes before it exits. */
export function becomesReady(container: JsonObject, pod: KubernetesObject): boolean {
  return ["startupProbe", "readinessProbe"].every((name) => {
    if (container[name] === undefined) return true;
    const delayMs = (numberAt(container, name, "initialDelaySeconds") ?? 0) * 1000;
    return (
      delayMs < (commandLife(container)?.runsMs ?? Number.POSITIVE_INFINITY) && !fails(objectAt(container, name), pod)
    );
  });
}

/** The probe for which a kubelet would kill a container, and when. */
export function fatalProbe(
  container: JsonObject,
  pod: KubernetesObject,
): { readonly probe: string; readonly runsMs: number } | undefined {
  for (const probe of ["Startup", "Liveness"]) {
    const settings = objectAt(container, `${probe.toLowerCase()}Probe`);
    const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = settings;
    const runsMs = (Number(initialDelaySeconds) + Number(periodSeconds) * Number(failureThreshold)) * 1000;
    if (fails(settings, pod)) return { probe, runsMs };
  }
  return undefined;
}
