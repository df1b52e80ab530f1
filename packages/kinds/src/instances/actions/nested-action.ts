import { formatReference, type ObjectRef } from "@slipway/objects";
import { actionOperations, actionRunsOf, hasEnded } from "@slipway/objects/facts";
import { hashOf } from "../../definition/hash.ts";
import { controllerFieldManager } from "../../definition/names.ts";
import type { RecordedActionRun } from "../../record/action-record.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { PassContext } from "../context.ts";
import type { ChildWait } from "../timing.ts";

/** Passes a request on to a nested instance, under an id that is the same in each attempt. Returns `undefined` once it has succeeded. */
export async function advanceNestedAction(
  run: RecordedActionRun,
  ref: ObjectRef,
  { parent, client, signal }: PassContext,
): Promise<ChildWait | undefined> {
  const says = (fact: string, hasFailed: boolean): ChildWait => ({
    message: `${formatReference(ref)}: ${fact}`,
    hasFailed,
  });
  const live = await client.get(ref, { signal });
  if (live === undefined || !isManagedBy(parent, live)) return says("it was deleted", true);
  const id = hashOf(parent.object.metadata.uid ?? "", run.id);
  const nested = actionRunsOf(live).find(({ request }) => request === id);
  if (nested !== undefined)
    return nested.state === "Succeeded" ? undefined : says(nested.message ?? nested.state, hasEnded(nested));
  if (run.isStarted) return says("it no longer has the request, so the result is unknown", true);
  // The parent's own manager would take the request for a field that it has to remove.
  await client.patch(ref, actionOperations(live, run.action, id), { fieldManager: controllerFieldManager, signal });
  return says("it has got the request", false);
}
