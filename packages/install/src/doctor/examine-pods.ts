import { readinessOf } from "@slipway/deploy";
import { explainUnready } from "@slipway/deploy/engine";
import { numberAt } from "@slipway/objects";
import { isRefusedPod, type PodCause } from "@slipway/objects/facts";
import { deploymentKind, type InstallationPlace } from "../read-installation.ts";
import { error, type Finding, warning } from "./finding.ts";

/** A Deployment of Slipway, whose pods have its name as their label `app`. */
export interface Workload {
  readonly name: string;
  readonly role: "server" | "controller";
  /** The command that installs it. */
  readonly install: string;
}

/** An error if none of the workload's pods is ready, and a warning if only some are. */
export async function checkPods({ client, namespace }: InstallationPlace, workload: Workload): Promise<Finding[]> {
  const { name, role } = workload;
  const deployment = await client.get({ ...deploymentKind, namespace, name });
  if (deployment === undefined) return []; // other checks report that, where it matters
  const ref = `Deployment/${namespace}/${name}`;
  const wanted = numberAt(deployment, "spec", "replicas") ?? 1;
  if (wanted === 0) {
    const scale = `kubectl scale -n ${namespace} deployment/${name} --replicas=2`;
    return [error(`${ref}: spec.replicas is 0, so no ${role} runs`, `Start it: ${scale}`)];
  }
  const { state, message } = readinessOf(deployment);
  if (state === "ready") return [];
  const ready = numberAt(deployment, "status", "readyReplicas") ?? 0;
  const fact = ready < wanted ? `${ready} of ${wanted} pods are ready` : "its rollout is not complete";
  const { message: reason = message, cause } = (await explainUnready(deployment, client)) ?? {};
  return [(ready === 0 ? error : warning)(`${ref}: ${fact}: ${reason}`, remedyFor(cause, namespace, workload))];
}

function remedyFor(cause: PodCause | undefined, namespace: string, { name, install }: Workload): string {
  const pods = `-n ${namespace} -l app=${name}`;
  if (cause && isRefusedPod(cause)) return `Make the namespace admit the pods: kubectl describe replicasets ${pods}`;
  switch (cause?.fault) {
    case "image":
      return `Push the image where the nodes can pull it, or name another with ${install} --image.`;
    case "memory":
      return "Raise the memory limit of the Deployment.";
    case "crash":
      return `Read why it ended: kubectl logs ${pods} --previous`;
    case "probe":
      return `Read what it waits for: kubectl logs ${pods}`;
    case "unscheduled":
      return "Add a node that fits the pods, or make room on one.";
    default:
      return `Check the pods: kubectl describe pods ${pods}`;
  }
}
