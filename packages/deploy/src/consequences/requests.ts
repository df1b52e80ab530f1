/** How much more or less CPU, memory and storage a change requests. Nothing here reads the cluster. */
import {
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  memberAt,
  numberAt,
  type ObjectKey,
  type ObjectRef,
  objectsAt,
  parseQuantity,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isWorkload } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { podSpecOf } from "./mounts.ts";
import { differencesOf, valueAfter } from "./outcome.ts";

/** An amount is negative if less is requested. */
export interface RequestChange {
  /** A DaemonSet requests on each `node`, and a Job or a CronJob during each `run`. @default all the time */
  readonly per?: "node" | "run" | undefined;
  readonly cpuMillis: number;
  readonly memoryBytes: number;
  readonly storageBytes: number;
}

interface Sized {
  readonly object: KubernetesObject;
  readonly pods: number;
}

const nothing: RequestChange = { cpuMillis: 0, memoryBytes: 0, storageBytes: 0 };

/** A tenant may ask for any number of replicas, and each has claims of its own. */
const maxClaims = 10_000;

export function findRequestChanges(
  changes: readonly Change[],
  live: ReadonlyMap<ObjectKey, KubernetesObject>,
  deleted: readonly KubernetesObject[],
): readonly RequestChange[] {
  const written = changes.filter(({ action, target }) => action !== "unchanged" && hasRequests(target.ref));
  const gone = deleted.filter((each) => hasRequests(refOf(each))).map(sized);
  const before = written.flatMap(({ target }) => live.get(target.key) ?? []).map(sized);
  const after = written.map((change) => sizedAfter(change, live.get(change.target.key)));
  const staying = [...live.values()].filter((each) => !deleted.includes(each) && isClaim(refOf(each))).map(sized);
  const storageBytes = storageChange(written, live, { before, after, gone, staying });
  return sumRequests([
    { ...nothing, storageBytes },
    ...[...before, ...gone].map(({ object, pods }) => requestsOf(object, -pods)),
    ...after.map(({ object, pods }) => requestsOf(object, pods)),
  ]);
}

/** Returns one entry for each `per` in which something changes. */
export function sumRequests(all: readonly RequestChange[]): readonly RequestChange[] {
  return ([undefined, "node", "run"] as const).flatMap((per) => {
    const some = all.filter((each) => each.per === per);
    const amounts = {
      cpuMillis: sum(some.map((each) => each.cpuMillis)),
      memoryBytes: sum(some.map((each) => each.memoryBytes)),
      storageBytes: sum(some.map((each) => each.storageBytes)),
    };
    return Object.values(amounts).some(Boolean) ? { ...(per && { per }), ...amounts } : [];
  });
}

function isClaim({ group, kind }: ObjectRef): boolean {
  return group === "" && kind === "PersistentVolumeClaim";
}

function hasRequests(ref: ObjectRef): boolean {
  return isWorkload(ref) || isClaim(ref);
}

function countField({ kind }: KubernetesObject): readonly string[] {
  if (kind === "CronJob") return ["spec", "jobTemplate", "spec", "parallelism"];
  return ["spec", kind === "Job" ? "parallelism" : "replicas"];
}

function sized(object: KubernetesObject): Sized {
  return { object, pods: numberAt(object, ...countField(object)) ?? 1 };
}

/** Autoscalers and webhooks have a say, so what the dry run leaves alone keeps its live value. */
function sizedAfter(change: Change, live: KubernetesObject | undefined): Sized {
  const { body } = change.target;
  if (live === undefined || change.action === "recreate") return sized(body);
  const isResized = differencesOf(change).some(({ path }) =>
    /\.(?:resources|restartPolicy|volumeClaimTemplates)\b|ontainers(?:\[[^\]]*\])?$/.test(path),
  );
  return {
    object: isResized || change.claims ? body : live,
    pods: Number(valueAfter(change, live, ...countField(live)) ?? 1),
  };
}

