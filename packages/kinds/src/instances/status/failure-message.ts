/** The message of an instance that is not ready: its deepest cause, the remedy, and a count of the other causes. */

import { formatReference } from "@slipway/objects";
import {
  isRefusedPod,
  joinSentences,
  type PodCause,
  podCauseOf,
  splitOrigin,
  splitRemedies,
  withOrigin,
} from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { findingRows, sentencesOfFindings } from "./wording.ts";

type PodTrouble = Finding & { readonly reason: "PodTrouble" };

/**
 * @param causes the findings that decide the conditions, with the leading one first
 * @param notes those that only inform. They stay in `status.reconciled.findings`, and are said only if they belong to the cause.
 */
export function describeFailure(causes: Findings, notes: Findings): string {
  // A line to paste is never left out, so that one round of changes is enough.
  const said = causes.filter(
    (each, index) => index === 0 || each.reason !== "ApplyFailed" || splitRemedies(each.message).remedies.length > 0,
  );
  const { text: cause, origin } = splitOrigin(sentencesOfFindings(said).join("; ").replaceAll(");; ", "); "));
  const isAboutChildren = causes.some(({ reason }) => findingRows[reason].isAboutChildren);
  const unsaid = notes.filter((note) => !isQuoted(note, cause));
  const troubles = unsaid.filter((note): note is PodTrouble => isAboutChildren && note.reason === "PodTrouble");
  const known = said.flatMap((each) => podCauseIn(each) ?? []);
  const alike = troubles.filter((each) => hasSameFault(each, known, cause));
  const others = troubles.filter((each) => !alike.includes(each));
  const deeper = known.some(isOwnFault) ? [] : others.slice(0, 1);
  const belonging = unsaid.filter(
    (note) => findingRows[note.reason].followsAny || (isAboutChildren && belongsTo(causes, note)),
  );
  const left = causes.length - said.length + others.length - deeper.length;
  const text = joinSentences([
    cause,
    describeSameFault(alike.map(({ child }) => formatReference(child))),
    ...sentencesOfFindings([...deeper, ...belonging]),
    left === 0 ? "" : `There ${left === 1 ? "is 1 more fault" : `are ${left} more faults`}`,
  ]);
  return withOrigin({ text, origin });
}

/** The sentence for further objects whose cause has just been said. It is empty if there are none. */
export function describeSameFault(names: readonly string[]): string {
  return names.length === 0 ? "" : `${listSome(names, ", ", 3)} ${names.length === 1 ? "has" : "have"} the same fault`;
}

function podCauseIn(finding: Finding): PodCause | undefined {
  return "podReason" in finding && finding.podReason !== undefined ? podCauseOf(finding.podReason) : undefined;
}

/** Whether no other child's pod can have caused this, as opposed to a crash or a mere wait. */
function isOwnFault(cause: PodCause): boolean {
  return cause.fault === "image" || isRefusedPod(cause);
}

/** A scheduler and a claim have many faults behind one reason, so those are the same only if their words after the pod's name are. */
function hasSameFault(trouble: PodTrouble, known: readonly PodCause[], said: string): boolean {
  const { fault } = podCauseIn(trouble) ?? {};
  if (fault === "image" || fault === "crash") return known.some((each) => each.fault === fault);
  return said.includes(trouble.message.replace(/^\S+: /, ""));
}

function belongsTo(causes: Findings, note: Finding): boolean {
  if (findingRows[note.reason].isRemedy || note.reason === "Simulated") return true;
  if (note.reason !== "ChildDiffers" && note.reason !== "OldTemplate") return false;
  return causes.some(
    ({ reason, child }) =>
      reason === "GrowthForbidden" || (child && formatReference(child) === formatReference(note.child)),
  );
}

/** Whether the message of the cause has a note already, as it does when it quotes a child's message. */
function isQuoted(note: Finding, cause: string): boolean {
  if (note.reason === "ConditionFailing")
    return cause.includes(note.child.name) && cause.includes(note.message || note.cause || note.type);
  if (note.reason !== "NewRevision" && note.from === undefined) return false;
  return sentencesOfFindings([note, { ...note, from: undefined }]).some((sentence) => cause.includes(sentence));
}
