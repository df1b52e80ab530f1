/** The words for trees that hold up or stop a release. */

import { shortenAroundRemedies } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { Release } from "../decide/release.ts";
import type { FailedStanding, MovingStanding } from "../decide/standing.ts";
import { memberNamedByStop } from "../decide/step.ts";
import type { Stop } from "../decide/step-types.ts";
import type { Member } from "../decide/trees.ts";
import type { MemberVerification } from "../decide/verification-results.ts";
import type { Kind } from "../stored/kind.ts";
import { listMemberKeys } from "./words.ts";

export const noProofMessage = "no instance has passed with the revision, so it does not become stable";

export function describeStop(stop: Stop, { settings }: Release): string {
  switch (stop.why) {
    case "stalled": {
      const first = stop.trees[0] as MovingStanding; // the one that has stalled
      const member = memberNamedByStop(first);
      return describeDown(member, first.stalled ?? member);
    }
    case "pod":
      return describeDown(stop.member, stop.cause);
    case "late":
      return `${listMemberKeys(stop.trees.map(memberNamedByStop))}: not ready after ${stop.seconds} seconds${hiddenCauseOf(stop.trees)}`;
    case "outage":
      return describeOutage(stop.trees, `moved earlier and did not recover within ${settings.deadlineSeconds} seconds`);
    case "verification": {
      const { member, verification } = stop;
      return `${member.instance.key}: ${subjectOf(verification.member, member)}${describeFailedVerification(verification)}`;
    }
    case "lost":
      return `${noProofMessage}. Deleted, paused or held too early: ${listSome(stop.keys, ", ", 3)}`;
  }
}

function describeDown(member: Member, cause: Member): string {
  const { stall, trouble } = cause.instance;
  const why = trouble?.reason === "Waiting" ? trouble.message : (stall ?? "it is not ready");
  return `${member.instance.key}: ${subjectOf(cause, member)}${why}`;
}

/** Says that `kind` waits for another kind. `cause` is the message of that kind's stop. */
export function describeHalted(kind: Kind, by: Kind, state: string, cause?: string): string {
  const other = `the ${kind.nested.includes(by.name) ? "nested" : "linked"} kind ${by.definition.spec.kind}`;
  const fact = `${kind.latest} waits for the release of ${other}, which is ${state}`;
  return cause === undefined ? `revision ${fact}` : `${cause.replace(/\.$/, "")}. Revision ${fact}`;
}

export function describeFailedVerification({ name, before, after }: MemberVerification): string {
  let fact = "passed before the move, and fails now";
  if (before === undefined) fact = "fails";
  else if (before.failure !== undefined) fact = "fails, as it did before the move, and has passed in no instance";
  return `${name} ${fact}: ${after?.failure?.replace(/\.$/, "")}`;
}

export function describePostponedVerification({ name, member, postponed }: MemberVerification): string {
  const why = postponed?.why.replace(/\.$/, "") ?? "an action is running";
  return `a result of ${name} of ${member.kind.definition.spec.kind} ${member.instance.key}: ${why}`;
}

/** Names the instances, says `fact` about them, and adds the cause of the first. */
export function describeOutage(trees: readonly FailedStanding[], fact: string): string {
  const keys = trees.map(({ member }) => member.instance.key);
  const [first] = trees;
  const said = `${listSome(keys, ", ", 3)} ${fact}`;
  const trouble = first?.verification
    ? describeFailedVerification(first.verification)
    : first?.cause.instance.trouble?.message;
  if (first === undefined || trouble === undefined) return said;
  const cause = subjectOf(first.cause, first.member) + trouble;
  return `${said}: ${keys.length > 1 ? `${keys[0]}: ` : ""}${shortenAroundRemedies(cause, 2_000).toWellFormed()}`;
}

/** Why a wave waits although its instances call themselves ready. It begins with a colon, or is empty. */
export function hiddenCauseOf(trees: readonly MovingStanding[]): string {
  for (const tree of trees) {
    const cause = tree.awaited.find(
      (each) =>
        each.instance.trouble && (!tree.wave.includes(each) || each.instance.trouble.reason === "ConditionFailing"),
    );
    if (cause !== undefined) return `: ${subjectOf(cause, memberNamedByStop(tree))}${cause.instance.trouble?.message}`;
  }
  return "";
}

function subjectOf(cause: Member, member: Member): string {
  if (cause === member) return "";
  const relation = member.ancestors.includes(cause) ? "nests it" : "belongs to the same instance";
  return `${cause.kind.definition.spec.kind} ${cause.instance.key}, which ${relation}: `;
}