function requestsOf(object: KubernetesObject, pods: number): RequestChange {
  const pod = podSpecOf(object);
  return {
    per: object.kind === "DaemonSet" ? "node" : refOf(object).group === "batch" ? "run" : undefined,
    cpuMillis: Math.round(requestOfPod(pod, "cpu") * 1000) * pods,
    memoryBytes: Math.round(requestOfPod(pod, "memory")) * pods,
    storageBytes: 0,
  };
}

/** The most that the pod needs at any time. An init container runs beside the sidecars that come before it. */
function requestOfPod(pod: JsonObject, resource: string): number {
  let [sidecars, peak] = [0, 0];
  for (const container of objectsAt(pod, "initContainers")) {
    if (container.restartPolicy === "Always") sidecars += requestOf(container, resource);
    else peak = Math.max(peak, sidecars + requestOf(container, resource));
  }
  const running = sidecars + sum(objectsAt(pod, "containers").map((each) => requestOf(each, resource)));
  return amountOf(memberAt(pod, "resources", "requests", resource)) || Math.max(peak, running);
}

/** A limit without a request is the request. */
function requestOf(holder: JsonValue | undefined, resource: string): number {
  const at = (member: string): JsonValue | undefined => memberAt(holder, "resources", member, resource);
  return amountOf(at("requests") ?? at("limits"));
}

function storageChange(
  written: readonly Change[],
  live: ReadonlyMap<ObjectKey, KubernetesObject>,
  { before, after, gone, staying }: Record<"before" | "after" | "gone" | "staying", readonly Sized[]>,
): number {
  const isRetained = ({ object }: Sized, when: string): boolean =>
    object.kind === "StatefulSet" && textAt(object, "spec", "persistentVolumeClaimRetentionPolicy", when) !== "Delete";
  const retained = [
    ...before.filter((each) => isRetained(each, "whenScaled")),
    ...gone.filter((each) => isRetained(each, "whenDeleted")),
  ];
  const [had, has] = [claimsOf([...before, ...gone, ...staying]), claimsOf([...retained, ...staying, ...after])];
  for (const change of written) {
    // A live template keeps its first size, so only the dry run knows how its claims grow.
    const present = change.action === "recreate" ? undefined : live.get(change.target.key);
    for (const [name, size] of claimsOf(present?.kind === "StatefulSet" ? [sized(present)] : []))
      if (has.has(name)) has.set(name, size);
    for (const each of differencesOf(change)) {
      const [, claim] = /^storage of the claim (.*)/.exec(each.path) ?? [];
      if (claim === undefined || each.change !== "changed") continue;
      had.set(`${change.target.ref.namespace}/${claim}`, amountOf(each.before));
      has.set(`${change.target.ref.namespace}/${claim}`, amountOf(each.after));
    }
  }
  // A claim never shrinks.
  return sum([...has].map(([name, size]) => Math.max(size, had.get(name) ?? 0))) - sum([...had.values()]);
}

/** The size of each claim, by its namespace and name. */
function claimsOf(all: readonly Sized[]): Map<string, number> {
  const entries = all.flatMap(({ object, pods }) => {
    const { namespace, name } = object.metadata;
    const entry = (claim: string | undefined, { spec }: JsonObject): [string, number] => [
      `${namespace}/${claim}`,
      Math.round(requestOf(spec, "storage")),
    ];
    if (isClaim(refOf(object))) return [entry(name, object)];
    const first = numberAt(object, "spec", "ordinals", "start") ?? 0;
    return objectsAt(object, "spec", "volumeClaimTemplates").flatMap((template) =>
      Array.from({ length: Math.min(pods, maxClaims) }, (_, index) =>
        entry(`${textAt(template, "metadata", "name")}-${name}-${first + index}`, template),
      ),
    );
  });
  return new Map(entries);
}

function amountOf(value: JsonValue | undefined): number {
  try {
    const { unscaled, exponent } = parseQuantity(String(value ?? 0));
    return Math.min(Number(`${unscaled}e${exponent}`), 2 ** 63);
  } catch {
    return 0; // the server reports it
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((a, b) => a + b, 0);
}
