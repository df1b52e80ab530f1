/** Refuses the children whose unique values are held elsewhere. A pass takes the free values, and a preview only looks. */
import { controllerRevisions } from "@slipway/controller/kinds";
import { recordedUid, refOfChild } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { kindsNamespace } from "../../../definition/kind-definition.ts";
import { findRecord, recordedChildren } from "../../../record/children.ts";
import {
  type Hold,
  holdNameOf,
  type InstanceName,
  instanceNameOf,
  isSameInstance,
  parseHold,
  whenAwaited,
} from "../../../record/hold.ts";
import { describeValue, hasUnmarked, uniqueValuesOf } from "../../../record/unique-values.ts";
import { type ExaminedChild, refused } from "../apply/examine-child.ts";
import { ifForbidden } from "../apply/refusal.ts";
import type { PassContext } from "../context.ts";
import { ancestorsOf } from "../ownership/ancestors.ts";
import { resourceNameOf } from "../resources.ts";
import type { RunningKind } from "../running-kind.ts";
import { holdersWith, type Standing, standingOf, type Wish } from "./hold-rules.ts";

export interface ValueClaim extends Wish {
  readonly standing: Standing;
  /** For how long a value without a hold is still left to its former holder, in milliseconds. */
  readonly yieldsMs?: number | undefined;
  /** Whether an instance above holds it, whose status does not list this one yet. */
  readonly isHandover?: boolean | undefined;
}

/** How long a holder gets to take a lost hold again, before one that was waiting for it may. */
const headStartMs = { here: 15_000, "before a restore": 600_000 } as const;

export async function claimValues(
  examined: readonly ExaminedChild[],
  live: ReadonlyMap<ObjectKey, KubernetesObject>,
  context: PassContext,
): Promise<{ readonly children: readonly ExaminedChild[]; readonly claims: readonly ValueClaim[] }> {
  const { parent, kind, holding } = context;
  const [children, claims]: [ExaminedChild[], ValueClaim[]] = [[], []];
  for (const child of examined) {
    const { target } = child.change;
    const own: ValueClaim[] = [];
    for (const wish of wishesOf(child, live.get(target.key), context))
      own.push(await judgeWish(wish, parent.object, kind));
    // A child takes all its values or none, in a fixed order, so that two instances do not end up with half each.
    for (const [index, claim] of own.entries()) {
      if (holding && !child.problem?.foreign && !own.some(isTaken)) own[index] = await take(claim, kind);
    }
    claims.push(...own);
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
  return { children, claims };
}

function isTaken({ standing }: ValueClaim): boolean {
  return standing === "taken";
}

/** Whether the instance's status, which tenants cannot write, has this very object. A restored one has another uid. */
export function wasApplied(live: KubernetesObject, instance: KubernetesObject): boolean {
  return findRecord(instance, live)?.uid === recordedUid(live);
}

function wishesOf(
  { change: { target, action } }: ExaminedChild,
  live: KubernetesObject | undefined,
  { parent, kind, holding }: PassContext,
): readonly Wish[] {
  const upcoming = holding?.upcoming.get(target.key) ?? [];
  return [...uniqueValuesOf(target.body), ...upcoming].map((value) => {
    const isReserved = upcoming.includes(value) || undefined;
    // A tenant can remove the note of a live child, so only a preview goes by that.
    const predatesMark =
      live !== undefined &&
      (holding ? isReserved && action === "unchanged" : hasUnmarked(live, target.body, value)) &&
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

export async function judgeWish(wish: Wish, instance: KubernetesObject, kind: RunningKind): Promise<ValueClaim> {
  const hold = await readHold(wish.value, kind);
  if (hold === undefined) {
    const yieldsMs = yieldsFor(wish.value, instance, kind);
    return yieldsMs > 0 ? { ...wish, standing: "taken", yieldsMs } : { ...wish, standing: "free" };
  }
  const isHolder = (one: InstanceName): boolean => hold.holders.some((each) => isSameInstance(each, one));
  if (isHolder(wish.instance)) return { ...wish, standing: standingOf(wish, hold) };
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
  return { ...related, standing: standingOf(related, hold), isHandover: above.some(isHolder) };
}

/** Stores the claim, unless another instance has been faster. */
export async function take(claim: ValueClaim, { options }: RunningKind): Promise<ValueClaim> {
  const hold = await options.holds?.update(claim.value, (present) => holdersWith(claim, present), claim.instance);
  return { ...claim, standing: hold === undefined ? "taken" : standingOf(claim, hold) };
}

/** A user's preview may lack the right to read holds. */
async function readHold(value: string, { options: { holds, client, signal } }: RunningKind): Promise<Hold | undefined> {
  if (holds !== undefined) return holds.get(value);
  const ref = { ...controllerRevisions, namespace: kindsNamespace, name: holdNameOf(value) };
  const stored = await client.get(ref, { signal }).catch(ifForbidden(() => undefined));
  return stored && parseHold(stored);
}

function yieldsFor(value: string, instance: KubernetesObject, { options: { holds, host } }: RunningKind): number {
  const when = whenAwaited(instance, value);
  if (when === undefined) return 0;
  if (holds === undefined) return headStartMs[when];
  const sinceMs = holds.missedSinceMs(value);
  return sinceMs === undefined ? 0 : sinceMs + headStartMs[when] - host.now().getTime();
}
