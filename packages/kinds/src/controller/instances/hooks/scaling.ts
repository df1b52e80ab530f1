/** Tells a change of scale from an upgrade. An autoscaler makes many, and none of them calls for a migration. */

import type { Target } from "@slipway/deploy";
import { objectAt, textAt } from "@slipway/objects";
import { isForUpgrade } from "@slipway/objects/facts";
import type { HookFacts, HookRecord } from "../../../record/hook-record.ts";
import { specHashOf } from "../../../record/revision-change.ts";
import { digestOf } from "../cause/digests.ts";
import type { PassContext } from "../context.ts";
import { type DueHook, isAwaited } from "./hook-ids.ts";

/** A hash of the revision, and of the spec without the field that `scale` names. */
export function digestOfSettings({ parent: { object }, revision, kind }: PassContext): string {
  const path = textAt(kind.state.definition, "spec", "scale", "specReplicasPath");
  return digestOf([revision.name, path === "" ? objectAt(object, "spec") : specHashOf(object, path)]);
}

export function scalingFactsOf(
  hooks: readonly Target[],
  context: PassContext,
): Pick<HookFacts, "settings" | "forms" | "hasNewReads"> {
  if (context.kind.state.definition.spec.scale === undefined) return {};
  return {
    settings: digestOfSettings(context),
    forms: hooks.flatMap(({ body }) => (isForUpgrade(body) ? digestOf(body) : [])),
    hasNewReads: [...(context.rendered.changed ?? [])].some(
      (sort) => !["observed", "children", "chart"].includes(sort),
    ),
  };
}

/** A hook without a result serves the others and may be absent, so it comes along with any that may need it. */
export function withoutExempt(due: readonly DueHook[], { exempt }: HookRecord): readonly DueHook[] {
  if (exempt === undefined) return due;
  const changed = due.filter(
    ({ event, target }) => !event.endsWith("-upgrade") || !exempt.includes(digestOf(target.body)),
  );
  const serves = ({ target, event }: DueHook): boolean =>
    !isAwaited(target) &&
    changed.some((each) => isAwaited(each.target) && (each.event === event || event === "pre-upgrade"));
  return due.filter((hook) => changed.includes(hook) || serves(hook));
}
