/** The rule for a child's immutable fields: keep the live value if it serves, replace the child with consent, or refuse. */

import type { Change, Target } from "@slipway/deploy";
import {
  describeFields,
  describeOwnData,
  type ExamineContext,
  examine,
  examineRecreation,
  isReplaceable,
  keepLiveValues,
  type RecordEntry,
} from "@slipway/deploy/engine";
import { type KubernetesObject, textAt } from "@slipway/objects";
import {
  appliedBy,
  formatValues,
  type ImmutableDifference,
  immutableDifferences,
  isJob,
  isService,
  treeAt,
} from "@slipway/objects/facts";
import { causeOfChild } from "../cause/child-cause.ts";
import { findDataToKeep, withoutClaimTemplates } from "../consequences/find-data.ts";
import type { PassContext } from "../context.ts";
import type { ChildReplacement, ReplacementObstacle } from "../status/refusals.ts";

/** Examines a child with the live values that it can keep. Whether the others can change is left to the server. */
export async function examineKeepingLiveValues(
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

/** What keeps a child from being replaced, if anything does. A Job's own claims go with it only by a tenant's edit. */
export async function findObstacleToReplacing(
  change: ChildReplacement,
  { isAdopted, wanted }: { readonly isAdopted: boolean; readonly wanted: readonly KubernetesObject[] },
  context: PassContext,
): Promise<ReplacementObstacle | undefined> {
  const { target, consented } = change;
  const [live, isRerun] = [withoutClaimTemplates(change.live), consented && isJob(target.ref)];
  if (isRerun && causeOfChild(change, context).isTenants) return undefined;
  const data = (isRerun ? undefined : describeOwnData(live)) ?? (await findDataToKeep(live, context))?.fact;
  if (data !== undefined) return { obstacle: "data", data };
  if (isAdopted && !isRerun) return { obstacle: "adoption" };
  if (consented) return undefined;
  return isReplaceable(target.ref) ? { obstacle: "no mark", wanted } : { obstacle: "its kind" };
}
