/** Decides what an instance's conditions say. Nothing here reads the cluster. */

import { type ReconcileOutcome, reconciling, stalled } from "../../definition/outcome.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { describeFailure } from "./failure-message.ts";
import { findingOnlyInforms, findingRows, sentencesOfFindings } from "./wording.ts";

export interface RankedFindings extends Pick<Finding, "fault" | "recheckMs"> {
  readonly outcome: ReconcileOutcome;
  /** The findings that cause the outcome, and then all that only inform. @default none */
  readonly findings?: Findings | undefined;
  /** Whether to look again although nothing changes, because what the instance waits for is not watched. */
  readonly polls: boolean;
}

const order: readonly string[] = Object.keys(findingRows);

/**
 * Chooses the finding that decides an instance's conditions, and words their message.
 * @param isLate whether the instance has waited past its kind's deadline
 */
export function rankFindings(found: Findings, isLate = false): RankedFindings {
  const sorted = found.toSorted((a, b) => order.indexOf(a.reason) - order.indexOf(b.reason));
  const lead = sorted.find((each) => !findingOnlyInforms(each));
  const notes = sorted.filter((each) => findingOnlyInforms(each) && !(lead && findingRows[each.reason].onlyIfReady));
  if (lead === undefined) {
    const said = notes.filter(({ reason }) => !findingRows[reason].isSilentIfReady);
    const message = ["All children are ready", ...sentencesOfFindings(said)].join(". ");
    const [outcome, recheckMs] = [{ state: "ready", reason: "Ready", message } as const, earliestOf(notes)];
    return { outcome, findings: notes, polls: recheckMs !== undefined, recheckMs };
  }
  const { stalls, waits = "Waiting", expires, isAboutChildren, isWatched } = findingRows[lead.reason];
  // A child that is not ready is the likely reason why a value is missing.
  const related = lead.reason === "ValueNeeded" ? ["ChildFailed", "ChildNotReady"] : [];
  const causes = sorted.filter(({ reason }) => reason === lead.reason || related.includes(reason));
  const message = describeFailure(causes, notes);
  const hasFailedChild = isAboutChildren && sorted.some(({ reason }) => reason === "ChildFailed");
  const stall = stalls ?? (expires && (isLate || hasFailedChild) ? "Waiting" : undefined);
  const wait: ReconcileOutcome =
    waits === "Paused" ? { state: "paused", reason: waits, message } : reconciling(waits, message);
  const findings = [...causes, ...notes];
  const outcome = stall ? stalled(stall, message) : wait;
  const recheckMs = earliestOf(findings);
  return { outcome, findings, polls: !isWatched || recheckMs !== undefined, fault: lead.fault, recheckMs };
}

/** Whether the status that `render` has returned is written. It must not announce children that are refused or put off. */
export function showsOwnStatus(findings: Findings): boolean {
  const causes = findings.filter((each) => !findingOnlyInforms(each)).map(({ reason }) => reason);
  const others = causes.filter((reason) => !["HookRunning", "HookFailed", "HookRefused"].includes(reason));
  if (others.length < causes.length && (others.includes("ChildNotReady") || others.includes("ChildFailed")))
    return false;
  return others.every((reason) => findingRows[reason].isAboutChildren && reason !== "ValueNeeded");
}

function earliestOf(findings: Findings): number | undefined {
  return findings.flatMap(({ recheckMs }) => recheckMs ?? []).sort((a, b) => a - b)[0];
}
