/**
 * Times a verification that a release has left without a key, a Secret, a ConfigMap or an account. A registry or a quota may
 * recover, but such an object is the instance's own, so waiting for it would only keep the tenant on the bad code.
 */

import { definitionStatusOf } from "../../definition/definition-status.ts";
import { podPatienceMs } from "../../record/failing-pod.ts";
import { type Lack, type Verification, verificationsOf } from "../../record/verifications.ts";
import type { PassContext } from "../context.ts";

/**
 * The lack to store after a try of this verification that has missed such an object. It goes on from the previous try's. There
 * is none unless the verification has passed before the move.
 */
export function lackAfterTry(name: string, { parent, verifying, kind, host }: PassContext): Lack | undefined {
  const stored = verificationsOf(parent.object).find((each) => each.name === name);
  const request = verifying?.request;
  if (stored === undefined || request === undefined || request.when === "before") return undefined;
  const { revisions } = request.subject;
  if (!hasPassedBeforeMove(stored, revisions)) return undefined;
  const { lack, cannotStart } = stored.postponed ?? {};
  if (lack?.revisions === revisions) return lack;
  // Earlier controllers timed no lack. Upgrading one must not return a tenant of a release that had stopped already.
  const { stopped, waitsFor } = definitionStatusOf(kind.state.definition).rollout ?? {};
  if (cannotStart && (stopped ?? waitsFor) !== undefined) return undefined;
  return { revisions, untilMs: host.now().getTime() + podPatienceMs };
}

/**
 * A pass before some earlier move does not count, because `approve --now` also moves an instance whose verification cannot
 * start. A fix has no run beforehand, so it inherits the pass before the release that has broken the verification.
 */
function hasPassedBeforeMove({ before, after }: Verification, revisions: string): boolean {
  if (before === undefined || before.failure !== undefined) return false;
  return after?.failure !== undefined || revisions.split(",").some((each) => before.target?.includes(each));
}
