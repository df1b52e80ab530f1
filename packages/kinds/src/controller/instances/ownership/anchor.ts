/**
 * An orphan deletion leaves no trace on the instance, only on its dependents, which lose their owner. An instance with
 * cluster-scoped children or delete hooks may have no dependent, so it gets an empty ControllerRevision as one: its anchor.
 */
import { hasReason } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { kindsNamespace } from "../../../definition/kind-definition.ts";
import { controllerManager } from "../../../definition/names.ts";
import type { RunningKind } from "../running-kind.ts";

function anchorOf({ metadata: { namespace = kindsNamespace, uid } }: KubernetesObject): ObjectRef {
  return { ...controllerRevisions, namespace, name: `slipway-anchor-${uid}` };
}

export async function ensureAnchor(instance: KubernetesObject, { options }: RunningKind): Promise<void> {
  const { client, signal } = options;
  const ref = anchorOf(instance);
  if ((await client.get(ref, { signal })) !== undefined) return;
  const { name = "", uid = "" } = instance.metadata;
  const metadata = {
    namespace: ref.namespace,
    name: ref.name,
    // A restored instance has another uid, and gets an anchor of its own.
    labels: { "velero.io/exclude-from-backup": "true" },
    ownerReferences: [{ apiVersion: instance.apiVersion, kind: instance.kind, name, uid, controller: true }],
  };
  const anchor = { apiVersion: "apps/v1", kind: ref.kind, metadata, revision: 0, data: { format: 1 } };
  await client.create(anchor, { fieldManager: controllerManager, signal });
}

/** A missing anchor is no orphan: a foreground deletion and a terminating namespace delete it before the instance. */
export async function isAnchorOrphaned(instance: KubernetesObject, { options }: RunningKind): Promise<boolean> {
  const anchor = await options.client.get(anchorOf(instance), { signal: options.signal });
  return anchor !== undefined && !anchor.metadata.ownerReferences?.some(({ uid }) => uid === instance.metadata.uid);
}

/** Deletes the anchor, which Kubernetes does not collect after an orphan deletion. Call it once the finalizer is gone. */
export async function deleteAnchor(instance: KubernetesObject, { options }: RunningKind): Promise<void> {
  await options.client.delete(anchorOf(instance), { signal: options.signal }).catch((error: unknown) => {
    if (!hasReason(error, "NotFound") && !hasReason(error, "Forbidden")) throw error;
  });
}
