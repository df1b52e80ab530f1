import { hasDeleteHooks, hooksFinalizer, isKept } from "@slipway/deploy/engine";
import { groupOf, type KubernetesObject } from "@slipway/objects";
import { eventsOf, isHook } from "@slipway/objects/facts";
import { servedResourcesAmong } from "../cache/resources.ts";
import type { InstanceWriter } from "../cluster/instance-writer.ts";
import type { PassContext } from "../context.ts";
import { ensureAnchor } from "../ownership/anchor.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { listsAllChildren } from "../render/extent.ts";
import { childrenFinalizer } from "./delete-instance.ts";

/** Gives an instance the anchor and the finalizers that its deletion will need. Call it before the children are written. */
export async function prepareDeletion({ cached, rendered, writer, kind }: PassContext): Promise<void> {
  const bodies = rendered.children.map(({ value }) => value.toJSON() as KubernetesObject); // the render has checked them
  const hasOwnHooks = bodies.some((body) => eventsOf(body).some((event) => event.endsWith("-delete")));
  const hasHooks = hasOwnHooks || cached.some(hasDeleteHooks);
  const isWide = servedResourcesAmong(kind.state.definition.spec.clusterCreates, kind.state.kinds).some((resource) =>
    bodies.some((body) => body.kind === resource.kind && groupOf(body.apiVersion) === resource.group),
  );
  // Any other instance with hooks gets its anchor with the second owner, and works without both if that is refused.
  const hasDependent = (): boolean => bodies.some((body) => !isHook(body) && !isKept(body) && body.kind !== "Job");
  if (isWide || (hasOwnHooks && !hasDependent())) await ensureAnchor(writer.instance, kind);
  await writer.setFinalizers({
    ...((isWide || hasHooks) && { [childrenFinalizer]: true }),
    ...((hasHooks || listsAllChildren(rendered)) && { [hooksFinalizer]: hasHooks }),
  });
}

/** Adds the finalizer to an instance whose children wait for each other, so that they are deleted in order. */
export async function keepDeletionOrder({ targets, order }: PassPlan, writer: InstanceWriter): Promise<void> {
  if (targets.some(({ key }) => order.awaits(key).length > 0))
    await writer.setFinalizers({ [childrenFinalizer]: true });
}
