/**
 * What to do about a wait that does not end by itself. Kubernetes names these causes only in the texts of conditions and Events, so
 * they decide nothing but the advice.
 */
import {
  formatReference,
  type KubeClient,
  type KubernetesObject,
  listAt,
  memberAt,
  numberAt,
  type ObjectRef,
  type RequestOptions,
  textAt,
} from "@slipway/objects";
import { isInstance, isWorkload, type PodCause, remedy, shellWord, splitRemedies } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import { adviseOnClass, isSimulatedClass, simulatedProvisioner } from "../model/class-advice.ts";

export interface WayOutOptions extends RequestOptions {
  /** The objects that are pruned once the wait is over. @default none */
  readonly leaving?: readonly ObjectRef[] | undefined;
}

const missingClasses: readonly (readonly [string, RegExp])[] = [
  ["StorageClass", /storageclass\.storage\.k8s\.io "([^"]+)" not found/],
  ["PriorityClass", /no PriorityClass with name (\S+) was found/],
  ["RuntimeClass", /RuntimeClass "([^"]+)" not found/],
];

const ownClaim = "Give it a claim of its own, whose volume starts empty";

/** What a pod may need while other pods have it, and the way out that stops none of them. */
const shortages: readonly (readonly [RegExp, string])[] = [
  [/exceeded quota: (?![^:]*requested: \S*(?:persistentvolumeclaims|requests\.storage))/, "Raise the quota"],
  [/Insufficient \S+(?:[,.]|$)|Too many pods|didn't have free ports|anti-affinity rules/, "Add a node"],
  [/Multi-Attach error|ReadWriteOncePod access mode/, ownClaim],
];

const others: readonly (readonly [RegExp, string])[] = [
  [/exceeded quota: /, "Raise the quota, or delete claims that are no longer needed"],
  [/failed quota: .* must specify/, "Set these for each container, or give the namespace a LimitRange with defaults"],
  [/violates PodSecurity/, "Correct the pod, or the namespace's label pod-security.kubernetes.io/enforce"],
  [/no storage class is set/, "Set the claim's storageClassName, or make a StorageClass the default"],
  [/didn't match Pod's node affinity\/selector/, "Label a node, or change the nodeSelector or the affinity"],
  [
    /0\/(\d+) nodes are available: \1 node\(s\) had untolerated taint/,
    "Unless the taint is about to go, add a toleration or another node",
  ],
  [
    /\b(?:secret|configmap|persistentvolumeclaim|serviceaccount) "[^"]+" not found/,
    "Unless something is about to create it, create it or correct the name",
  ],
  [
    /^the load balancer has no address yet$/,
    "If the cluster has no controller for load balancers, install one, or use the type ClusterIP or NodePort",
  ],
];

/** Adds the way out to the message of an object that is not ready, if its cause is known to last. */
export async function withWayOut(
  { message, cause }: { readonly message: string; readonly cause?: PodCause | undefined },
  object: KubernetesObject,
  reader: Pick<KubeClient, "get">,
  { leaving = [], signal }: WayOutOptions,
): Promise<string> {
  // An instance has the advice for its child already, and a command has to end its message.
  if (isInstance(object) || splitRemedies(message).remedies.length > 0) return message;
  const wayOut =
    (await findClassAdvice(message, reader, signal)) ??
    (await findShortageAdvice(message, object, reader, { leaving, signal })) ??
    (cause?.fault === "image" ? "Check the image's name and tag, and the pull secret" : undefined) ??
    others.find(([pattern]) => pattern.test(message))?.[1];
  return wayOut === undefined ? message : `${message.replace(/\.$/, "")}. ${wayOut}`;
}

