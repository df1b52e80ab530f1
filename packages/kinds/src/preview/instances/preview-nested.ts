/** Previews the nested instances whose specs a plan writes, each with the revision that it will run by then. */

import type { Change } from "@slipway/deploy";
import { type RequestChange, shortName } from "@slipway/deploy/engine";
import { builtInScope, type KubernetesObject, textAt } from "@slipway/objects";
import { isInstance } from "@slipway/objects/facts";
import type { Revision } from "../../definition/revision.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import { causeOfChild } from "../../instances/cause/child-cause.ts";
import { markBeforeEdit } from "../../instances/cause/pass-cause.ts";
import { transientFaultOf } from "../../instances/cluster/faults.ts";
import type { PassContext } from "../../instances/context.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import { describeDataHolders } from "../../operations/data-holders.ts";
import { instanceAsParent } from "../../record/parent.ts";
import { isInstancePaused, rolloutInstanceOf } from "../../release/stored/instance.ts";
import type { InstanceEffects } from "../../release/stored/kind.ts";
import type { AncestorChanges } from "./changes-above.ts";
import type { ChildChange, PlannedConsequence } from "./describe-plan.ts";
import type { FindNestedKind, InstancePreviewOptions, PreviewAttempt, PreviewFailure } from "./preview.ts";

interface NestedEffects {
  readonly changes: ChildChange[];
  readonly consequences: PlannedConsequence[];
  readonly hooks: HookPreview[];
  readonly warnings: string[];
  readonly unrun: string[];
  readonly requests: RequestChange[];
  readonly onEach: InstanceEffects[];
  /** The failure of the first nested instance which is sure to stall. */
  failure?: PreviewFailure | undefined;
}

interface NestedOptions {
  readonly findNested: FindNestedKind | undefined;
  readonly above: AncestorChanges;
  readonly preview: (
    instance: KubernetesObject,
    revision: Revision,
    kind: RunningKind,
    previewOptions: InstancePreviewOptions,
  ) => Promise<PreviewAttempt>;
}

/** How deep previews nest. Kinds cannot nest in a circle, but the definitions that a plan mixes may. */
const maxDepth = 20;

export async function previewNested(
  plan: PassPlan,
  context: PassContext,
  options: NestedOptions,
): Promise<NestedEffects> {
  const { findNested, above } = options;
  const effects: NestedEffects = {
    changes: [],
    consequences: [],
    hooks: [],
    warnings: [],
    unrun: [],
    requests: [],
    onEach: [],
  };
  if (findNested === undefined || above.depth > maxDepth) return effects;
  const changes = new Map(plan.changes.filter(mayChangeRender).map((change) => [change.target.key, change]));
  for (const change of plan.targets.flatMap(({ key }) => changes.get(key) ?? [])) {
    const { ref, key } = change.target;
    const [name, live] = [context.secrets.mask(shortName(ref)), plan.live.get(key)];
    const found = await previewOne(change, live, context, { ...options, findNested }).catch((error: unknown) => {
      if (context.signal.aborted || transientFaultOf(error) === "outage") throw error;
      return live === undefined || !isInstance(live)
        ? undefined
        : String(error instanceof Error ? error.message : error);
    });
    if (typeof found === "string")
      effects.consequences.push(...(await describeUnpreviewed(name, live, found, context)));
    else if (found !== undefined) add(effects, name, found);
    above.noteWritten(effects.changes.map((each) => each.ref));
  }
  return effects;
}

export function mayChangeRender(change: Change): boolean {
  if (builtInScope(change.target.ref) !== undefined) return false;
  const isRead = (path: string): boolean => /^(?:spec|metadata\.(?:labels|annotations))\b/.test(path);
  const isUpdate = change.action === "change" || change.action === "adopt";
  return change.action === "create" || (isUpdate && change.differences.some(({ path }) => isRead(path)));
}

type Found = PreviewAttempt & { readonly isCertain: boolean };

