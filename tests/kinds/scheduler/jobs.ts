/** The instance's side of verifications: it runs the Jobs that the leader requests, and answers in its status. */
import {
  idOfTreeState,
  unansweredVerifications,
  type Verification,
  type VerificationRequest,
  verificationsOf,
  withVerificationResult,
} from "../../../packages/kinds/src/record/verifications.ts";
import type { Fleet, Job, Member } from "./fleet.ts";
import { type Code, deadlineSeconds, defectOf, leakSeconds, verificationName as name } from "./kinds.ts";
import { revisionsOf } from "./view.ts";

interface Occasion {
  readonly fleet: Fleet;
  readonly code: Code;
  readonly latest: Code;
  readonly request: VerificationRequest | undefined;
  readonly jobMs: number;
}

const [repeatMs, lackOfKeyMs] = [30_000, 60_000];
const idOf = ({ when, subject }: VerificationRequest) => `${when} ${idOfTreeState(subject)}`;

/** Returns what the status is to say, and the time of the next pass, or 0. */
export function tendJob(member: Member, occasion: Occasion): { verifications: Verification[]; dueMs: number } {
  const { fleet, code, request } = occasion;
  const { nowMs } = fleet.clock;
  let stored: Verification = { ...verificationsOf(member.object)[0], name, form: code.verifier?.toString() };
  if (stored.form === undefined) stored = { ...stored, after: undefined };
  if (!request?.names.includes(name)) stored = { ...stored, postponed: undefined };
  if (member.job?.request !== (request && idOf(request))) member.job = undefined;

  const { job } = member;
  if (request !== undefined && job !== undefined && job.endMs <= nowMs) {
    const failure = job.outcome === "passes" ? undefined : `it ${job.outcome}`;
    const cannotStart = member.lacksKeySinceMs !== undefined || undefined;
    stored =
      job.outcome === "has no result"
        ? { ...stored, postponed: { why: "its Job is gone", untilMs: nowMs + repeatMs, cannotStart } }
        : withVerificationResult(stored, request.when, { ...request.subject, failure, endMs: nowMs });
    const hasDefect = Object.values(member.tree.codes).some((each) => defectOf(each, member.tree));
    if (fleet.history.returns === "in vain" && job.outcome === "fails" && hasDefect) member.tree.trouble = "fails";
    fleet.endJob(member, job);
  }
  const untilMs = stored.postponed?.untilMs ?? 0;
  if (request !== undefined && untilMs <= nowMs && unansweredVerifications(request, [stored]).length > 0)
    member.job ??= startJob(member, request, occasion);
  const isKept = stored.form ?? stored.before ?? stored.postponed;
  return { verifications: isKept ? [stored] : [], dueMs: member.job?.endMs ?? untilMs };
}

function startJob(member: Member, request: VerificationRequest, occasion: Occasion): Job {
  const [found, startMs] = [outcomeOf(member, occasion), occasion.fleet.clock.nowMs];
  member.lacksKeySinceMs = found === "lacks a key" ? (member.lacksKeySinceMs ?? startMs) : undefined;
  const hasPassed = member.results.findLast(({ when }) => when === "before")?.outcome === "passes";
  const isOverdue = request.when !== "before" && hasPassed && startMs >= (member.lacksKeySinceMs ?? 0) + lackOfKeyMs;
  // Before a move, a Job that could not start is tried in the form of the new revision.
  const hasNewForm = request.when === "before" && member.lastJob?.outcome === "has no result";
  const withoutKey = isOverdue ? "fails" : hasNewForm ? "passes" : "has no result";
  const outcome = found === "lacks a key" ? withoutKey : found;
  const endMs = startMs + (outcome === "hangs" ? deadlineSeconds * 1000 : occasion.jobMs);
  return { request: idOf(request), when: request.when, revisions: revisionsOf(member.tree), outcome, startMs, endMs };
}

/** A verification notices the defects of its instance, and of those that it nests. */
function outcomeOf(member: Member, { fleet, code, latest }: Occasion): Job["outcome"] | "lacks a key" {
  const { tree, kind } = member;
  if (tree.trouble !== undefined) return tree.trouble;
  if (typeof (code.verifier ?? latest.verifier) !== "number") return "fails";
  for (const each of kind === tree.kind ? tree.members.values() : [member]) {
    const upMs = fleet.clock.nowMs - (each.pods?.readyAtMs ?? Infinity);
    const defect = defectOf(tree.codes[each.kind], tree);
    if (upMs < 0 || (defect === "leaks" && upMs >= leakSeconds * 1000)) return "fails";
    const hasRun = member.results.some(({ startMs }) => startMs >= (each.pods?.readyAtMs ?? 0));
    if (defect === "flickers" && (tree.hasOption || hasRun)) return "fails";
    if (defect === "renames") return "lacks a key";
    if (defect === "fails" || defect === "hangs") return defect;
  }
  return "passes";
}
