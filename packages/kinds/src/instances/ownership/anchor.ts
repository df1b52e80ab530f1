/**
 * An orphan deletion leaves no trace on the instance, and children with a second owner look the same after a foreground one.
 * An instance with such children or cluster-scoped ones therefore owns an empty ControllerRevision: its anchor.
 */
import { hasReason } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { isOwnedBy } from "@slipway/objects/facts";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { controllerFieldManager } from "../../definition/names.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ifForbidden } from "../cluster/faults.ts";
import { briefFaultMs } from "../timing.ts";

/** What has become of an instance's anchor. A foreground deletion and a terminating namespace delete the anchor before the instance. */
export type AnchorState = "owned" | "orphaned" | "missing";

function anchorOf({ metadata: { namespace = kindsNamespace, uid } }: KubernetesObject): ObjectRef {
  return { ...controllerRevisions, namespace, name: `slipway-anchor-${uid}` };
}

export async function readAnchor(instance: KubernetesObject, { options }: RunningKind): Promise<AnchorState> {
  const anchor = await options.client.get(anchorOf(instance), { signal: options.signal });
  if (anchor === undefined) return "missing";
  return isOwnedBy(instance, anchor) ? "owned" : "orphaned";
}

/** When each kind was last refused the right to anchors. That does not last, because its role may arrive after its definition. */
const refusals = new WeakMap<RunningKind, { readonly generation: number | undefined; readonly untilMs: number }>();

/**
 * Whether the controller may make anchors for a kind. One that version 0.1 has published may lack the right, unless it
 * has hooks or charts.
 */
export async function mayAnchor(instance: KubernetesObject, kind: RunningKind): Promise<boolean> {
  const [{ generation }, nowMs] = [kind.state.definition.metadata, kind.options.host.now().getTime()];
  const refusal = refusals.get(kind);
  if (refusal !== undefined && refusal.generation === generation && nowMs < refusal.untilMs) return false;
  const isAllowed = await readAnchor(instance, kind).then(
    () => true,
    ifForbidden(() => false),
  );
  if (!isAllowed) refusals.set(kind, { generation, untilMs: nowMs + briefFaultMs });
  return isAllowed;
}

export async function ensureAnchor(instance: KubernetesObject, kind: RunningKind): Promise<void> {
  if ((await readAnchor(instance, kind)) !== "missing") return;
  const { client, signal } = kind.options;
  const ref = anchorOf(instance);
  const { name = "", uid = "" } = instance.metadata;
  const metadata = {
    namespace: ref.namespace,
    name: ref.name,
    // A restored instance has another uid, and gets an anchor of its own.
    labels: { "velero.io/exclude-from-backup": "true" },
    ownerReferences: [{ apiVersion: instance.apiVersion, kind: instance.kind, name, uid, controller: true }],
  };
  const anchor = { apiVersion: "apps/v1", kind: ref.kind, metadata, revision: 0, data: { format: 1 } };
  await client.create(anchor, { fieldManager: controllerFieldManager, signal });
}

/** Replaces an anchor whose owner reference has a former version, because a kind may not patch it. */
export async function renewAnchor(instance: KubernetesObject, kind: RunningKind): Promise<void> {
  const { client, signal } = kind.options;
  const { ownerReferences: [owner] = [], resourceVersion } =
    (await client.get(anchorOf(instance), { signal }))?.metadata ?? {};
  if (owner === undefined || owner.apiVersion === instance.apiVersion) return;
  await client.delete(anchorOf(instance), { preconditions: { resourceVersion }, signal });
  await ensureAnchor(instance, kind);
}

/**
 * Deletes an anchor, which Kubernetes does not collect once it is orphaned. Call it when no orphan could be mistaken
 * for a child any more.
 */
export async function deleteAnchor(instance: KubernetesObject, kind: RunningKind): Promise<void> {
  const { client, signal } = kind.options;
  try {
    if ((await readAnchor(instance, kind)) !== "missing") await client.delete(anchorOf(instance), { signal });
  } catch (error) {
    if (!hasReason(error, "NotFound") && !hasReason(error, "Forbidden")) throw error;
  }
}
