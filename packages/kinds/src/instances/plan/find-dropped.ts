/** Finds the children that a render no longer has, and the facts by which `decideDroppedChild` judges them. */

import { checkRevisionLimit, isKept } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { hookRunOf, isOfRenamedRun, isOfVerification } from "../../record/hook-run.ts";
import { hasLabelsOf, isManagedBy } from "../../record/owners.ts";
import { mayRenderVary } from "../../render/read-record.ts";
import { claimKind } from "../cache/resources.ts";
import { isByNewCode } from "../cause/child-cause.ts";
import { isByRevision } from "../cause/pass-cause.ts";
import { allowsUnmounting } from "../consequences/claims.ts";
import { findDataToKeep, withoutClaimTemplates } from "../consequences/find-data.ts";
import { findPassedClaims, type PassedClaims } from "../consequences/passed-claims.ts";
import type { PassContext } from "../context.ts";
import { isProvisionalRender } from "../render/extent.ts";
import type { PreparedPass } from "../targets.ts";
import { type DroppedChildFacts, decideDroppedChild, type PruneDecision } from "./prune-rules.ts";

/** A child that is no longer wanted. */
export interface DroppedChild extends Pick<PruneDecision, "prune" | "sparesData">, PassedClaims {
  readonly ref: ObjectRef;
  readonly live: KubernetesObject;
  /** Whether the child stays until the `post-upgrade` hooks have passed, so that an undo still finds it. */
  readonly byNewCode: boolean;
}

/**
 * Finds the children that are no longer rendered. A child needs both the labels and the manager, because labels get
 * copied to other objects.
 */
export async function findDroppedChildren(
  { targets, hooks }: PreparedPass,
  context: PassContext,
): Promise<{ readonly dropped: readonly DroppedChild[]; readonly tooMany: string | undefined }> {
  const { parent, cached, recorded, cause, kind } = context;
  if (isProvisionalRender(context.rendered)) return { dropped: [], tooMany: undefined };
  const wanted = new Set(targets.map(({ key }) => key));
  const hookKeys = new Set(hooks.map(({ key }) => key));
  const children = cached
    .filter((live) => hasLabelsOf(parent, live) && isManagedBy(parent, live) && !isOfVerification(live))
    .filter(
      (live) => live.metadata.deletionTimestamp === undefined && !hookKeys.has(keyOf(live)) && !isOfRenamedRun(live),
    );
  const bodies = targets.map(({ body }) => body);
  let byRevision = 0;
  const examined = children
    .filter((live) => !wanted.has(keyOf(live)) && !isKept(live))
    // Consent to unmount a claim deletes nothing, even if the claim is marked to be pruned.
    .filter((live) => live.kind !== claimKind.kind || !allowsUnmounting(refOf(live), [...bodies, live], context))
    .map(async (live): Promise<DroppedChild> => {
      const child = recorded.get(keyOf(live));
      const passed = await findPassedClaims(live, bodies, context);
      const { prune, sparesData } = decideDroppedChild({
        ...passed,
        ...droppedChildFactsOf(live, context),
        others: "ready",
      });
      if (isByRevision(cause) && prune === "WhenReady" && child !== undefined && child.prune === undefined)
        byRevision += 1;
      // An earlier edit, a successor or a hook's successor need not wait for the verdict on the code.
      const isOverdue = child?.prune === "Now" && child.byNewCode !== true;
      const mayWait = !isOverdue && passed.heir === undefined && hookRunOf(live, parent.object) === undefined;
      const byNewCode = mayWait && isByNewCode(keyOf(live), context);
      return { ref: refOf(live), live, prune, sparesData, byNewCode, ...passed };
    });
  const dropped = await Promise.all(examined);
  const counts = { deletions: byRevision, children: children.length, wanted: targets.length };
  return { dropped, tooMany: checkRevisionLimit(counts, kind.state.definition.spec.rollout?.pruneLimit) };
}

/** What is known about a dropped child before the pass has written anything. */
export function droppedChildFactsOf(live: KubernetesObject, context: PassContext): Omit<DroppedChildFacts, "others"> {
  const { cause, recorded, rendered } = context;
  const isUnlisted = rendered.unlisted?.has(live.metadata.uid) === true;
  return { live, recorded: recorded.get(keyOf(live)), cause, readsCluster: mayRenderVary(rendered.reads), isUnlisted };
}

/** Decides whether a dropped child goes. The search for data takes requests, so it is made only where its result decides. */
export async function examineDroppedChild(
  facts: DroppedChildFacts & PassedClaims,
  context: PassContext,
): Promise<PruneDecision & Pick<DroppedChildFacts, "data">> {
  const decision = decideDroppedChild(facts);
  if (!decision.goes || decideDroppedChild({ ...facts, data: { fact: "", isCertain: true } }).goes) return decision;
  const data = await findDataToKeep(facts.hasPassedClaims ? withoutClaimTemplates(facts.live) : facts.live, context);
  return { ...decideDroppedChild({ ...facts, data }), data };
}
