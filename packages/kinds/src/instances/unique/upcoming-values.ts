/** A mark that a revision adds counts for all instances at once, also for those that get the revision much later. */

import type { Target } from "@slipway/deploy";
import type { Reader } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import type { Revision } from "../../definition/revision.ts";
import { hasUnmarkedValue, showsUniqueValue, uniqueValuesOf } from "../../record/unique-values.ts";
import type { KindRevisions } from "../../release/stored/revisions.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { transientFaultOf } from "../cluster/faults.ts";
import { type PassContext, renderOutsidePass, type UpcomingUniqueValues } from "../context.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { renderRequestFor } from "../render/render-request.ts";
import { preparePassIfValid } from "../targets.ts";

/** The revision that an instance is going to get, if that may mark unique values. */
export function nextMarkingRevision(
  running: Revision | undefined,
  { latest, stable, rollout, revisions }: KindRevisions,
  { spec }: KindDefinition,
  reservedFor: string,
): Revision | undefined {
  const next = rollout && (rollout.isChecked || reservedFor === latest) ? latest : stable;
  return !spec.hasUniqueValues || [latest, next].includes(running?.name ?? next) ? undefined : revisions.get(next);
}

/** Finds the unique values that only an instance's next revision marks, which a pass needs in order to take and give up values. */
export async function findUpcomingUniqueValues(
  next: Revision | undefined,
  context: PassContext,
): Promise<UpcomingUniqueValues> {
  const { parent, revision, kind, reader } = context;
  const later = next && (await renderWithRevision(next, parent.object, kind, reader));
  const marked = childrenWithUniqueValues(later);
  const upcoming = marked.length === 0 ? new Map() : findUnmarkedValues(preparePassIfValid(context).targets, marked);
  const known = later && !isProvisionalRender(later.rendered) ? [later.revision.name] : [];
  return { upcoming, revisions: [revision.name, ...known] };
}

/** For each present child, the values that it already has and that only the next revision marks. That revision may rename it. */
export function findUnmarkedValues(
  present: readonly Target[],
  marked: readonly Target[],
): UpcomingUniqueValues["upcoming"] {
  const upcoming = new Map<ObjectKey, readonly string[]>();
  for (const { key, ref, body } of marked) {
    for (const value of uniqueValuesOf(body)) {
      const earlier =
        present.find((each) => each.key === key) ??
        present.find((each) => each.ref.kind === ref.kind && showsUniqueValue(each.body, value));
      if (earlier !== undefined && hasUnmarkedValue(earlier.body, body, value))
        upcoming.set(earlier.key, [...(upcoming.get(earlier.key) ?? []), value]);
    }
  }
  return upcoming;
}

export async function renderWithRevision(
  revision: Revision,
  instance: KubernetesObject,
  kind: RunningKind,
  reader: Reader,
): Promise<PassContext | undefined> {
  const context = await renderOutsidePass(renderRequestFor(instance, revision, kind), kind, { reader }).catch(
    (error: unknown) =>
      // Only an outage is retried. A lasting failure of the next revision must not block the present one, or other instances.
      transientFaultOf(error) === "outage" || kind.options.signal.aborted ? Promise.reject(error) : undefined,
  );
  return context === undefined || "state" in context ? undefined : context;
}

export function childrenWithUniqueValues(context: PassContext | undefined): readonly Target[] {
  return context === undefined
    ? []
    : preparePassIfValid(context).targets.filter(({ body }) => uniqueValuesOf(body).length > 0);
}
