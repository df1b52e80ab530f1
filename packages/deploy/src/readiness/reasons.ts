import {
  conditionOf,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  objectAt,
  type RequestOptions,
  selectorMatches,
  textAt,
} from "@slipway/objects";
import {
  type ContainerExit,
  describeExit,
  exitsOf,
  failedProbeOf,
  hasStatusCode,
  holdsUpRollout,
  isCustom,
  isInstance,
  type PodCause,
  podCauseOf,
  remedy,
} from "@slipway/objects/facts";
import { storableOutput } from "./container-output.ts";
import { pods, podsBelow } from "./pods-below.ts";
import { type Readiness, readinessOf } from "./readiness.ts";
import { type WayOutOptions, withWayOut } from "./ways-out.ts";

const replicaSets = { group: "apps", version: "v1", kind: "ReplicaSet" } as const;
const events = { group: "", version: "v1", kind: "Event" } as const;

const withPods: ReadonlySet<string> = new Set([
  "DaemonSet",
  "Deployment",
  "Job",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
]);

export type Reader = Pick<KubeClient, "get" | "list">;

/** Caches the answers of `client`, because all objects of a namespace need the same lists. */
export function readingOnce(client: Reader): Reader {
  const answers = new Map<string, unknown>();
  const once = <Answer>(question: readonly (string | undefined)[], ask: () => Promise<Answer>): Promise<Answer> => {
    const key = JSON.stringify(question);
    const known = answers.get(key) as Promise<Answer> | undefined; // a question has one type of answer
    if (known !== undefined) return known;
    const answer = ask();
    answers.set(key, answer);
    return answer;
  };
  return {
    get: (ref, options) => once([ref.group, ref.kind, ref.namespace, ref.name], () => client.get(ref, options)),
    // A list by labels concerns one object, so nobody would share it.
    list: (kind, options) =>
      options?.labelSelector !== undefined
        ? client.list(kind, options)
        : once([kind.group, kind.kind, options?.namespace, options?.fieldSelector], () => client.list(kind, options)),
  };
}

/** Why an object is not ready. The message is for people, and code decides by the cause. */
export interface Explanation {
  readonly message: string;
  /** What Kubernetes has reported, if the message quotes that. */
  readonly cause?: PodCause | undefined;
}

/** Refines the readiness of an object that is not ready, using its pods and events. What cannot be read is left out. */
export async function diagnose(
  object: KubernetesObject,
  readiness: Readiness,
  client: Reader,
  { leaving, ...options }: WayOutOptions,
): Promise<Readiness & Explanation> {
  if (readiness.state === "waiting" && (await awaitsConsumer(object, client, options).catch(() => false))) {
    return readinessOf(object, { awaitsConsumer: true });
  }
  const { message: reason, cause } = (await findExplanation(object, client, options).catch(() => undefined)) ?? {};
  const progress = readiness.message.replace(/\b(?:Available|Ready): (\d+)\/(\d+)$/, "$1 of $2 pods ready");
  // An event often repeats the message of the status, behind its reason.
  const isRepeated = progress !== "" && reason?.endsWith(progress) === true;
  // The old pods of a Deployment stay because of the new one's trouble, so their termination is not what it waits for.
  const lead = reason ? progress.replace(/\bPending termination: \d+$/, "a new pod is not ready") : progress;
  const message = [lead, isRepeated ? "" : reason].filter(Boolean).join(", ");
  return {
    ...readiness,
    cause,
    message: await withWayOut({ message, cause }, object, client, { ...options, leaving }),
  };
}

/** Explains from pods and events why an object is not ready, and what to do about a cause that lasts. */
export async function findReason(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions = {},
): Promise<string | undefined> {
  return (await explainUnready(object, client, options))?.message;
}

/** Like {@link findReason}, with the cause as data. */
export async function explainUnready(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions = {},
): Promise<Explanation | undefined> {
  const found = await findExplanation(object, client, options);
  return found && { ...found, message: await withWayOut(found, object, client, options) };
}

