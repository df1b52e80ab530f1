import {
  ApiStatusError,
  type JsonPatchOperation,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  type PropagationPolicy,
} from "@slipway/objects";
import type { Change } from "./change.ts";
import type { AppliedAction } from "./events.ts";
import { managedFieldsOf } from "./managed-fields.ts";
import { ownerOf } from "./owners.ts";
import { takeOverPatch, versionPatch } from "./take-over.ts";
import { type DeployHost, withRetries } from "./timing.ts";

export interface ApplyContext {
  readonly client: KubeClient;
  readonly host: DeployHost;
  readonly manager: string;
  readonly takesFrom: readonly string[];
  readonly signal?: AbortSignal | undefined;
}

export interface Applied {
  readonly action: AppliedAction;
  /** The object that the server returned. */
  readonly object: KubernetesObject;
}

/** Executes a change. Returns `undefined` if it needs no write. */
export async function applyChange(change: Change, context: ApplyContext): Promise<Applied | undefined> {
  switch (change.action) {
    case "unchanged":
    case "blocked":
      return undefined;
    case "create":
      if (change.after !== undefined) await untilGone(change.target.ref, change.after.metadata.uid, context);
      return { action: "created", object: await apply(change.target.body, false, context) };
    case "change":
      await moveVersions(change.target.ref, change.live, change.target.body.apiVersion, context);
      return { action: "changed", object: await apply(change.body, change.force, context) };
    case "adopt":
      await takeOver(change.target.ref, context);
      return { action: "adopted", object: await apply(change.body, change.force, context) };
    case "recreate":
      return { action: "recreated", object: await recreate(change, context) };
  }
}

function apply(body: KubernetesObject, force: boolean, context: ApplyContext): Promise<KubernetesObject> {
  const { client, manager: fieldManager, signal } = context;
  return client.apply(body, { fieldManager, force, signal });
}

/** Patches the live object, retrying on conflict. Does nothing if the object is gone. */
export async function patchLive(
  ref: ObjectRef,
  patchOf: (live: KubernetesObject) => readonly JsonPatchOperation[] | undefined,
  { client, host, manager: fieldManager, signal }: Omit<ApplyContext, "takesFrom">,
): Promise<void> {
  const attempt = async (): Promise<void> => {
    const live = await client.get(ref, { signal });
    const patch = live === undefined ? undefined : patchOf(live);
    if (patch !== undefined) await client.patch(ref, patch, { fieldManager, signal });
  };
  try {
    await withRetries(attempt, { host, signal });
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 404) throw error;
  }
}

/** Takes ownership of the fields from kubectl apply and the previous tool, so that our apply can remove them. */
function takeOver(ref: ObjectRef, context: ApplyContext): Promise<void> {
  const { manager, takesFrom } = context;
  return patchLive(
    ref,
    (live) =>
      takeOverPatch(live, { manager, from: new Set([...takesFrom, ...(ownerOf(live, manager)?.managers ?? [])]) }),
    context,
  );
}

/** For custom kinds a new version may have fields that the old one did not declare. */
async function moveVersions(
  ref: ObjectRef,
  { metadata }: KubernetesObject,
  apiVersion: string,
  context: ApplyContext,
): Promise<void> {
  if (!ref.group.includes(".") || ref.group.endsWith(".k8s.io")) return;
  const live = { apiVersion, kind: ref.kind, metadata };
  if (managedFieldsOf(live).every((entry) => entry.apiVersion === apiVersion)) return;
  await patchLive(ref, (current) => versionPatch(current, apiVersion), context);
}

async function recreate(
  { target, live }: Extract<Change, { action: "recreate" }>,
  context: ApplyContext,
): Promise<KubernetesObject> {
  const { client, signal } = context;
  const { ref, body } = target;
  // The pods of a StatefulSet stay, and its successor takes them over.
  const propagationPolicy: PropagationPolicy = ref.kind === "StatefulSet" ? "Orphan" : "Foreground";
  const { uid } = live.metadata;
  await deleteObject(client, ref, uid, propagationPolicy, signal);
  await untilGone(ref, uid, context);
  return apply(body, false, context);
}

/** Deletes the object with this uid. Does nothing if it is already gone or has been recreated. */
export async function deleteObject(
  client: KubeClient,
  ref: ObjectRef,
  uid: string | undefined,
  propagationPolicy: PropagationPolicy,
  signal?: AbortSignal,
): Promise<void> {
  try {
    await client.delete(ref, { preconditions: { uid }, propagationPolicy, signal });
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error)) throw error;
    const { code, message = "" } = error.status;
    if (code !== 404 && !(code === 409 && message.includes("UID in the precondition"))) throw error;
  }
}

/** The polling interval while waiting for a deletion, in milliseconds. */
const LOOK_MS = 200;

/** Resolves when this incarnation of an object is gone. */
export async function untilGone(
  ref: ObjectRef,
  uid: string | undefined,
  { client, host, signal }: Pick<ApplyContext, "client" | "host" | "signal">,
  onHeld: (live: KubernetesObject, waitedMs: number) => void = () => {},
): Promise<void> {
  const startMs = host.now().getTime();
  for (let delayMs = LOOK_MS; ; delayMs = Math.min(delayMs * 1.5, 2_000)) {
    const live = await client.get(ref, { signal });
    if (live === undefined || live.metadata.uid !== uid) return;
    onHeld(live, host.now().getTime() - startMs);
    await host.sleep(delayMs, signal);
  }
}
