import { hasReason } from "@slipway/controller";
import {
  ApiStatusError,
  type Condition,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  objectsAt,
  type RequestOptions,
  removeCondition,
  setConditions,
  textsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch, shortenAroundRemedies } from "@slipway/objects/facts";
import { controllerFieldManager } from "../definition/names.ts";
import type { ReconcileOutcome } from "../definition/outcome.ts";

const maxMessageLength = 4_000;

/**
 * The conditions of an instance or a definition that report an outcome.
 * @param restarts whether the work begins anew, so that `Reconciling` counts its time from now
 */
export function conditionsFor(
  object: KubernetesObject,
  { state, reason, message }: ReconcileOutcome,
  now: string,
  restarts = false,
): readonly Condition[] {
  const { generation: observedGeneration } = object.metadata;
  const present = objectsAt(object, "status", "conditions") as readonly Condition[]; // only this controller writes them
  const said = { reason, message: shortenAroundRemedies(message, maxMessageLength).toWellFormed(), observedGeneration };
  const flag = (type: string, isTrue: boolean): Condition =>
    isTrue ? { type, status: "True", ...said } : { type, status: "False", reason, message: "", observedGeneration };
  const ready: Condition = {
    type: "Ready",
    status: state === "paused" ? "Unknown" : state === "ready" ? "True" : "False",
    ...said,
  };
  const changes = [ready, flag("Reconciling", state === "reconciling"), flag("Stalled", state === "stalled")];
  return setConditions(restarts ? removeCondition(present, "Reconciling") : present, changes, now);
}

/**
 * Writes a status if it differs. Returns `undefined` if the object is gone.
 *
 * @param guard what must not have changed: the object's incarnation, or all of it
 */
export async function writeStatus(
  object: KubernetesObject,
  status: JsonObject,
  client: KubeClient,
  { signal, guard }: RequestOptions & { readonly guard: "uid" | "resourceVersion" },
): Promise<KubernetesObject | undefined> {
  if (jsonEquals(object.status, status)) return object;
  const operations = [
    { op: guard === "uid" ? "test" : "replace", path: `/metadata/${guard}`, value: object.metadata[guard] ?? "" },
    { op: "add", path: "/status", value: status },
  ] as const;
  try {
    const ref = { ...refOf(object), subresource: "status" };
    return await client.patch(ref, operations, { fieldManager: controllerFieldManager, signal });
  } catch (error) {
    if (hasReason(error, "NotFound")) return undefined;
    throw error;
  }
}

/** Whether a write was refused for the object's size. kube-apiserver passes etcd's refusals on without a reason. */
export function isObjectTooLarge(error: unknown): boolean {
  if (!ApiStatusError.isApiStatusError(error)) return false;
  return (
    error.status.code === 413 ||
    (error.status.code === 500 && /request is too large|larger than max/.test(error.message))
  );
}

/** Adds or removes a finalizer. Rejects with a conflict if the object has changed since it was read. */
export async function setFinalizer(
  object: KubernetesObject,
  finalizer: string,
  isWanted: boolean,
  client: KubeClient,
  { signal }: RequestOptions,
): Promise<KubernetesObject> {
  const present = textsAt(object, "metadata", "finalizers");
  if (present.includes(finalizer) === isWanted) return object;
  const value = isWanted ? [...present, finalizer] : present.filter((each) => each !== finalizer);
  const operations = metadataPatch(object, { finalizers: value });
  return client.patch(refOf(object), operations, { fieldManager: controllerFieldManager, signal });
}