async function findExplanation(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<Explanation | undefined> {
  const { kind, metadata } = object;
  if (kind === "Pod") return (await worstOf([object], client, options)) ?? eventAbout([object], client, options);
  if (isCustom(object)) return (await findPodTrouble(object, client, options)) ?? eventAbout([object], client, options);
  if (!withPods.has(kind)) return eventAbout([object], client, options);
  const { namespace = "" } = metadata;
  // The condition names the quota or the policy that refuses pods.
  const refusal = conditionOf(object, "ReplicaFailure");
  if (refusal?.status === "True") return quote(refusal);
  const { owners, own } = await readWorkload(object, client, options);
  const unready = own.filter((pod) => readinessOf(pod).state !== "ready");
  const stuck = kind === "StatefulSet" ? unready.find((pod) => holdsUpRollout(pod, object)) : undefined;
  if (stuck !== undefined) {
    const command = remedy("DeleteJobOrPod", `pod ${stuck.metadata.name} -n ${namespace}`);
    const fact = `${stuck.metadata.name} has an earlier template, and a StatefulSet does not replace pods that are not ready`;
    const { message, cause } = (await worstOf([stuck], client, options)) ?? {};
    return { cause, message: [message, `${fact}. If it does not recover: ${command}`].filter(Boolean).join("; ") };
  }
  // Between two crashes, a workload and all its pods are ready.
  const trouble = await worstOf(readinessOf(object).state === "ready" ? own : unready, client, options);
  return trouble ?? eventAbout([...unready, ...(owners ?? []), object], client, options);
}

/** The worst trouble among the pods that an object owns, also through an operator's workloads. What cannot be read is left out. */
export async function findPodTrouble(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<Explanation | undefined> {
  if (isInstance(object)) return undefined; // its own message names it
  const isTroubled = (pod: KubernetesObject): boolean =>
    (pod.metadata.deletionTimestamp === undefined || isOnLostNode(pod)) &&
    readinessOf(pod).state !== "ready" &&
    (troubleOf(pod) !== undefined || claimsAwaitedBy(pod).length > 0);
  const own = isCustom(object) ? podsBelow(object, isTroubled, client, options) : podsOf(object, client, options);
  return worstOf((await own.catch(() => [])).filter(isTroubled), client, options);
}

/** The pods of a workload, or the pod itself. Other objects have none. */
export async function podsOf(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<readonly KubernetesObject[]> {
  if (object.kind === "Pod") return [object];
  return withPods.has(object.kind) ? (await readWorkload(object, client, options)).own : [];
}

async function readWorkload(
  object: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<{ readonly owners: readonly KubernetesObject[] | undefined; readonly own: readonly KubernetesObject[] }> {
  const owners = object.kind === "Deployment" ? await currentReplicaSets(object, client, options) : [object];
  const uids = new Set(owners?.map((owner) => owner.metadata.uid));
  const { items } = await client.list(pods, { namespace: object.metadata.namespace ?? "", signal: options.signal });
  const own = items.filter(({ metadata: { labels = {}, ownerReferences = [] } }) =>
    owners === undefined
      ? selectorMatches(objectAt(object, "spec", "selector"), labels) &&
        ownerReferences.every(({ kind, controller }) => !controller || kind === "ReplicaSet")
      : ownerReferences.some(({ uid }) => uids.has(uid)),
  );
  return { owners, own };
}

const storageClass = { group: "storage.k8s.io", version: "v1", kind: "StorageClass", namespace: "" } as const;

/** Whether the object is a claim that only binds once a pod uses it, and no pod does. */
export async function awaitsConsumer(
  claim: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<boolean> {
  const name = memberAt(claim, "spec", "storageClassName");
  if (claim.kind !== "PersistentVolumeClaim" || typeof name !== "string" || name === "") return false;
  const bindsLate = await client.get({ ...storageClass, name }, options).then(
    (found) => found?.volumeBindingMode === "WaitForFirstConsumer",
    // Users of a single namespace may not read classes.
    async () => (await eventsOf(claim, "reason=WaitForFirstConsumer", client, options)).length > 0,
  );
  return bindsLate && (await podsUsing(claim, client, options)).length === 0;
}

export async function podsUsing(
  { metadata: { namespace, name } }: KubernetesObject,
  client: Reader,
  { signal }: RequestOptions,
): Promise<readonly KubernetesObject[]> {
  const { items } = await client.list(pods, { namespace, signal });
  const isClaim = (volume: JsonObject): boolean => memberAt(volume, "persistentVolumeClaim", "claimName") === name;
  return items.filter((pod) => objects(memberAt(pod, "spec", "volumes")).some(isClaim));
}

const REVISION = "deployment.kubernetes.io/revision";

/** `undefined` without the right to list them. */
async function currentReplicaSets(
  { metadata }: KubernetesObject,
  client: Reader,
  { signal }: RequestOptions,
): Promise<readonly KubernetesObject[] | undefined> {
  const list = await client.list(replicaSets, { namespace: metadata.namespace, signal }).catch((error: unknown) => {
    if (!hasStatusCode(error, 403)) throw error;
  });
  return list?.items.filter(
    (set) =>
      (set.metadata.ownerReferences ?? []).some(({ uid }) => uid === metadata.uid) &&
      set.metadata.annotations?.[REVISION] === metadata.annotations?.[REVISION],
  );
}

/** Returns the most significant problem among the pods. */
async function worstOf(
  some: readonly KubernetesObject[],
  client: Reader,
  options: RequestOptions,
): Promise<Explanation | undefined> {
  const troubles = some.flatMap((pod) => {
    const trouble = troubleOf(pod);
    return trouble === undefined ? [] : [{ ...trouble, pod }];
  });
  const [worst] = troubles.sort((a, b) => a.rank - b.rank);
  const waiting = worst?.pod ?? some.find((pod) => claimsAwaitedBy(pod).length > 0);
  // The scheduler says only that a claim is unbound, or nothing while it waits for the volume.
  const claim = waiting && (await claimTrouble(waiting, client, options).catch(() => undefined));
  if (claim !== undefined) return { ...claim, message: `${waiting?.metadata.name}: ${claim.message}` };
  if (worst === undefined) return undefined;
  const { pod, message, cause, exit } = worst;
  const output = exit === undefined ? [] : storableOutput(exit, await findFailedProbe(exit, client, options));
  return { cause, message: [pod.metadata.name, message, ...output].join(": ") };
}

export async function findFailedProbe(
  exit: ContainerExit,
  client: Reader,
  options: RequestOptions,
): Promise<string | undefined> {
  return failedProbeOf(exit, await eventsOf(exit.pod, "type=Warning", client, options).catch(() => []));
}

interface Trouble extends Explanation {
  /** Lower is worse. */
  readonly rank: number;
  readonly exit?: ContainerExit | undefined;
}

/** A kubelet keeps `Ready` and `ContainersReady` in step, whereas the controller of nodes changes only the first. */
function isOnLostNode(pod: KubernetesObject): boolean {
  const [ready, containers] = ["Ready", "ContainersReady"].map((type) => conditionOf(pod, type));
  const hasGates = objects(memberAt(pod, "spec", "readinessGates")).length > 0;
  if (ready?.status === "False" && containers?.status === "True" && !hasGates) return true;
  return conditionOf(pod, "DisruptionTarget")?.reason === "DeletionByTaintManager";
}

function troubleOf(pod: KubernetesObject): Trouble | undefined {
  if (isOnLostNode(pod)) {
    // A StatefulSet, or a Job with a podFailurePolicy, replaces no pod that may still be running.
    const fact = `its node ${textAt(pod, "spec", "nodeName")} is lost or not ready`;
    return { rank: 0, message: `${fact} (if the machine is gone for good, delete the Node)` };
  }
  const status = isJsonObject(pod.status) ? pod.status : {};
  const exits = exitsOf(pod);
  const [trouble] = [status.initContainerStatuses, status.containerStatuses]
    .flatMap(objects)
    .sort((a, b) => Number(a.ready === true) - Number(b.ready === true))
    .flatMap(
      (container) =>
        containerTrouble(
          container,
          exits.find((exit) => exit.status === container),
        ) ?? [],
    );
  if (trouble !== undefined) return trouble;
  const unscheduled = objects(status.conditions).find(
    ({ type, status: value }) => type === "PodScheduled" && value === "False",
  );
  return unscheduled === undefined ? undefined : { rank: 3, ...quote(unscheduled) };
}

function containerTrouble(container: JsonObject, exit: ContainerExit | undefined): Trouble | undefined {
  const waiting = memberAt(container, "state", "waiting");
  if (isJsonObject(waiting) && waiting.reason !== "ContainerCreating" && waiting.reason !== "PodInitializing") {
    const why = exit === undefined ? "" : ` (${describeExit(exit)})`;
    const { message, cause } = quote(waiting);
    const rank = cause.fault === "crash" ? 1 : 0;
    // A kubelet repeats the pod's name, with its namespace and uid.
    const brief = message.replace(/ pod=\S+\([\w-]+\)/, "") + why;
    return { rank, message: brief, cause: exit && cause.fault === "crash" ? causeOfExit(exit, cause) : cause, exit };
  }
  const ended = { reason: textAt(exit?.terminated, "reason"), fault: "crash" } as const;
  return exit && { rank: 2, message: describeExit(exit), cause: causeOfExit(exit, ended), exit };
}

/** The reason of an exit, such as a lack of memory, says more than that the container has crashed. */
function causeOfExit({ terminated }: ContainerExit, crash: PodCause): PodCause {
  return { ...crash, fault: podCauseOf(textAt(terminated, "reason")).fault ?? crash.fault };
}

/** Explains with the reason and the message of a container's state, a condition or an Event. */
function quote(report: JsonObject): Explanation & { readonly cause: PodCause } {
  const [reason, message] = [textAt(report, "reason"), textAt(report, "message")];
  return { message: [reason, message].filter(Boolean).join(": "), cause: podCauseOf(reason, message) };
}

const claims = { group: "", version: "v1", kind: "PersistentVolumeClaim" } as const;

/** The names of a pod's claims, while it has no node. */
function claimsAwaitedBy(pod: KubernetesObject): readonly string[] {
  if (textAt(pod, "spec", "nodeName") !== "") return [];
  return objects(memberAt(pod, "spec", "volumes"))
    .map((volume) =>
      volume.ephemeral ? `${pod.metadata.name}-${volume.name}` : textAt(volume, "persistentVolumeClaim", "claimName"),
    )
    .filter((name) => name !== "");
}

/** Why a claim of a pod is not bound, unless the claim only waits for that pod. */
async function claimTrouble(
  pod: KubernetesObject,
  client: Reader,
  options: RequestOptions,
): Promise<Explanation | undefined> {
  for (const name of claimsAwaitedBy(pod)) {
    // The controller of kinds may list claims, but not get them.
    const { items } = await client.list(claims, { namespace: pod.metadata.namespace, signal: options.signal });
    const claim = items.find(({ metadata }) => metadata.name === name);
    if (claim === undefined || textAt(claim, "status", "phase") !== "Pending") continue;
    const event = await findEvent([claim], client, options);
    if (event === undefined || event.reason === "WaitForFirstConsumer" || event.reason === "WaitForPodScheduled")
      continue;
    const { message, cause } = quote(event);
    return { cause, message: `its claim ${name} is not bound: ${message}` };
  }
  return undefined;
}

async function eventAbout(
  some: readonly KubernetesObject[],
  client: Reader,
  options: RequestOptions,
): Promise<Explanation | undefined> {
  const event = await findEvent(some, client, options);
  return event && quote(event);
}

/** The latest Warning event of the first object that has one, or else a Normal event that names a cause. */
async function findEvent(
  some: readonly KubernetesObject[],
  client: Reader,
  options: RequestOptions,
): Promise<KubernetesObject | undefined> {
  for (const object of some) {
    // The Events of a kind's instance only repeat its earlier conditions.
    const last = (await eventsOf(object, "type=Warning", client, options)).findLast(isNotOurs);
    if (last !== undefined) return last;
  }
  for (const object of some.filter(tellsInNormalEvents)) {
    const selector = `type=Normal,involvedObject.kind=${object.kind}`;
    const last = latestOf((await eventsOf(object, selector, client, options)).filter(isNotOurs));
    if (last !== undefined && !routineReasons.has(last.reason)) return last;
  }
  return undefined;
}

function isNotOurs(event: KubernetesObject): boolean {
  return memberAt(event, "source", "component") !== "slipway-controller";
}

/** The Normal events of other objects say what has been done, or repeat a condition. */
function tellsInNormalEvents(object: KubernetesObject): boolean {
  if (isCustom(object)) return !isInstance(object) && objects(memberAt(object, "status", "conditions")).length === 0;
  if (object.kind === "Pod") return textAt(object, "status", "phase") === "Pending";
  return object.kind === "PersistentVolumeClaim" || object.kind === "Service";
}

/** They report a step that is over. */
const routineReasons: ReadonlySet<unknown> = new Set([
  "AddedInterface",
  "Created",
  "EnsuredLoadBalancer",
  "ProvisioningSucceeded",
  "Pulled",
  "Scheduled",
  "Started",
  "SuccessfulAttachVolume",
  "Type",
]);

/** An event that recurs keeps its place in the list. */
function latestOf(some: readonly KubernetesObject[]): KubernetesObject | undefined {
  const timeOf = (event: KubernetesObject): number =>
    Date.parse(textAt(event, "lastTimestamp") || textAt(event, "eventTime")) || 0;
  return some.toSorted((a, b) => timeOf(a) - timeOf(b)).at(-1);
}

/** Filters by uid here, so that all objects of a namespace share one list. */
async function eventsOf(
  { metadata: { namespace = "default", uid } }: KubernetesObject,
  fieldSelector: string,
  client: Reader,
  { signal }: RequestOptions,
): Promise<readonly KubernetesObject[]> {
  const { items } = await client.list(events, { namespace, fieldSelector, signal });
  return items.filter((event) => memberAt(event, "involvedObject", "uid") === uid);
}

function objects(value: JsonValue | undefined): readonly JsonObject[] {
  return isJsonArray(value) ? value.filter(isJsonObject) : [];
}
