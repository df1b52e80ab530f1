import { hasReason } from "@slipway/controller";
import { deleteChildren, refOfChild } from "@slipway/deploy/reconcile";
import { formatReference, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { controllerManager, listSome } from "../../../definition/names.ts";
import { reconciling } from "../../../definition/outcome.ts";
import { setFinalizer } from "../../conditions.ts";
import { recordedChildren } from "../children/pass-options.ts";
import type { InstancePass } from "../instance-pass.ts";
import { isKeptNamespace } from "../prune/left-behind.ts";
import type { RunningKind } from "../running-kind.ts";
import type { Report } from "../status/instance-status.ts";

/** The finalizer of instances whose children wait for each other, or whose deletion needs a warning. Kubernetes collects all other children. */
export const childrenFinalizer = "slipway/children";

/** Deletes the children in order, without the kind's code. Returns `undefined` once the instance is let go. */
export async function finalizeInstance({ instance, objects, kind }: InstancePass): Promise<Report | undefined> {
  const cached = [...objects.values()];
  const { client, childClient, signal } = kind.options;
  const finalizers = textsAt(instance, "metadata", "finalizers");
  if (!finalizers.includes(childrenFinalizer)) return undefined;
  const going = finalizers.includes("orphan")
    ? []
    : await deleteChildren(instance, recordedChildren(instance), cached, childClient, { signal }).catch(
        (error: unknown) => (hasReason(error, "Forbidden") && hasLostRights(kind) ? [] : Promise.reject(error)),
      );
  if (going.length > 0) {
    const names = listSome(going.map(refOfChild).map(formatReference));
    return { outcome: reconciling("Deleting", `waiting for the deletion of ${names}`), polls: true };
  }
  await setFinalizer(instance, childrenFinalizer, false, client, { signal });
  const namespaces = finalizers.includes("orphan") ? [] : cached.filter(isKeptNamespace).map(refOf);
  if (namespaces.length === 0) return undefined;
  const message = `Left behind, without the instance's quotas and policies: ${listSome(namespaces.map(formatReference))}`;
  await kind.cluster.recordEvent(instance, {
    type: "Warning",
    reason: "LeftBehind",
    message,
    component: controllerManager,
  });
  return undefined;
}

/** A GitOps tool deletes the kind's roles with its definition, and open watches do not notice. Kubernetes then collects the children. */
function hasLostRights({ isForbidden, state }: RunningKind): boolean {
  return isForbidden || state.definition.metadata.deletionTimestamp !== undefined;
}
