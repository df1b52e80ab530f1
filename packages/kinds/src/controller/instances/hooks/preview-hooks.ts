import type { ObjectRef } from "@slipway/objects";
import { storedHooksOf } from "../../../record/stored-hooks.ts";
import type { ReconcileOptions } from "../apply/options.ts";
import type { PassPlan } from "../apply/plan-pass.ts";
import type { Rendered } from "../render/render-instance.ts";
import { planHooks } from "./plan-hooks.ts";

export interface HookPreview {
  /** For example `pre-upgrade`. */
  readonly event: string;
  readonly ref: ObjectRef;
}

/** The hooks that a pass would run, in their order. */
export function previewHooks(
  { children }: Rendered,
  plan: PassPlan,
  options: ReconcileOptions,
): readonly HookPreview[] {
  if (plan.hooks === undefined || plan.hooks.length === 0) return [];
  const { record, due } = planHooks(storedHooksOf(options.parent.object).record, children, plan, options);
  return due.filter(({ id }) => !record.done.includes(id)).map(({ event, target }) => ({ event, ref: target.ref }));
}
