import { type ChildRecord, isKept, type Reader, refOfChild } from "@slipway/deploy/engine";
import { conditionOf, formatReference, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { listSome } from "../../../definition/names.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../../definition/outcome.ts";
import { isMarkedFor } from "../../../record/adoption-marks.ts";
import { isKeptByOthers, isManagedBy } from "../../../record/owners.ts";
import type { WasFree } from "../cache/free-names.ts";
import { childrenFinalizer } from "../deletion/delete-instance.ts";
import { prepareDeletion } from "../deletion/prepare-deletion.ts";
import { describeDeadlock, reportHook } from "../hooks/describe-hooks.ts";
import { InstanceHooks, tracksHooks } from "../hooks/instance-hooks.ts";
import { InstanceWriter } from "../instance-writer.ts";
import { adoptChildren } from "../ownership/adopt-children.ts";
import { mayMoveDown, takeFromAbove } from "../ownership/hand-down.ts";
import { withListedData } from "../prune/held-data.ts";
import { describeLeftBehind, findUnreachable, leavesNamespaceOpen } from "../prune/left-behind.ts";
import { markIndirectEdit, reconciledAfter } from "../prune/pass-cause.ts";
import { describePostponed } from "../render/chart-outputs.ts";
import type { Rendered, RenderRequest } from "../render/render-instance.ts";
import type { RunningKind } from "../running-kind.ts";
import { mayHoldData, noteSecret, saveSecret } from "../secrets/generated-secret.ts";
import type { Report } from "../status/instance-status.ts";
import { noteSimulated, suggestStandIn } from "../status/stand-in-notes.ts";
import { deadlineOf, waiting } from "../timing.ts";
import type { ReconcileOptions } from "./options.ts";
import { passOptions } from "./pass-options.ts";
import { type PassOptions, type PassResult, reconcileSet } from "./reconcile-set.ts";

export interface PassContext {
  readonly reader: Reader;
  /** Children that were deleted since the previous pass. */
  readonly deleted: readonly KubernetesObject[];
  /** How long the instance has waited for its children with this spec and this revision, in milliseconds. */
  readonly waitedMs: number;
  /** How many of its requests may be under way at once. */
  readonly concurrency: number;
  readonly wasFree: WasFree | undefined;
  readonly onWritten: (object: KubernetesObject) => void;
}

/** Saves generated values, and then moves the children a step toward what was rendered. */
export async function applyRendered(
  request: RenderRequest,
  rendered: Rendered,
  kind: RunningKind,
  { reader, deleted, waitedMs, concurrency, wasFree, onWritten }: PassContext,
): Promise<Report> {
  const { parent, revision } = request;
  const { client, childClient, signal } = kind.options;
  const { definition, kinds } = kind.state;
  const outlives = mayHoldData(definition.spec.creates, kinds);
  const secret = await saveSecret(parent, rendered.secret, rendered.generated, childClient, { outlives, signal });
  if (secret !== undefined && secret !== rendered.secret) onWritten(secret);
  const instance = secret === undefined ? parent.object : await noteSecret(parent, client, { signal });
  if (instance !== parent.object) kind.instances.wrote(instance);

  const writer = new InstanceWriter(instance, kind);
  const addFinalizer = (): Promise<void> => writer.setFinalizers({ [childrenFinalizer]: true });
  await prepareDeletion(writer, request, rendered, kind);
  const hookStore = tracksHooks(instance, rendered, kind)
    ? new InstanceHooks(writer, request.secrets, kind)
    : undefined;
  const options = passOptions(request, rendered, kind, reader);
  const { children, refusal, waitingFor, drift, ...result } = await reconcileChildren(rendered, kind, {
    ...options,
    onEditing: async (child, isTenants) => (isTenants ? undefined : markIndirectEdit(child, kind)),
    mayMove: (child, wanted) => mayMoveDown(child, wanted, parent, kind),
    deleted,
    concurrency,
    wasFree,
    onWritten,
    diagnoses: waitedMs >= waiting.diagnosis,
    onOrdered: addFinalizer,
    hookStore,
    lacksChildren: rendered.unserved !== undefined,
  });
  const objects = kind.children.of(parent);
  if (leavesNamespaceOpen(objects)) await addFinalizer();
  const listed = [...(revision.code.holdsData ?? []), ...(definition.spec.holdsData ?? [])];
  const record = children && {
    children: [...withListedData(children, listed, kinds), ...findUnreachable(parent.object, kind.state)],
    // Even if a child is refused, the record now says what this spec and revision have dropped. Later passes have other causes.
    reconciled: { ...reconciledAfter(parent.object, revision, rendered), ...(hookStore && { hooks: hookStore.text }) },
  };
  if (refusal?.foreign?.every((live) => isMarkedFor(live, parent))) {
    return {
      ...(await adoptChildren({ ...request, parent: { ...parent, object: writer.instance } }, kind, reader)),
      record,
    };
  }
  const isLate = waitedMs >= deadlineOf(definition);
  const { wait: hook, next } = result.hooks ?? {};
  if (hook !== undefined && (hook.hasFailed || refusal === undefined)) {
    const own = waitingFor === undefined ? rendered.status : undefined;
    return { ...reportHook(hook, instance, isLate), own, record, drift };
  }
  if (refusal !== undefined) {
    const isSwap = refusal.fault === "quota" && (result.hasPruned === true || deleted.length > 0);
    const fault = result.isHeldAbove ? "handover" : isSwap ? "swap" : refusal.fault;
    return { outcome: stalled(refusal.reason, refusal.message), record, drift, fault, polls: true };
  }

  const dropped = children?.filter(({ prune }) => prune !== undefined) ?? [];
  // While a kind is not served, the children that depend on it look dropped.
  const unwanted =
    dropped.length === 0 || rendered.unserved !== undefined
      ? ""
      : `. No longer wanted: ${listSome(dropped.map(describeDropped))}`;
  const warnings = (result.warnings ?? []).slice(0, 5).map((each) => `. ${request.secrets.mask(each)}`);
  const note =
    warnings.join("") +
    describePostponed(rendered.charts) +
    unwanted +
    describeLeftBehind(record?.children ?? [], objects);
  const cause = rendered.unserved ?? ([rendered.needs, waitingFor?.message].filter(Boolean).join("; ") || undefined);
  const report = { own: rendered.needs === undefined ? rendered.status : undefined, record, drift };
  if (cause === undefined && result.mayNotGrow) {
    const outcome = stalled("ApplyFailed", `All changes are applied, except for the size of a volume${note}`);
    return { ...report, outcome, fault: "authorization", polls: true };
  }
  if (cause === undefined) {
    const stale = (result.notes ?? [])
      .slice(0, 5)
      .map((each) => `. ${each}`)
      .join("");
    const outcome: ReconcileOutcome = {
      state: "ready",
      reason: "Ready",
      message: `All children are ready${noteSimulated(request.cached)}${note}${describeKept(options)}${stale}${describeNested(request.cached)}`,
    };
    return {
      ...report,
      outcome,
      polls:
        result.hasForeignAutoscaler === true ||
        result.awaitsGrowth === true ||
        dropped.some(({ prune, holdsData }) => prune !== "AfterNextChange" && holdsData === undefined),
    };
  }
  const awaited = waitingFor?.live ? [waitingFor.live] : rendered.needs === undefined ? [] : request.cached;
  const remedy = kind.options.lacksOperators && waitedMs >= waiting.diagnosis ? suggestStandIn(awaited) : "";
  const isStalled = waitingFor?.hasFailed === true || isLate;
  const deadlock = next && (isStalled || waitedMs >= waiting.deadlock) ? describeDeadlock(next) : "";
  return {
    ...report,
    outcome: (isStalled ? stalled : reconciling)("Waiting", cause + noteSimulated(awaited) + remedy + deadlock + note),
    polls: true,
    recheckMs: waitingFor?.recheckMs,
  };
}

/** Tries again if the names that were in the way could be taken from an instance above. */
async function reconcileChildren(
  { children }: Rendered,
  kind: RunningKind,
  options: PassOptions,
): Promise<PassResult & { readonly isHeldAbove?: boolean }> {
  const { childClient } = kind.options;
  const result = await reconcileSet(children, childClient, options);
  const foreign = result.refusal?.foreign;
  const handover = foreign && (await takeFromAbove(foreign, options.parent, kind));
  if (handover === "taken") return reconcileSet(children, childClient, options);
  return { ...result, isHeldAbove: handover === "held" };
}

/** Repeats what ready nested instances say about single children, such as a disk that cannot grow. A tenant looks only here. */
function describeNested(children: readonly KubernetesObject[]): string {
  const messages = children.map((child) => textAt(conditionOf(child, "Ready"), "message"));
  const notes = messages.flatMap((each) => /^All children are ready.*?(\. [A-Z]\w*\/\S+: .*)/.exec(each)?.[1] ?? []);
  return notes.sort().slice(0, 5).join("");
}

/** Names the children that somebody else's mark saves from pruning and from the instance's deletion. */
function describeKept({ parent, cached }: ReconcileOptions): string {
  const kept = cached.filter((child) => isManagedBy(parent, child) && isKept(child) && isKeptByOthers(child, parent));
  return kept.length === 0 ? "" : `. Marked to be kept: ${listSome(kept.map(refOf).map(formatReference))}`;
}

function describeDropped(child: ChildRecord): string {
  const name = formatReference(refOfChild(child));
  if (child.holdsData !== undefined) return `${name} (it holds data and stays until you delete it: ${child.holdsData})`;
  return child.mayHoldData === undefined ? name : `${name} (it may hold data and stays: ${child.mayHoldData})`;
}