/** Previews one nested instance. Resolves to a text if that cannot be done, and to `undefined` if the child is no instance. */
async function previewOne(
  change: Change,
  live: KubernetesObject | undefined,
  context: PassContext,
  { findNested, above, preview }: NestedOptions & { readonly findNested: FindNestedKind },
): Promise<Found | string | undefined> {
  const opened = await findNested(change.target.ref);
  if (opened === undefined) return undefined;
  const { kind, addRunningSecrets, onPlan } = opened;
  const isTenants = causeOfChild({ target: change.target, live }, context).isTenants;
  const next = await editedInstance(change, live, isTenants, context);
  const revision = await opened.revisionFor(next);
  if (revision === undefined) return "its revision is not stored";
  using _ = await loadChildren(next, kind);
  const previewOptions = { reader: context.reader, addRunningSecrets, findNested, above, onPlan, stored: live ?? next };
  above.mayPass = false;
  const found = await preview(next, revision, kind, {
    ...previewOptions,
    addRunningSecrets: live && addRunningSecrets,
  });
  if (found.fault === "authorization") return found.failure?.message;
  let isCertain = live !== undefined && !isInstancePaused(next) && !above.mayPass && found.failure?.isNew === true;
  // A status may lag behind, so the present spec shows whether a failure is new.
  if (isCertain && live !== undefined && !rolloutInstanceOf(live).isReady)
    isCertain =
      (await preview(live, revision, kind, { reader: context.reader })).failure?.reason !== found.failure?.reason;
  return { ...found, isCertain };
}

/** Lists one instance's children into the cache until the result is disposed, unless the kind's children are watched. */
export async function loadChildren(instance: KubernetesObject, kind: RunningKind): Promise<Disposable | undefined> {
  const parent = instanceAsParent(instance, kind.name);
  return kind.options.watches === undefined
    ? undefined
    : kind.children.assume(parent, await kind.listObjectsOf([parent]));
}

/** The instance as the server would store it, with its defaults. */
async function editedInstance(
  change: Change,
  live: KubernetesObject | undefined,
  isTenants: boolean,
  { client, parent, signal }: PassContext,
): Promise<KubernetesObject> {
  const { body, force } = "body" in change ? change : { body: change.target.body, force: false };
  const next = await client.apply(body, { fieldManager: parent.fieldManager, dryRun: true, force, signal });
  return live === undefined ? next : asEditedInstance(next, live, change, isTenants);
}

/** Marks the edit as the instance's controller will find it. */
export function asEditedInstance(
  next: KubernetesObject,
  live: KubernetesObject,
  change: Change,
  isTenants: boolean,
): KubernetesObject {
  const changesSpec = "differences" in change && change.differences?.some(({ path }) => /^spec\b/.test(path));
  if (!changesSpec) return next;
  const generation = (live.metadata.generation ?? 0) + 1;
  const annotations = { ...next.metadata.annotations, ...markBeforeEdit(live, isTenants) };
  return { ...next, metadata: { ...next.metadata, generation, annotations } };
}

function add(effects: NestedEffects, name: string, found: Found): void {
  const { changes, consequences = [], hooks = [], warnings = [], failure, waits, fault, isCertain } = found;
  const named = (text: string): string => `${name}: ${text}`;
  effects.changes.push(...changes.map((change) => ({ ...change, parent: change.parent ?? name })));
  effects.requests.push(...(found.requests ?? []));
  effects.hooks.push(...hooks);
  effects.unrun.push(...(found.unrun ?? []).map(named));
  if (found.effects !== undefined) effects.onEach.push(found.effects);
  effects.warnings.push(
    ...warnings.map(named),
    ...(waits ? [named(`${waits}, so its other changes are not known`)] : []),
  );
  for (const { isRefused, ...each } of consequences)
    effects.consequences.push({ ...each, text: named(each.text), ...(isRefused && isCertain && { isRefused }) });
  if (failure === undefined) return;
  const { reason, message } = failure;
  if (isCertain || fault === "outage") effects.failure ??= { reason, message: named(message), fault, isNew: true };
  else effects.warnings.push(`${name} may stall with ${reason}: ${message}`);
}

/** Says that an instance could not be previewed, and names its children with data, which the edit may cost. */
export async function describeUnpreviewed(
  name: string,
  live: KubernetesObject | undefined,
  why: string,
  { client, signal }: Pick<PassContext, "client" | "signal">,
): Promise<readonly PlannedConsequence[]> {
  const holders = live && textAt(live, "status", "revision") ? await describeDataHolders(live, client, signal) : [];
  const data = holders.length === 0 ? "" : `. These of its children hold data: ${holders.join(", ")}`;
  return [
    {
      topic: "Data",
      reason: "NotPreviewed",
      text: `${name}: what the change does to its children is not known, because ${why.replace(/\.$/, "")}${data}`,
    },
  ];
}
