/**
 * A copy of an instance's YAML looks like a restore whose data is still on its way, which install hooks could destroy. So they do
 * not run, and the instance says so until a user decides.
 */

import { formatReference } from "@slipway/objects";
import { eventsOf, isForUpgrade } from "@slipway/objects/facts";
import { listSome } from "../../../definition/names.ts";
import type { Finding } from "../../../record/findings.ts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { hasClaims } from "../restore/restored-claims.ts";
import { type InstanceHooks, requestCommand } from "./instance-hooks.ts";

const installEvents = ["pre-install", "post-install"] as const;

/** It comes before the hooks begin, and before any child is written. */
export async function findSkippedInstall(
  store: InstanceHooks,
  plan: PassPlan,
  context: PassContext,
): Promise<readonly Finding[]> {
  if (store.record?.inherits !== true) return [];
  if (await isEmptyCopy(store, plan, context)) await store.save({ ...store.record, skippedInRun: store.record.run });
  const { skippedInRun, ...record } = store.record;
  if (skippedInRun === undefined) return [];
  if (store.request === "install") {
    await store.save({ ...record, owed: [...new Set([...installEvents, ...record.owed])], done: [] });
    return [];
  }
  // While hooks are owed, a skip is meant for one of those.
  if (store.request === "skip" && record.owed.length === 0) {
    await store.save(record);
    return [];
  }
  const skipped = plan.hooks
    .filter(({ body }) => installEvents.some((event) => eventsOf(body).includes(event) && !record.owed.includes(event)))
    .filter(({ body }) => record.run === skippedInRun || !isForUpgrade(body));
  if (skipped.length === 0) return [];
  const hooks = listSome(skipped.map(({ ref }) => formatReference(ref)));
  return [{ reason: "InstallSkipped", hooks, command: requestCommand("install", context.parent.object) }];
}

/** Only the first pass can tell, because it creates the children. */
async function isEmptyCopy(
  store: InstanceHooks,
  plan: PassPlan,
  { parent, cached, rendered, kind }: PassContext,
): Promise<boolean> {
  if (cached.length > 0 || plan.live.size > 0 || store.isSaved) return false;
  return !(await hasClaims(parent.object, rendered.children, kind));
}
