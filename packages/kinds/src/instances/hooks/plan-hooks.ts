/** Finds the hooks that a pass or a deletion owes. Nothing here writes. */

import type { Change, Target } from "@slipway/deploy";
import { isKept, stepsOf, stepsOfRun } from "@slipway/deploy/engine";
import { isJsonObject, type KubernetesObject, type ObjectKey, type ObjectRef } from "@slipway/objects";
import { eventsOf, hasStatusCode, isForUpgrade, isHook } from "@slipway/objects/facts";
import { foreignUidsIn, type HookRecord, hookRecordFor } from "../../record/hook-record.ts";
import { storedHooksOf } from "../../record/stored-hooks.ts";
import { digestOfAll } from "../cause/digests.ts";
import { digestOfSettings, isByEditOrRevision } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { findingOfRefusal, foreignObjectsAmong, type RefusalFinding } from "../status/refusals.ts";
import { preparePass } from "../targets.ts";
import { type BodyHasher, bodyHasherFor, type DueHook, hookHasResult, withRunIds } from "./hook-ids.ts";
import { childrenNeededByHook } from "./hook-needs.ts";

export interface PlannedHooks {
  /** What must be stored before the pass writes a child. */
  readonly record: HookRecord;
  /** The hooks of the present install or upgrade in their order, including those that have succeeded. */
  readonly due: readonly DueHook[];
}

export function planHooks(stored: HookRecord | undefined, plan: PassPlan, context: PassContext): PlannedHooks {
  const { parent, cause, revision, rendered, kind, mayAdopt } = context;
  const [{ hooks, changes, problems }, { definition }] = [plan, kind.state];
  const children = changes.flatMap(({ target }) => plan.live.get(target.key) ?? []);
  const unrecorded = changes.flatMap(({ target: { key } }) =>
    plan.entries.has(key) ? [] : (plan.live.get(key) ?? []),
  );
  const uidOf = ({ metadata }: KubernetesObject): string => metadata.uid?.slice(-12) ?? "";
  // The hash covers the input as it was rendered, so that an upgrade of the controller is no upgrade of its instances.
  const bodies = rendered.children.map(({ value }) => value.toJSON()).filter(isJsonObject);
  const apiVersion = stored?.apiVersion ?? parent.object.apiVersion;
  const digestOf = bodyHasherFor({ apiVersion }, parent);
  const next = hookRecordFor(stored, {
    input: isProvisionalRender(rendered)
      ? undefined
      : digestOfAll(bodies.filter((each) => !isHook(each) || isForUpgrade(each))),
    revision: revision.name,
    ...(definition.spec.scale && {
      settings: digestOfSettings(parent.object, revision.name, definition),
      forms: hooks.flatMap(({ body }) => (isForUpgrade(body) ? digestOf(body) : [])),
    }),
    isEdited: isByEditOrRevision(cause),
    isScaleOnly: cause.isScaleOnly,
    hasInherited: unrecorded.some((live) => mayAdopt?.(live) || (!isKept(live) && !isCollected(live, parent.object))),
    changesChildren: changes.some(changesContent),
    childUids: children.map(uidOf),
    foreignUids: foreignObjectsAmong(problems).map(uidOf),
  });
  const record = { ...next, apiVersion };
  if (isProvisionalRender(rendered)) return { record, due: [] };
  const childKeys = new Set(changes.map(({ target }) => target.key));
  const steps = stepsOfRun(record.phase.owed, hooks, childKeys, plan.order);
  const due = withoutExempt(withRunIds(steps, record, parent), record, digestOf);
  // A parent whose names were taken from the start may be a duplicate, whose delete hooks would clean up after the original.
  const onDelete = (["pre-delete", "post-delete"] as const).filter(
    (event) => foreignUidsIn(record).length === 0 && hooks.some(({ body }) => eventsOf(body).includes(event)),
  );
  return { record: { ...record, onDelete: onDelete.length > 0 ? onDelete : undefined }, due };
}

/** Leaves out the hooks that a change of scale has not changed, except the objects that the others may need, such as their accounts. */
function withoutExempt(due: readonly DueHook[], { exempt }: HookRecord, digestOf: BodyHasher): readonly DueHook[] {
  if (exempt === undefined) return due;
  const changed = due.filter(
    ({ event, target }) => !event.endsWith("-upgrade") || !exempt.includes(digestOf(target.body)),
  );
  const serves = ({ target, event }: DueHook): boolean =>
    !hookHasResult(target) &&
    changed.some((each) => hookHasResult(each.target) && (each.event === event || event === "pre-upgrade"));
  return due.filter((hook) => changed.includes(hook) || serves(hook));
}

/** Whether an object is on its way out, with an earlier parent of the same name. */
function isCollected({ metadata }: KubernetesObject, parent: KubernetesObject): boolean {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  return metadata.deletionTimestamp !== undefined || (owner !== undefined && owner.uid !== parent.metadata.uid);
}

/** Whether a change goes beyond metadata. An adoption rewrites the marks of the former owner, which is no upgrade. */
function changesContent(change: Change): boolean {
  if (change.action !== "change" && change.action !== "adopt") return change.action !== "unchanged";
  return change.differences.some(({ path }) => !path.startsWith("metadata"));
}

export interface HookPreview {
  /** The event at which the hook runs, such as `pre-upgrade`. */
  readonly event: string;
  readonly ref: ObjectRef;
}

/** The hooks that a pass would run, in their order. */
export function previewHooks(plan: PassPlan, context: PassContext): readonly HookPreview[] {
  if (plan.hooks.length === 0) return [];
  const { record, due } = planHooks(storedHooksOf(context.parent.object).record, plan, context);
  return due.filter(({ id }) => !record.done.includes(id)).map(({ event, target }) => ({ event, ref: target.ref }));
}

/** Dry-runs hooks, so that an invalid backup is found before the day of a deletion. */
export async function findInvalidHooks(
  hooks: readonly Target[],
  context: PassContext,
): Promise<RefusalFinding | undefined> {
  const { client, parent, signal } = context;
  const how = { dryRun: true, fieldManager: parent.fieldManager, signal };
  const problems = hooks.map((target) =>
    client.create(target.body, how).then(
      () => [],
      (error: unknown) => (hasStatusCode(error, 400, 422) ? [{ is: "refused", target, error } as const] : []),
    ),
  );
  return findingOfRefusal({ problems: (await Promise.all(problems)).flat() }, context);
}

export interface DeleteHooks {
  readonly pre: readonly DueHook[];
  readonly post: readonly DueHook[];
  /** The children that stay until the `post-delete` hooks have run. */
  readonly named: ReadonlySet<ObjectKey>;
}

/**
 * The `pre-delete` and `post-delete` hooks of a render, in their order.
 * @throws {SlipwayError} if the input is invalid.
 */
export function planDeleteHooks(context: PassContext): DeleteHooks {
  const { targets, hooks, order } = preparePass(context);
  const [pre = [], post = []] = (["pre-delete", "post-delete"] as const).map((event) =>
    withRunIds(stepsOf(event, hooks, order), { run: 0 }, context.parent),
  );
  // A hook with the name of a child stands for that child.
  const isChild = ({ target }: DueHook): boolean => targets.some(({ key }) => key === target.key);
  const named = post.flatMap((hook) =>
    isChild(hook) ? hook.target.key : [...childrenNeededByHook(hook.target, targets, order)],
  );
  return {
    pre: pre.filter((each) => !isChild(each)),
    post: post.filter((each) => !isChild(each)),
    named: new Set(named),
  };
}
