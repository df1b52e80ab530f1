/** Keeps new code, or an undo, from taking an instance's workloads off their data. */
import { findUnmounted, hasPruneConsent, isKept, type Mount, mountsOf } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  formatObjectKey,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  objectAt,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, isHook, isWorkload, keyOf } from "@slipway/objects/facts";
import { listSome } from "../../../definition/names.ts";
import { matchName, unmountAnnotation } from "../../../record/name-patterns.ts";
import { isManagedBy } from "../../../record/owners.ts";
import { claimKind } from "../cache/resources.ts";
import { isComplete, isIndirectEdit } from "../cause/pass-cause.ts";
import { ifForbidden, listingWith } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { keepClaimLine, pasteAdvice, unmountLine } from "../status/remedies.ts";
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
  const { parent, cached, recorded, rendered, isPartial, checksCreations } = context;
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
    .filter((each) => isPartial || !isComplete(rendered) || (gained.length === 0 && lingers(each)));
  const ending = findUnmounted(before, [...wanted, ...staying], parent.fieldManager);
  if (ending.length === 0) return unchanged;

  const claims = await readClaims(
    ending.map(({ claim }) => claim),
    context,
  );
  const lost = ending
    .filter(({ claim }) => claims.has(formatObjectKey(claim)))
    .sort((a, b) => byCodeUnit(a.claim.name, b.claim.name));
  const isReleased = ({ claim }: Mount): boolean =>
    mayUnmount(claim, wanted.concat(claims.get(formatObjectKey(claim)) ?? []), context);
  return { lost, gained, refused: isMadeByCode(context) ? lost.filter((each) => !isReleased(each)) : [] };
}

/** Whether the render differs because of this kind's revision, or because of the code of the instance above. */
function isMadeByCode({ parent: { object }, revision }: PassContext): boolean {
  const { generation, revision: applied } = objectAt(object, "status", "reconciled");
  return generation !== undefined && (applied !== revision.name || isIndirectEdit(object));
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

/** Reads those of the claims that may hold data. One that nobody may list is taken to, and has no value in the result. */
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

/** Says for each volume what would be unmounted, how to keep it, and how to let it go. */
export function describeRefusedMounts(
  { refused, gained }: MountChanges,
  wanted: readonly KubernetesObject[],
  { parent }: PassContext,
): string {
  const rendering = { wanted, instance: parent.object.metadata.name ?? "" };
  const volumes = [...groupBy(refused, ({ workload, volume }) => `${keyOf(workload)} ${volume}`).values()];
  return volumes
    .flatMap((mounts) => {
      const [mount] = mounts;
      const { kind, metadata } = mount.workload;
      const isAuthors = !isIndirectEdit(parent.object);
      const [keep, release] = isAuthors ? [keepClaimLine(mount, gained, rendering), unmountLine(mount, rendering)] : [];
      return [
        `the new code would unmount the claim ${listSome(mounts.map(({ claim }) => claim.name))}, which ${kind}/${metadata.name} has at ${mount.paths[0]}.`,
        keep
          ? `To keep it, ${pasteAdvice} ${keep}`
          : "To keep it, go on mounting it under that name: restore the construct's id or name, or set the chart's values for persistence.",
        `Only if its data is to be left behind, ${release ? `${keep ? "use" : pasteAdvice} ${release}` : `run ${releaseCommand(mounts)}`}`,
      ];
    })
    .join(" ");
}

export function releaseCommand(mounts: readonly Mount[]): string {
  return [...groupBy(mounts, ({ claim }) => claim.namespace)]
    .map(
      ([namespace, some]) =>
        `kubectl annotate pvc ${some.map(({ claim }) => claim.name).join(" ")} -n ${namespace} ${unmountAnnotation}=true`,
    )
    .join(" && ");
}
