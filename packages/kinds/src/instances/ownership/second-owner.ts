/** Writes the second owner. It is no part of an applied body, so it causes no upgrade, and needs no render. */

import { hasReason, isLostRace } from "@slipway/controller";
import { hasDeleteHooks, type Parent } from "@slipway/deploy/engine";
import {
  ApiStatusError,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  type OwnerReference,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isOwnedBy, metadataPatch } from "@slipway/objects/facts";
import { formatKey } from "../../definition/names.ts";
import type { Findings } from "../../record/findings.ts";
import { hasSecondOwner, secondOwnerManagerOf } from "../../record/second-owner.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isWriteRefusal } from "../cluster/faults.ts";
import { isInstanceDeleted } from "../cluster/spare-orphans.ts";
import { ensureAnchor, mayAnchor } from "./anchor.ts";
import { nextOwners, usesSecondOwner, type WantedOwners } from "./next-owners.ts";

interface Settled {
  /** The objects, in their state after the writes. */
  readonly objects: readonly KubernetesObject[];
  /** Why the server has refused the anchor, or a write that a deletion can do without. */
  readonly refusal: string | undefined;
}

/**
 * The last step of a pass: the objects have the second owner while delete hooks or other children need them.
 *
 * @param record what the pass is about to store in the status
 */
export async function settleSecondOwner(
  { object: instance, ...marks }: Parent,
  objects: Iterable<KubernetesObject>,
  record: JsonObject | undefined,
  kind: RunningKind,
): Promise<Findings> {
  const latest = kind.instances.get(formatKey(instance.metadata));
  if (latest === undefined || kind.failure !== undefined) return [];
  if (latest.metadata.uid !== instance.metadata.uid || latest.metadata.deletionTimestamp) return [];
  const object = record ? { ...latest, status: record } : latest;
  const aim = usesSecondOwner(object) ? "both" : "instance";
  if (aim === "instance" && ![...objects].some(hasSecondOwner)) return [];
  const parent = { ...marks, object };
  const present = kind.children.of(parent);
  try {
    // An anchor that is created after an orphan deletion would not show it.
    const writes = present.some((live) => nextOwners(live, aim, parent, kind.state.crd));
    const isOnlyForOrder = aim === "both" && !hasDeleteHooks(object);
    if (isOnlyForOrder && !(writes && (await mayAnchor(instance, kind)))) return [];
    if (writes && (await isInstanceDeleted(instance, kind))) return [];
    return findingsOf((await settleOwners(present, aim, parent, kind)).refusal);
  } catch (error) {
    if (isLostRace(error) || !ApiStatusError.isApiStatusError(error)) throw error;
    return findingsOf(error.message);
  }
}

function findingsOf(message: string | undefined): Findings {
  return message === undefined ? [] : [{ reason: "ChildrenNotHeld", message, recheckMs: 60_000 }];
}

/** Gives objects the wanted owners. Without the anchor, none gets the second owner, because orphans could not be told from children. */
export async function settleOwners(
  objects: readonly KubernetesObject[],
  wanted: WantedOwners,
  parent: Parent,
  kind: RunningKind,
): Promise<Settled> {
  let refusal =
    wanted === "both" ? await ensureAnchor(parent.object, kind).then(() => undefined, refusalIn) : undefined;
  const aim = refusal === undefined ? wanted : "instance";
  const settle = async (live: KubernetesObject | undefined): Promise<KubernetesObject | undefined> => {
    const owners = live && nextOwners(live, aim, parent, kind.state.crd);
    return live && owners ? writeOwners(live, owners, parent.object, kind) : live;
  };
  const settled: KubernetesObject[] = [];
  for (const live of objects) {
    try {
      const written = await settle(await settle(live));
      if (written !== undefined) settled.push(written);
    } catch (error) {
      if (aim === "orphan" || !isOwnedBy(parent.object, live)) throw error;
      refusal = refusalIn(error);
      settled.push(live);
    }
  }
  return { objects: settled, refusal };
}

/** The message of a refusal. Any other error is thrown again. */
function refusalIn(error: unknown): string {
  if (isWriteRefusal(error)) return error.message;
  throw error;
}

/** Sets an object's owners. Returns `undefined` if the object is gone. Rejects with a conflict if somebody else has changed its owners. */
export async function writeOwners(
  live: KubernetesObject,
  owners: readonly OwnerReference[],
  instance: KubernetesObject,
  kind: RunningKind,
  tries = 5,
): Promise<KubernetesObject | undefined> {
  const { uid, ownerReferences } = live.metadata;
  const patch = metadataPatch(live, { ownerReferences: owners });
  try {
    return await kind.patchChild(refOf(live), patch, secondOwnerManagerOf(instance, live));
  } catch (error) {
    if (hasReason(error, "NotFound")) return undefined;
    // The status of a new workload changes many times in its first second.
    const now = hasReason(error, "Conflict") && tries > 1 && (await kind.readChild(refOf(live)));
    if (!now || now.metadata.uid !== uid || !jsonEquals(now.metadata.ownerReferences, ownerReferences)) throw error;
    return writeOwners(now, owners, instance, kind, tries - 1);
  }
}
