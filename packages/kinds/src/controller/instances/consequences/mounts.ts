/** Keeps new code, or an undo, from taking an instance's workloads off their data. */

import { findUnmounted, hasPruneConsent, isKept, type Mount, mountsOf } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  formatObjectKey,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, isHook, isWorkload, keyOf } from "@slipway/objects/facts";
import { matchName, unmountAnnotation } from "../../../record/name-patterns.ts";
import { isManagedBy } from "../../../record/owners.ts";
import { claimKind } from "../cache/resources.ts";
import { isByCode } from "../cause/pass-cause.ts";
import { ifForbidden, listingWith } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import type { PreparedPass } from "../targets.ts";

export interface MountChanges {
  /** The mounts of existing claims that end with this render. */
  readonly lost: readonly Mount[];
  /** Those among them for which neither the tenant nor the author has asked. */
  readonly refused: readonly Mount[];
  /** The wanted mounts of claims that nothing mounts yet. It is empty unless one is lost. */
  readonly gained: readonly Mount[];
}

const unchanged: MountChanges = { lost: [], refused: [], gained: [] };

/** Makes no request unless a mount is lost. */
export async function examineMounts({ targets, hooks }: PreparedPass, context: PassContext): Promise<MountChanges> {
  const { parent, cached, recorded, cause, checksCreations } = context;
  const before = cached.filter((each) => {
    if (!isWorkload(refOf(each)) || isHook(each) || !isManagedBy(parent, each)) return false;
    const record = recorded.get(keyOf(each));
    return record !== undefined && (record.prune === undefined || (record.prune === "WhenReady" && !record.claimStems));
  });
  const had = new Set(before.flatMap((each) => mountsOf(each)).map(({ claim }) => formatObjectKey(claim)));
  if (had.size === 0) return unchanged;
  const wanted = [...targets, ...hooks].map(({ body }) => body);
  const gained = wanted.flatMap((each) => mountsOf(each)).filter(({ claim }) => !had.has(formatObjectKey(claim)));
  // A dropped workload that is never pruned goes on serving its data, unless another disk takes the place of its own.
  const lingers = (each: KubernetesObject): boolean =>
    isKept(each) ||
    (!checksCreations && !hasPruneConsent(each) && mountsOf(each).some(({ isFromTemplate }) => isFromTemplate));
  const staying = before
    .filter((each) => !targets.some(({ key }) => key === keyOf(each)))
    .filter((each) => !cause.isWholeRender || (gained.length === 0 && lingers(each)));
  const ending = findUnmounted(before, [...wanted, ...staying], parent.fieldManager);
  if (ending.length === 0) return unchanged;

  const refs = ending.map(({ claim }) => claim);
  const claims = await readClaims(refs, context);
  const lost = ending
    .filter(({ claim }) => claims.has(formatObjectKey(claim)))
    .sort((a, b) => byCodeUnit(a.claim.name, b.claim.name));
  const isReleased = ({ claim }: Mount): boolean =>
    mayUnmount(claim, wanted.concat(claims.get(formatObjectKey(claim)) ?? []), context);
  return { lost, gained, refused: isByCode(cause) ? lost.filter((each) => !isReleased(each)) : [] };
}

/** Whether one of the objects has the annotation that releases this claim. */
export function mayUnmount(claim: ObjectRef, objects: readonly KubernetesObject[], { parent }: PassContext): boolean {
  return objects.some((each) =>
    each.metadata.annotations?.[unmountAnnotation]
      ?.split(",")
      .some((pattern) =>
        pattern === "true"
          ? keyOf(each) === formatObjectKey(claim)
          : matchName(pattern.trim(), claim.name, parent.object.metadata.name ?? "") !== undefined,
      ),
  );
}

/** Reads those of the claims that may hold data. One that nobody may list counts as holding data, and maps to `undefined`. */
export async function readClaims(
  refs: readonly ObjectRef[],
  { kind, client, signal }: PassContext,
): Promise<ReadonlyMap<ObjectKey, KubernetesObject | undefined>> {
  const found = new Map<ObjectKey, KubernetesObject | undefined>();
  // The pass's reader may answer from before a claim was bound.
  const list = listingWith(kind.options.client, client);
  for (const [namespace, some] of groupBy(refs, (ref) => ref.namespace)) {
    const listed = await list(claimKind, { namespace, signal }).catch(ifForbidden(() => undefined));
    for (const ref of some) {
      const claim = listed?.items.find(({ metadata }) => metadata.name === ref.name);
      const isEmpty =
        claim === undefined || (textAt(claim, "status", "phase") === "Pending" && !textAt(claim, "spec", "volumeName"));
      if (listed === undefined || !isEmpty) found.set(formatObjectKey(ref), claim);
    }
  }
  return found;
}
