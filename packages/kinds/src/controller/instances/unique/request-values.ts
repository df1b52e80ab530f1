/** Refuses the children whose unique values are granted to others. A pass takes the free values, and a preview only looks. */
import { controllerRevisions } from "@slipway/controller/kinds";
import { recordedUid, refOfChild } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindsNamespace } from "../../../definition/kind-definition.ts";
import { findRecord, recordedChildren } from "../../../record/children.ts";
import {
  type Grant,
  grantNameOf,
  type InstanceName,
  instanceNameOf,
  isSameInstance,
  parseGrant,
  whenAwaited,
} from "../../../record/grant.ts";
import { describeValue, hasUnmarked, uniqueValuesOf } from "../../../record/unique-values.ts";
import { resourceNameOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ancestorsOf } from "../cluster/ancestors.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { type ExaminedChild, refused } from "../plan/examine-child.ts";
import { granteesWith, type Standing, standingOf, type Wish } from "./who-may-use.ts";

export interface UniqueRequest extends Wish {
  readonly standing: Standing;
  /** For how long a value without a grant is still left to its former grantee, in milliseconds. */
  readonly yieldsMs?: number | undefined;
  /** Whether an instance above has it, whose status does not list this one yet. */
  readonly isHandover?: boolean | undefined;
}

/** How long a grantee gets to take a lost grant again, before one that was waiting for it may. */
const headStartMs = { here: 15_000, "before a restore": 600_000 } as const;

export async function requestValues(
  examined: readonly ExaminedChild[],
  live: ReadonlyMap<ObjectKey, KubernetesObject>,
  context: PassContext,
): Promise<{ readonly children: readonly ExaminedChild[]; readonly requests: readonly UniqueRequest[] }> {
  const { parent, kind, upcomingValues } = context;
  const [children, requests]: [ExaminedChild[], UniqueRequest[]] = [[], []];
  for (const child of examined) {
    const { target } = child.change;
    const own: UniqueRequest[] = [];
    for (const wish of wishesOf(child, live.get(target.key), context))
      own.push(await judgeWish(wish, parent.object, kind));
    // A child takes all its values or none, in a fixed order, so that two instances do not end up with half each.
    for (const [index, request] of own.entries()) {
      if (upcomingValues && !child.problem?.foreign && !own.some(isTaken)) own[index] = await take(request, kind);
    }
    requests.push(...own);
    const taken = child.problem?.foreign ? [] : own.filter(isTaken);
    if (taken.length === 0) children.push(child);
    else {
      const fact = `${taken.map(({ value }) => describeValue(value)).join(" and ")} ${taken.length > 1 ? "are" : "is"} already taken`;
      const message = `${formatReference(target.ref)}: ${fact}. Choose another, or wait until it is free`;
      children.push(
        refused({ target, message, awaits: taken.every((each) => each.isHandover) ? "handover" : "value" }),
      );
    }
  }
  return { children, requests };
}

function isTaken({ standing }: UniqueRequest): boolean {
  return standing === "taken";
}

/** Whether the instance's status, which tenants cannot write, has this very object. A restored one has another uid. */
export function wasApplied(live: KubernetesObject, instance: KubernetesObject): boolean {
  return findRecord(instance, live)?.uid === recordedUid(live);
}

function wishesOf(
  { change: { target, action } }: ExaminedChild,
  live: KubernetesObject | undefined,
  { parent, kind, upcomingValues }: PassContext,
): readonly Wish[] {
  const upcoming = upcomingValues?.upcoming.get(target.key) ?? [];
  return [...uniqueValuesOf(target.body), ...upcoming].map((value) => {
    const isReserved = upcoming.includes(value) || undefined;
    // A tenant can remove the note of a live child, so only a preview goes by that.
    const predatesMark =
      live !== undefined &&
      (upcomingValues ? isReserved && action === "unchanged" : hasUnmarked(live, target.body, value)) &&
      wasApplied(live, parent.object);
    return {
      instance: instanceNameOf(parent.object, kind.name),
      value,
      child: target.ref,
      live,
      isReserved,
      predatesMark,
    };
  });
}

export async function judgeWish(wish: Wish, instance: KubernetesObject, kind: RunningKind): Promise<UniqueRequest> {
  const grant = await readGrant(wish.value, kind);
  if (grant === undefined) {
    const yieldsMs = yieldsFor(wish.value, instance, kind);
    return yieldsMs > 0 ? { ...wish, standing: "taken", yieldsMs } : { ...wish, standing: "free" };
  }
  const isGrantee = (one: InstanceName): boolean => grant.grantees.some((each) => isSameInstance(each, one));
  if (isGrantee(wish.instance)) return { ...wish, standing: standingOf(wish, grant) };
  // The kind's own discovery may be older than a kind that nests it.
  const kinds = await kind.options.client.kinds({ signal: kind.options.signal });
  const above = (await ancestorsOf(instance, kind).catch(ifForbidden(() => []))).map(({ object, isConfirmed }) => ({
    ...instanceNameOf(object, resourceNameOf(refOf(object), kinds)),
    isConfirmed,
  }));
  const below = recordedChildren(instance)
    .filter(({ uid }) => uid)
    .map(refOfChild)
    .map((ref) => ({ ...ref, definition: resourceNameOf(ref, kinds) }));
  const related = { ...wish, relatives: [...above.filter(({ isConfirmed }) => isConfirmed), ...below] };
  return { ...related, standing: standingOf(related, grant), isHandover: above.some(isGrantee) };
}

/** Stores the request, unless another instance has been faster. */
export async function take(request: UniqueRequest, { options }: RunningKind): Promise<UniqueRequest> {
  const grant = await options.grants?.update(
    request.value,
    (present) => granteesWith(request, present),
    request.instance,
  );
  return { ...request, standing: grant === undefined ? "taken" : standingOf(request, grant) };
}

/** A user's preview may lack the right to read grants. */
async function readGrant(
  value: string,
  { options: { grants, client, signal } }: RunningKind,
): Promise<Grant | undefined> {
  if (grants !== undefined) return grants.get(value);
  const ref = { ...controllerRevisions, namespace: kindsNamespace, name: grantNameOf(value) };
  const stored = await client.get(ref, { signal }).catch(ifForbidden(() => undefined));
  return stored && parseGrant(stored);
}

function yieldsFor(value: string, instance: KubernetesObject, { options: { grants, host } }: RunningKind): number {
  const when = whenAwaited(instance, value);
  if (when === undefined) return 0;
  if (grants === undefined) return headStartMs[when];
  const sinceMs = grants.missedSinceMs(value);
  return sinceMs === undefined ? 0 : sinceMs + headStartMs[when] - host.now().getTime();
}
