/** The rule for a child's immutable fields: keep the live value if it serves, replace the child with consent, or refuse. */
import type { Change, Target } from "@slipway/deploy";
import {
  describeFields,
  describeOwnData,
  type ExamineContext,
  examine,
  examineRecreation,
  isReplaceable,
  keepDataAdvice,
  keepLiveValues,
  REPLACE_ON_CHANGE,
  type RecordEntry,
} from "@slipway/deploy/engine";
import { conditionOf, formatDifference, type KubernetesObject, type ObjectKey, textAt } from "@slipway/objects";
import {
  appliedBy,
  formatValues,
  type ImmutableDifference,
  immutableDifferences,
  isJob,
  isService,
  treeAt,
} from "@slipway/objects/facts";
import { listSome } from "../../../definition/names.ts";
import { isTenantsChange } from "../cause/child-cause.ts";
import { findDataToKeep, withoutClaimTemplates } from "../consequences/find-data.ts";
import type { PassContext } from "../context.ts";
import { annotateLine, pasteAdvice } from "../status/remedies.ts";

/**
 * A change on which an earlier release has stalled waits for the next revision or edit. Otherwise it would restart pods in
 * all such instances as soon as the controller is upgraded.
 */
export function mayKeepValues(key: ObjectKey, { cause, recorded, parent }: PassContext): boolean {
  if (cause !== "other" || recorded.get(key)?.mayKeepValues) return true;
  const stall = conditionOf(parent.object, "Stalled");
  return stall?.status !== "True" || stall.reason !== "ApplyFailed";
}

/** Examines a child with the live values that it can keep. Whether the others can change is left to the server. */
export async function examineKeeping(
  target: Target,
  live: KubernetesObject | undefined,
  entry: RecordEntry | undefined,
  context: ExamineContext,
): Promise<Change> {
  if (live === undefined || live.metadata.deletionTimestamp !== undefined) return examine(target, live, entry, context);
  const differences = immutableDifferences(live, target.body).filter(
    (each) => !isSetByOthers(each, live, context.manager),
  );
  const { body, keptNotes } = keepLiveValues(target.body, differences);
  const change = await examine({ ...target, body }, live, entry, context);
  if (change.action === "create" || change.action === "recreate") {
    const anew = keptNotes.length === 0 ? change : await examine(target, live, entry, context);
    const ofClaims = differences.filter(({ path }) => path.includes("].spec."));
    return {
      ...anew,
      keptNotes: ofClaims.map((each) => `${each.path} goes ${formatValues(each)} only for new claims`),
    };
  }
  const fields = keptNotes.length < differences.length ? describeFields([], live, body) : [];
  if (change.action === "blocked") {
    const unnamed = fields.filter((field) => !change.reason.includes(field));
    return unnamed.length === 0
      ? change
      : { ...change, reason: `${unnamed.join("; ")}, so keep the present value: ${change.reason}` };
  }
  // The server accepts a headless Service without its `None`, and leaves it headless.
  if (
    change.action === "change" &&
    isService(target.ref) &&
    fields.length > 0 &&
    textAt(live, "spec", "clusterIP") === "None"
  )
    return examineRecreation(target, fields, context);
  return keptNotes.length === 0 ? change : { ...change, keptNotes };
}

/** Whether a difference comes from a default or a webhook, so that the render has never asked for the live value. */
function isSetByOthers({ path, before, after }: ImmutableDifference, live: KubernetesObject, manager: string): boolean {
  const own = treeAt(
    appliedBy(live, manager)?.fieldsV1,
    path.split(".").map((step) => `f:${step}`),
  );
  if (live.kind !== "Job") return after === undefined && own === undefined && live.kind !== "StatefulSet";
  const labels = [...Object.keys(own ?? {}).map((step) => step.slice("f:".length)), ...Object.keys(after ?? {})];
  return labels.every((label) => textAt(before, label) === textAt(after, label));
}

/** Says why a child may not be replaced, and what lets it through. It never advises a deletion, after which the old code may make the child again. */
export async function refuseReplacement(
  change: Extract<Change, { action: "recreate" }>,
  { isAdopted, wanted }: { readonly isAdopted: boolean; readonly wanted: readonly KubernetesObject[] },
  context: PassContext,
): Promise<string | undefined> {
  const { target, consented } = change;
  const live = withoutClaimTemplates(change.live);
  if (consented && isJob(target.ref)) {
    const data = isTenantsChange(change, context) ? undefined : await findDataToKeep(live, context);
    const remedy = 'Render it as it is. Only if that data may be lost, annotate it with slipway/prune: "true".';
    return data && `replacing it would delete data: ${data.fact}. ${remedy}`;
  }
  const fields = describeFields([describeRefused(change, context)], change.live, target.body).join("; ");
  const data = describeOwnData(live) ?? (await findDataToKeep(live, context))?.fact;
  if (data !== undefined) return `${fields}. ${keepDataAdvice(data)}`;
  if (isAdopted) return `${fields}. Render it as it is until it has been taken over.`;
  if (consented) return undefined;
  if (!isReplaceable(target.ref)) return `${fields}. Keep the present value, or render the object under another name.`;
  const line = annotateLine(target.body, REPLACE_ON_CHANGE, "true", {
    wanted,
    instance: context.parent.object.metadata.name ?? "",
  });
  const effect = isJob(target.ref) ? "To run it again" : "To replace it, which interrupts service";
  return `${fields}. ${effect}, the kind's author can ${pasteAdvice} ${line}`;
}

/** The server's words, with the values that differ in the fields that it names. */
function describeRefused(
  { fields, differences = [] }: Extract<Change, { action: "recreate" }>,
  { secrets }: PassContext,
): string {
  const named = fields.map((field) => field.split(/[: ]/, 1).join());
  const values = differences
    .filter(({ path }) => named.some((name) => path.startsWith(name)))
    // A live variable or argument may hold a secret that the present render no longer knows.
    .map((each) =>
      /\b(?:env|args|command|data)\b/.test(each.path) || each.change === "removed"
        ? each.path
        : formatDifference(secrets.maskDifference(each)),
    );
  return fields.join("; ") + (values.length === 0 ? "" : ` (${listSome(values, ", ", 3)})`);
}
