/**
 * A copy of an instance's YAML looks like a restore whose data is still on its way, which install hooks could destroy. So they do
 * not run, and the instance says so until a user decides.
 */

import { formatReference } from "@slipway/objects";
import { eventsOf, isForUpgrade } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { Finding } from "../../record/findings.ts";
import { foreignUidsIn, hookPhaseOwing } from "../../record/hook-record.ts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { hasClaims } from "../restore/restored-claims.ts";
import { hookRequestCommand, type InstanceHooks } from "./instance-hooks.ts";

const installEvents = ["pre-install", "post-install"] as const;

/** Notes a skipped install, or what a user has decided about it. Call it before the hooks begin, and before any child is written. */
export async function findSkippedInstall(
  store: InstanceHooks,
  plan: PassPlan,
  { parent, cached, rendered, kind }: PassContext,
): Promise<readonly Finding[]> {
  const { inherited, phase, run } = store.record;
  if (inherited === undefined) return [];
  // Only the first pass can tell that a copy has brought nothing, because it creates the children.
  const isBare = store.stored.serial === 0 && cached.length === 0 && plan.live.size === 0;
  const isEmpty = isBare && !(await hasClaims(parent.object, rendered.children, kind));
  const skippedInRun = isEmpty ? run : inherited.skippedInRun;
  if (isEmpty) await store.save({ inherited: { ...inherited, skippedInRun } });
  if (skippedInRun === undefined) return [];
  const owed = [...new Set([...installEvents, ...phase.owed])];
  const install = store.request === "install" && { phase: hookPhaseOwing(owed, foreignUidsIn(store.record)), done: [] };
  // While hooks are owed, a skip is meant for one of those.
  if (install || (store.request === "skip" && phase.is === "resting")) {
    await store.save({ inherited: { isSettling: inherited.isSettling }, ...install });
    return [];
  }
  const notOwed = installEvents.filter((event) => !phase.owed.some((each) => each === event));
  const skipped = plan.hooks
    .filter(({ body }) => notOwed.some((event) => eventsOf(body).includes(event)))
    .filter(({ body }) => run === skippedInRun || !isForUpgrade(body));
  if (skipped.length === 0) return [];
  const hooks = listSome(skipped.map(({ ref }) => formatReference(ref)));
  return [{ reason: "InstallSkipped", hooks, command: hookRequestCommand("install", parent.object) }];
}
