import { builtInScope, formatObjectKey, type ObjectKey, type ObjectRef } from "@slipway/objects";
import { mapBounded } from "../live/timing.ts";
import { explain } from "../live/verdict.ts";
import type { Removal } from "../model/change.ts";
import { forgetPatch } from "../model/take-over.ts";
import { createTarget, type Target } from "../model/target.ts";
import { orderDeletions } from "../plan/order.ts";
import { deleteObject, patchLive } from "./apply-change.ts";
import type { RunContext } from "./run-context.ts";
import { waitUntilGone } from "./wait-until-gone.ts";

/**
 * Deletes objects, users before what they use. Each wave starts when the previous one is gone. If an object cannot be
 * deleted, the later waves stay, because they may include the controller that has to finalize it.
 *
 * @returns the objects that are no longer members of the set
 */
export async function removeObjects(
  removals: readonly Removal[],
  context: RunContext,
): Promise<ReadonlySet<ObjectKey>> {
  const { client, manager, concurrency, signal, emit, isStopping } = context;
  const gone = new Set<ObjectKey>();
  const remove = (ref: ObjectRef, action: "deleted" | "forgotten"): void => {
    gone.add(formatObjectKey(ref));
    emit({ type: "removed", ref, action });
  };
  const forEach = <Item extends { ref: ObjectRef }>(items: readonly Item[], work: (item: Item) => Promise<void>) =>
    mapBounded(items, concurrency, async (item) => {
      if (isStopping()) return;
      await work(item).catch((error: unknown) => {
        signal?.throwIfAborted();
        emit({ type: "failed", ref: item.ref, message: explain(error) });
      });
    });

  await forEach(removals, async (removal) => {
    if (removal.action === "blocked") emit({ type: "failed", ref: removal.ref, message: removal.reason });
    if (removal.action !== "forget") return;
    // The values stay, but managedFields must no longer name the set.
    if (removal.live !== undefined) await patchLive(removal.ref, (live) => forgetPatch(live, manager), context);
    remove(removal.ref, "forgotten");
  });
  const deletions = removals.flatMap((removal) =>
    removal.action === "delete" ? [{ ...createTarget(removal.live), dependsOn: removal.dependsOn }] : [],
  );
  for (const wave of orderDeletions(deletions)) {
    const held: Target[] = [];
    await forEach(wave, async (target) => {
      const state = await deleteObject(client, target.ref, target.body.metadata.uid, "Background", signal);
      // Aggregated servers may report success while the object is still being finalized.
      if (state === "held" || builtInScope(target.ref) === undefined) held.push(target);
      else remove(target.ref, "deleted");
    });
    await forEach(held, async ({ ref, body }) => {
      await waitUntilGone(ref, body.metadata.uid, context);
      remove(ref, "deleted");
    });
    if (!wave.every(({ key }) => gone.has(key))) break;
  }
  return gone;
}
