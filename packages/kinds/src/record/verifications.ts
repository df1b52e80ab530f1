/**
 * What a release asks of an instance's verifications, and what the instance answers in `status.reconciled.actions.verifications`.
 * A tenant can write the annotation with the runs of actions, so the results that a release goes by are only in the status.
 */
import { type KubernetesObject, objectsAt } from "@slipway/objects";
import { hashOf } from "../definition/hash.ts";

/** The state of the tree when a run began. Its result belongs to that state, and no backup keeps it. */
export type VerifiedTreeState = {
  /** The revisions that the tree runs, sorted and separated by commas. */
  readonly revisions: string;
  /** Identifies the spec of the tree's root. An edit changes it, and scaling does not. */
  readonly spec: string;
  /** Before a move: the revisions that the tree is about to take. */
  readonly target?: readonly string[] | undefined;
  /** After a move: whether a tenant has edited the tree since. */
  readonly isEdited?: boolean | undefined;
  /** After a stop: whether the run repeats one that has failed. */
  readonly isRepeat?: boolean | undefined;
};

export interface VerificationRequest {
  /** Before a move, after it, or `again` once the release has stopped. */
  readonly when: "before" | "after" | "again";
  readonly subject: VerifiedTreeState;
  /** The verifications to run. Those that the instance's revision lacks run in the form of the latest one. */
  readonly names: readonly string[];
  /** The time before which a result is too old, in milliseconds since 1970. */
  readonly sinceMs: number;
  /** The uid and the generation of the tree's root, which scaling changes too. */
  readonly root?: string | undefined;
}

/** A run that has not ended, with the request that it answers. */
export type OpenVerificationRun = Omit<VerificationRequest, "names"> & {
  /** What keeps the run's pod from starting. */
  readonly obstacle?: string | undefined;
};

/** A run that has had no result. */
type Postponement = {
  readonly why: string;
  /** When the run is repeated, in milliseconds since 1970. */
  readonly untilMs: number;
  /** Whether the cause may have passed already. */
  readonly isBrief?: boolean | undefined;
  /** Whether the pod was refused or could not start, for another reason than a lack of room. */
  readonly cannotStart?: boolean | undefined;
  readonly lack?: Lack | undefined;
};

/** An unbroken series of tries after a move, each of which has lacked a key, a Secret, a ConfigMap or an account. */
export type Lack = {
  /** The revisions that the tree has run meanwhile. */
  readonly revisions: string;
  /** From when on another such try is a failure, in milliseconds since 1970. */
  readonly untilMs: number;
};

export type VerificationResult = VerifiedTreeState & {
  /** Why the verification has failed. It is absent if it has passed. */
  readonly failure?: string | undefined;
  readonly endMs: number;
};

export type Verification = {
  /** The name of the verification's action, such as `verify.request`. */
  readonly name: string;
  /** A hash of the verification's objects. It is absent if the instance's revision does not have them. */
  readonly form?: string | undefined;
  readonly before?: VerificationResult | undefined;
  readonly after?: VerificationResult | undefined;
  /** The result after a stop. It is kept apart, because an outage may be its cause, and must not break every tree that has moved. */
  readonly again?: VerificationResult | undefined;
  /** Whether a run that no release has asked for has passed since those results. */
  readonly hasPassedByHand?: boolean | undefined;
  readonly postponed?: Postponement | undefined;
  readonly running?: OpenVerificationRun | undefined;
};

export function verificationsOf(instance: KubernetesObject): readonly Verification[] {
  return objectsAt(instance, "status", "reconciled", "actions", "verifications") as readonly Verification[]; // only the controller writes them
}

/** The stored result that answers a request, if there is one. */
export function verificationResultFor(
  { when, subject, sinceMs }: Omit<VerificationRequest, "names">,
  verification: Verification | undefined,
): VerificationResult | undefined {
  const result = verification?.[when];
  if (result?.revisions !== subject.revisions || result.endMs < sinceMs) return undefined;
  if (when === "before") return idOfTreeState(result) === idOfTreeState(subject) ? result : undefined;
  // An edit takes back neither a pass nor a failure of the revision, but it may fix an earlier edit.
  const mayBeFixed = (result.isEdited || when === "again") && result.spec !== subject.spec;
  return result.failure !== undefined && mayBeFixed ? undefined : result;
}

export function idOfTreeState({ revisions, spec, target = [], isRepeat }: VerifiedTreeState): string {
  return hashOf(revisions, spec, ...target, ...(isRepeat ? ["repeat"] : [])).slice(0, 10);
}

/** The names that a request has yet to run. */
export function unansweredVerifications(
  request: VerificationRequest,
  all: readonly Verification[] = [],
): readonly string[] {
  return request.names.filter((name) => {
    const verification = all.find((each) => each.name === name);
    return verification?.postponed !== undefined || verificationResultFor(request, verification) === undefined;
  });
}

/**
 * Adds a result to a verification. Another release may still count on the result after the last move, so a run before
 * the next voids only an outdated one. A pass after a stop shows that an earlier failure was not the revision's.
 */
export function withVerificationResult(
  verification: Verification,
  when: VerificationRequest["when"],
  result: VerificationResult,
): Verification {
  const { name, form, before, after } = verification;
  if (when === "after") return { name, form, before, after: result };
  if (when === "again") {
    const takesBack = result.failure === undefined && after?.failure !== undefined;
    return { name, form, before, after: takesBack ? result : after, again: result };
  }
  const stands = after?.revisions === result.revisions && (after.failure === undefined || result.failure !== undefined);
  return { name, form, before: result, after: stands ? after : undefined };
}

/** Whether a request or a result is about a tree that has just returned to the stable revisions, and so has no move ahead. */
export function isAfterReturn(subject: VerifiedTreeState | undefined): boolean {
  return subject?.target?.length === 0;
}
