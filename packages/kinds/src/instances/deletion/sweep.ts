/** Finishes what Kubernetes would have done with the objects that have the second owner, if their instance has gone without its finalizers. */
import { hasReason } from "@slipway/controller";
import { isKept, type Parent } from "@slipway/deploy/engine";
import { formatApiVersion, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, isOwnedBy } from "@slipway/objects/facts";
import { hashOf } from "../../definition/hash.ts";
import { instanceLabel, kindLabel } from "../../definition/names.ts";
import { withInstanceId } from "../../record/parent.ts";
import { ordinaryOwnersOf, secondOwnedFor } from "../../record/second-owner.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isWriteRefusal } from "../cluster/faults.ts";
import type { InstancePass } from "../instance-pass.ts";
import { deleteAnchor, readAnchor } from "../ownership/anchor.ts";
import { writeOwners } from "../ownership/second-owner.ts";
import { announceSweptChild } from "./deleted-data.ts";
import { deletionModeOf } from "./deletion-mode.ts";

/**
 * Deletes or orphans what a vanished instance has left. It looks only at objects to which this controller has given the
 * second owner in this cluster, so it never takes what a restore has brought back.
 * @param id the label of the instance's objects
 * @param objects those to look at.
 * @default all with that label
 * @returns whether it has changed any
 */
export async function sweepLeftovers(
  id: string,
  kind: RunningKind,
  objects: readonly KubernetesObject[] = kind.children.of(formerParent(id, {}, kind)),
): Promise<boolean> {
  const formerOf = (live: KubernetesObject): KubernetesObject["metadata"] => ({
    namespace: kind.state.definition.spec.scope === "Cluster" ? undefined : live.metadata.namespace,
    uid: secondOwnedFor(live),
  });
  const left = objects.filter(
    (live) => secondOwnedFor(live) !== undefined && live.metadata.deletionTimestamp === undefined,
  );
  let hasSwept = false;
  for (const owned of groupBy(left, (live) => JSON.stringify(formerOf(live))).values()) {
    const parent = formerParent(id, formerOf(owned[0]), kind);
    if (await exists(parent.object, kind)) continue;
    const mode = deletionModeOf({ parent, objects: owned, anchor: await readAnchor(parent.object, kind) });
    await (mode === "orphan" ? disownOrphans(parent, kind) : collect(owned, parent.object, kind));
    hasSwept = true;
  }
  return hasSwept;
}

/** Sweeps what an earlier instance of the same name has left. What it may not delete, the new instance inherits. */
export async function sweepEarlierInstance({ instance, objects, memory, kind }: InstancePass): Promise<boolean> {
  const left = [...objects.values()].filter(
    (live) => !isOwnedBy(instance, live) && secondOwnedFor(live) !== instance.metadata.uid,
  );
  return sweepLeftovers(memory.marks.labels[instanceLabel] ?? "", kind, left).catch((error: unknown) =>
    isWriteRefusal(error) ? false : Promise.reject(error),
  );
}

/** What is known about an instance that is gone. */
function formerParent(id: string, metadata: KubernetesObject["metadata"], { served, name }: RunningKind): Parent {
  const { group, version, kind } = served.kind;
  const object = { apiVersion: formatApiVersion(group, version), kind, metadata };
  return withInstanceId({ object, labels: { [kindLabel]: hashOf(name) } }, id);
}

async function exists({ metadata: { namespace, uid } }: KubernetesObject, kind: RunningKind): Promise<boolean> {
  const { client, signal } = kind.options;
  const { items } = await client.listMetadata(kind.served.kind, { namespace, signal });
  return items.some(({ metadata }) => metadata.uid === uid);
}

/**
 * Takes the second owner off orphans. They are read from the cluster, because one that the cache lacks would be deleted
 * once the anchor is gone.
 */
async function disownOrphans(parent: Parent, kind: RunningKind): Promise<void> {
  const { object: instance } = parent;
  for (const live of await kind.listObjectsOf([parent])) {
    if (secondOwnedFor(live) === instance.metadata.uid) await writeOwners(live, survivingOwners(live), instance, kind);
  }
  await deleteAnchor(instance, kind);
}

/** Deletes the objects that are not kept and have no other owner. One that cannot be deleted does not stop the others. */
async function collect(
  owned: readonly KubernetesObject[],
  instance: KubernetesObject,
  kind: RunningKind,
): Promise<void> {
  const { childClient, signal } = kind.options;
  const errors: unknown[] = [];
  for (const ref of owned.map(refOf)) {
    try {
      const live = await kind.readChild(ref);
      if (live === undefined || secondOwnedFor(live) !== instance.metadata.uid || live.metadata.deletionTimestamp)
        continue;
      if (isKept(live) || survivingOwners(live).length > 0) {
        await writeOwners(live, survivingOwners(live), instance, kind);
        continue;
      }
      await announceSweptChild(live, kind);
      const preconditions = { uid: live.metadata.uid, resourceVersion: live.metadata.resourceVersion };
      await childClient.delete(ref, { preconditions, propagationPolicy: "Background", signal });
    } catch (error) {
      if (!hasReason(error, "NotFound")) errors.push(error);
    }
  }
  if (errors.length > 0) throw errors[0];
}

function survivingOwners(live: KubernetesObject): ReturnType<typeof ordinaryOwnersOf> {
  return ordinaryOwnersOf(live).filter(({ uid }) => uid !== secondOwnedFor(live));
}
