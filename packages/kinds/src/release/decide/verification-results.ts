/** The verifications of a tree, and the results that belong to the revisions that it runs. */

import { byCodeUnit } from "@slipway/objects";
import {
  type Verification,
  type VerificationResult,
  type VerifiedTreeState,
  verificationResultFor,
} from "../../record/verifications.ts";
import type { Member, Tree } from "./trees.ts";

/** One verification of one instance. */
export interface MemberVerification extends Verification {
  readonly member: Member;
  /** `DEFINITION NAME`, which is the same in all instances of the kind. */
  readonly id: string;
}

export function verificationNamed(member: Member, name: string): MemberVerification {
  const stored = member.instance.verifications?.find((each) => each.name === name);
  return { ...stored, name, member, id: `${member.kind.name} ${name}` };
}

/** The names of the verifications that the member's revision has. An instance that is paused or being deleted runs none. */
export function verificationNamesOf({ instance: { isActive, verifications = [] } }: Member): readonly string[] {
  return verifications.flatMap(({ name, form }) => (isActive && form !== undefined ? name : []));
}

const none: readonly MemberVerification[] = [];

export function verificationsIn(tree: Tree): readonly MemberVerification[] {
  if (tree.every(({ instance }) => instance.verifications === undefined)) return none;
  return tree.flatMap((member) => verificationNamesOf(member).map((name) => verificationNamed(member, name)));
}

/** What a result is about: the revisions that the tree runs, and the spec of its root. */
export function verifiedTreeStateOf(tree: Tree): VerifiedTreeState {
  const revisions = [...new Set(tree.flatMap(({ instance }) => instance.revision || []))].sort(byCodeUnit).join();
  const { unscaledSpecId, specId } = tree[0].instance;
  return { revisions, spec: unscaledSpecId ?? specId ?? "" };
}

/** A verification's result after its tree's last move. */
export function resultAfterMove(verification: MemberVerification): VerificationResult | undefined {
  return verificationResultFor(
    { when: "after", subject: verifiedTreeStateOf(verification.member.tree), sinceMs: 0 },
    verification,
  );
}

/** The result of the run after a stop, unless a run by hand has passed since. */
export function resultAfterStop(verification: MemberVerification): VerificationResult | undefined {
  if (verification.again === undefined || verification.hasPassedByHand) return undefined;
  const subject = verifiedTreeStateOf(verification.member.tree);
  return verificationResultFor({ when: "again", subject, sinceMs: 0 }, verification);
}

/** The last result with the revisions that the tree runs now. */
export function lastResultSinceMove(verification: MemberVerification): VerificationResult | undefined {
  return resultAfterStop(verification) ?? resultAfterMove(verification);
}

/** The verifications that have failed after a stop, and had not failed both before the move and after it. */
export function failuresAfterStopIn(tree: Tree): readonly MemberVerification[] {
  return verificationsIn(tree).filter(
    (each) =>
      resultAfterStop(each)?.failure !== undefined &&
      (each.before?.failure === undefined || isPassingResult(resultAfterMove(each))),
  );
}

export function isPassingResult(result: VerificationResult | undefined): boolean {
  return result !== undefined && result.failure === undefined;
}

/** Whether a verification has failed after some move, and is not known to have failed before that. */
export function hasRegressed({ before, after }: Verification): boolean {
  return after?.failure !== undefined && before?.failure === undefined;
}

/** The verifications that have regressed with the revisions that the tree runs now. */
export function regressionsOf(tree: Tree): readonly MemberVerification[] {
  const all = verificationsIn(tree);
  return all.length === 0 ? none : all.filter((each) => hasRegressed(each) && resultAfterMove(each) !== undefined);
}

/** Whether a verification has run just before the member took its present revision. */
export function ranBeforeMove({ before }: MemberVerification, { instance }: Member): boolean {
  return before?.target?.includes(instance.revision) === true;
}

/** Whether the last result of a verification is a failure, whichever revisions it is about. */
export function hasFailedLastRun({ before, after, again, hasPassedByHand }: Verification): boolean {
  const last = again ?? ((before?.endMs ?? 0) > (after?.endMs ?? 0) ? before : after);
  return last?.failure !== undefined && !hasPassedByHand;
}