async function findClassAdvice(
  message: string,
  reader: Pick<KubeClient, "get">,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  // The controller of kinds may get classes, but not list them.
  const simulated = { group: "storage.k8s.io", version: "v1", kind: "StorageClass", namespace: "", name: "simulated" };
  const isSimulated = (): Promise<boolean> => reader.get(simulated, { signal }).then(isSimulatedClass, () => false);
  for (const [kind, pattern] of missingClasses) {
    const name = pattern.exec(message)?.[1];
    if (name !== undefined) return adviseOnClass(kind, name, await isSimulated());
  }
  const provisioner = /external provisioner ['"]([^'"]+)['"]/.exec(message)?.[1] ?? simulatedProvisioner;
  if (provisioner === simulatedProvisioner || !(await isSimulated())) return undefined;
  return `slipway dev runs no such provisioner. Create the StorageClass again, with provisioner: ${simulatedProvisioner}`;
}

async function findShortageAdvice(
  message: string,
  object: KubernetesObject,
  reader: Pick<KubeClient, "get">,
  { leaving = [], signal }: WayOutOptions,
): Promise<string | undefined> {
  const harmless = shortages.find(([pattern]) => pattern.test(message))?.[1];
  if (harmless === undefined) return undefined;
  const { namespace = "" } = object.metadata;
  const workloads = leaving.filter((ref) => ref.namespace === namespace && isWorkload(ref));
  const traitsOf = harmless === ownClaim ? claimsOf : mainImageOf;
  const traits = traitsOf(object);
  const found = await Promise.all(workloads.map((ref) => reader.get(ref, { signal }).catch(() => undefined)));
  const holders = workloads.filter((_, index) => traitsOf(found[index]).some((trait) => traits.includes(trait)));
  const prunedLater = (refs: readonly ObjectRef[]): string =>
    `The pods of ${listFirst(refs.map(formatReference), 3)} are pruned only once the set is ready`;
  if (holders.length > 0) {
    const words = holders.map(({ kind, name }) => shellWord(`${kind.toLowerCase()}/${name}`));
    const command = remedy("DeleteJobOrPod", `${words.join(" ")} -n ${shellWord(namespace)}`);
    const cost = "with downtime until the new pods are ready";
    return `${prunedLater(holders)}. ${harmless}, or stop them first, ${cost}: ${command}`;
  }
  if (!keepsAllOldPods(object)) {
    const fact = workloads.length > 0 && harmless !== ownClaim ? `${prunedLater(workloads)}. ` : "";
    return `${fact}${harmless}, or stop other pods`;
  }
  const fact = "Its old pods stop only once a new one is ready";
  return `${fact}. ${harmless}, or let one stop first: set spec.strategy.rollingUpdate.maxUnavailable to 1`;
}

function podListOf(object: KubernetesObject | undefined, name: string): ReturnType<typeof listAt> {
  return listAt(memberAt(object, "spec", "template", "spec") ?? memberAt(object, "spec"), name);
}

function claimsOf(object: KubernetesObject | undefined): string[] {
  return podListOf(object, "volumes").flatMap((volume) => textAt(volume, "persistentVolumeClaim", "claimName") || []);
}

/** A workload that was renamed still runs the same image, perhaps in another version. */
function mainImageOf(object: KubernetesObject | undefined): string[] {
  const containers = podListOf(object, "containers").slice(0, 1);
  return containers.map((container) => textAt(container, "image").replace(/(?::[^/@]*)?(?:@.*)?$/, ""));
}

/** The default of 25% is rounded down, so it lets no pod go from up to three replicas. */
function keepsAllOldPods(object: KubernetesObject): boolean {
  if (object.kind !== "Deployment" || textAt(object, "spec", "strategy", "type") !== "RollingUpdate") return false;
  const count = (...path: string[]): number => numberAt(object, ...path) ?? 0;
  const limit = String(memberAt(object, "spec", "strategy", "rollingUpdate", "maxUnavailable"));
  const most = limit.endsWith("%") ? (Number.parseInt(limit, 10) * count("spec", "replicas")) / 100 : Number(limit);
  return most < 1 && count("status", "replicas") > count("status", "updatedReplicas");
}
