/** Asks for a child's unique values. A pass takes the free values, and a preview only looks. */

import { controllerRevisions } from "@slipway/controller/kinds";
import type { Change } from "@slipway/deploy";
import { recordedUid, refOfChild } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindsNamespace } from "../../definition/kind-definition.ts";
import { findChildRecord, recordedChildren } from "../../record/children.ts";
import {
  grantAwaitedSince,
  grantNameOf,
  type InstanceName,
  instanceNameOf,
  isSameInstance,
  parseGrant,
  type UniqueValueGrant,
} from "../../record/grant.ts";
import { hasUnmarkedValue, uniqueValuesOf } from "../../record/unique-values.ts";
import { resourceNameOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { ancestorsOf } from "../cluster/ancestors.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import type { ChildProblem } from "../status/refusals.ts";
import {
  granteesWith,
  type UniqueValueAvailability,
  type UniqueValueWish,
  valueAvailabilityOf,
} from "./who-may-use.ts";

export interface UniqueValueRequest extends UniqueValueWish {
  readonly availability: UniqueValueAvailability;
  /** For how long a value without a grant is still left to its former grantee, in milliseconds. */
  readonly yieldsMs?: number | undefined;
  /** Whether an instance above has the value, and its status does not list this one yet. */
  readonly isHandover?: boolean | undefined;
}

/** How long a grantee gets to take a lost grant again, before one that was waiting for it may. */
const headStartMs = { here: 15_000, "before a restore": 600_000 } as const;

/**
 * Asks for all unique values of one child, and returns a problem if one is taken.
 * @param problem what is wrong with the child already. One whose name is another's asks for nothing.
 */
export async function requestUniqueValues(
  change: Change,
  live: KubernetesObject | undefined,
  problem: ChildProblem | undefined,
  context: PassContext,
): Promise<{ readonly requests: readonly UniqueValueRequest[]; readonly problem?: ChildProblem }> {
  const { parent, kind, upcomingValues } = context;
  const requests: UniqueValueRequest[] = [];
  for (const wish of wishesOf(change, live, context))
    requests.push(await judgeUniqueValueWish(wish, parent.object, kind));
  if (problem?.is === "foreign") return { requests };
  // A child takes all its values or none, in a fixed order, so that two instances do not end up with half each.
  for (const [index, request] of requests.entries())
    if (upcomingValues && !requests.some(isTaken)) requests[index] = await takeUniqueValue(request, kind);
  const taken = requests.filter(isTaken);
  if (taken.length === 0) return { requests };
  const [values, isHandover] = [taken.map(({ value }) => value), taken.every((each) => each.isHandover)];
  return { requests, problem: { is: "value taken", target: change.target, values, isHandover } };
}

function isTaken({ availability }: UniqueValueRequest): boolean {
  return availability === "taken";
}

/** Whether the instance's status, which tenants cannot write, has this very object. A restored one has another uid. */
export function wasChildApplied(live: KubernetesObject, instance: KubernetesObject): boolean {
  return findChildRecord(instance, live)?.uid === recordedUid(live);
}

function wishesOf(
  { target, action }: Change,
  live: KubernetesObject | undefined,
  { parent, kind, upcomingValues }: PassContext,
): readonly UniqueValueWish[] {
  const instance = instanceNameOf(parent.object, kind.name);
  const upcoming = upcomingValues?.upcoming.get(target.key) ?? [];
  return [...uniqueValuesOf(target.body), ...upcoming].map((value) => {
    const isReserved = upcoming.includes(value) || undefined;
    // A tenant can remove `slipway/unique` from a live child, so only a preview trusts its absence.
    const predatesMark =
      live !== undefined &&
      (upcomingValues ? isReserved && action === "unchanged" : hasUnmarkedValue(live, target.body, value)) &&
      wasChildApplied(live, parent.object);
    return { instance, value, child: target.ref, live, isReserved, predatesMark };
  });
}

export async function judgeUniqueValueWish(
  wish: UniqueValueWish,
  instance: KubernetesObject,
  kind: RunningKind,
): Promise<UniqueValueRequest> {
  const grant = await readGrant(wish.value, kind);
  if (grant === undefined) {
    const yieldsMs = yieldsFor(wish.value, instance, kind);
    return yieldsMs > 0 ? { ...wish, availability: "taken", yieldsMs } : { ...wish, availability: "free" };
  }
  const isGrantee = (one: InstanceName): boolean => grant.grantees.some((each) => isSameInstance(each, one));
  if (isGrantee(wish.instance)) return { ...wish, availability: valueAvailabilityOf(wish, grant) };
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
  return { ...related, availability: valueAvailabilityOf(related, grant), isHandover: above.some(isGrantee) };
}

/** Grants a value to the instance that requests it, unless another instance has been faster. */
export async function takeUniqueValue(
  request: UniqueValueRequest,
  { options }: RunningKind,
): Promise<UniqueValueRequest> {
  const grant = await options.grants?.update(
    request.value,
    (present) => granteesWith(request, present),
    request.instance,
  );
  return { ...request, availability: grant === undefined ? "taken" : valueAvailabilityOf(request, grant) };
}

/** Reads the grant of a value. A preview whose user lacks the right finds none. */
async function readGrant(value: string, { options }: RunningKind): Promise<UniqueValueGrant | undefined> {
  const { grants, client, signal } = options;
  if (grants !== undefined) return grants.get(value);
  const ref = { ...controllerRevisions, namespace: kindsNamespace, name: grantNameOf(value) };
  const stored = await client.get(ref, { signal }).catch(ifForbidden(() => undefined));
  return stored && parseGrant(stored);
}

function yieldsFor(value: string, instance: KubernetesObject, { options: { grants, host } }: RunningKind): number {
  const when = grantAwaitedSince(instance, value);
  if (when === undefined) return 0;
  if (grants === undefined) return headStartMs[when];
  const sinceMs = grants.missedSinceMs(value);
  return sinceMs === undefined ? 0 : sinceMs + headStartMs[when] - host.now().getTime();
}
