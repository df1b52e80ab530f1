/** The words for what a release waits for between two waves: `status.rollout.gate`. */

import { byCodeUnit, formatTime } from "@slipway/objects";
import { remedy } from "@slipway/objects/facts";
import type { RolloutGate } from "../../definition/definition-status.ts";
import { listSome } from "../../definition/names.ts";
import { isAffected } from "../decide/blame.ts";
import type { ScheduledRelease } from "../decide/schedule.ts";
import type { AwaitedApproval } from "../decide/settings.ts";
import type { BehindStanding, Standing } from "../decide/standing.ts";
import { isRoundPassed, verificationsThatAre } from "../decide/verification-rounds.ts";
import { laggingMembersIn } from "../decide/waves.ts";
import type { Kind } from "../stored/kind.ts";
import { nameOfDefinition, nests } from "../stored/links.ts";
import type { ReleaseAdvice } from "./release-view.ts";
import { describePostponedVerification, noProofMessage } from "./stops.ts";
import {
  argumentOfKind,
  describeAction,
  describeWindow,
  listMemberKeys,
  resumeCommand,
  skipCommand,
  stageTitleOf,
  titleOfKind,
} from "./words.ts";

/** Tells whether the release of another kind goes on without a person or a window. */
export type IsReleaseBusy = (kind: Kind) => boolean;

/** The gate at which a step waits, if any. All kinds of a release show its gate, so that any of them tells what it waits for. */
export function gateOfStep(kind: Kind, scheduled: ScheduledRelease, isBusy: IsReleaseBusy): RolloutGate | undefined {
  const { step, release } = scheduled;
  if (step.do === "complete") {
    const later = step.later.filter((each) => laggingMembersIn(each, kind).length > 0);
    return gateOfTrees(later, [kind], scheduled, isBusy);
  }
  if (step.do !== "wait") return undefined;
  switch (step.for) {
    case "definition": {
      const fact = `the release was built with a version of KindDefinition/${nameOfDefinition(step.missing)} that has not arrived`;
      const message = `${fact}. Apply all definitions of one build, or go on with those that are there: ${resumeCommand(kind)}`;
      return { reason: "Kind", message, kind: nameOfDefinition(step.missing), isBrief: false };
    }
    case "retiring": {
      const name = titleOfKind(step.kind);
      const message = `it goes out with the next revision of ${name}, once no instance sets the field which that removes. To see which do: slipway kinds status ${argumentOfKind(step.kind)}`;
      const isBrief = release.snapshot.kinds.some(
        (each) => nests(each.definition, step.kind.definition) && isBusy(each),
      );
      return { reason: "Kind", message, kind: step.kind.name, isBrief };
    }
    case "pause":
      return {
        reason: "Paused",
        message: `the release is paused. To go on: ${resumeCommand(step.by)}`,
        kind: step.by.name,
      };
    case "gates":
      return gateOfTrees(step.trees, release.activeKinds, scheduled, isBusy);
    case "postponed": {
      const verifications = step.rounds.flatMap((each) => verificationsThatAre("postponed", each));
      const [awaited, isBrief] = [
        verifications.map(describePostponedVerification),
        verifications.some(({ postponed }) => postponed?.isBrief),
      ];
      const advice = adviseApproveNow(release.activeKinds.at(-1) ?? kind, scheduled);
      return {
        reason: "Action",
        message: `the release waits for ${listSome(awaited, "; ", 1)}. The run is repeated. ${advice}`,
        isBrief,
      };
    }
    case "settling": {
      const keys = listMemberKeys(step.trees.flatMap(({ members }) => members.slice(0, 1)));
      const message = {
        fix: `waiting to see whether ${keys} recovers, or needs this revision as a fix`,
        canary: `waiting for ${keys} to be ready before the revision is tried`,
        proof: `waiting for ${keys} to ${step.trees[0]?.is === "failed" || release.settings.minReadySeconds === 0 ? "be ready again" : `stay ready for ${release.settings.minReadySeconds} s`}`,
      }[step.as];
      return { reason: "Settling", message };
    }
    case "watch": {
      const until = formatTime(new Date(step.untilMs ?? 0));
      const advice = adviseApproveNow(release.activeKinds.at(-1) ?? kind, scheduled);
      return { reason: "Wait", message: `${titleOfStage(scheduled)} is watched until ${until}. ${advice}`, until };
    }
    case "lostProof": {
      const owed = step.keys.length === 0 ? "" : ` Held, paused or not ready: ${listSome(step.keys, ", ", 3)}.`;
      const fact = `${titleOfStage(scheduled)} has no instance left to watch, so its time does not count.`;
      return { reason: "Proof", message: `${fact}${owed} To pass the stage: ${resumeCommand(step.kind)}` };
    }
    case "proof": {
      const subject = step.kind === kind ? "" : `its release waits for ${titleOfKind(step.kind)}: `;
      const fails = scheduled.standings.some(({ round }) => !isRoundPassed(round));
      const why = fails ? "Held, paused, not ready or not verified" : "Held, paused or not ready";
      const owed = `${step.areDeleted ? "Deleted too early" : why}: ${listSome(step.keys, ", ", 3)}`;
      return {
        reason: "Proof",
        message: `${subject}${noProofMessage}. ${owed}. To go on untried: ${resumeCommand(step.kind)}`,
      };
    }
    case "retry": {
      const lead = step.trees[0]?.members[0]?.kind ?? kind;
      const members = step.trees.flatMap((each) => each.members.find((member) => member.kind === lead) ?? []);
      const fact = `the release has broken ${listMemberKeys(members)} before, so that has to pass first, but it is held, paused or not ready`;
      return { reason: "Proof", message: `${fact}. To go on without it: ${skipCommand(lead, members.slice(0, 3))}` };
    }
    case "release":
      return gateBehind(step.kind, "", isBusy);
    // These waits end by themselves, or the report names their cause.
    case "gathering":
    case "halt":
    case "wave":
    case "minReady":
    case "verification":
    case "outage":
    case "firstLook":
    case "return":
      return undefined;
    default:
      return step satisfies never;
  }
}

/** Of several gates, this names the one that a person can open, or that opens first. */
function gateOfTrees(
  trees: readonly BehindStanding[],
  kinds: readonly Kind[],
  scheduled: ScheduledRelease,
  isBusy: IsReleaseBusy,
): RolloutGate | undefined {
  const order = ["approval", "pause", "release", "action", "verification", "window"] as const;
  const first = order.find((is) => trees.some(({ gates }) => gates[0]?.is === is));
  const waiting = trees
    .filter(({ gates }) => gates[0]?.is === first)
    .sort((a, b) => opensAtMs(a) - opensAtMs(b) || byCodeUnit(a.tree[0].instance.key, b.tree[0].instance.key));
  const lagging = waiting.flatMap(({ target }) => target.lagging);
  const awaited = awaitedApprovalsOf(waiting);
  // The gate speaks of the outermost kind, which tenants know.
  const lead = kinds.findLast((kind) =>
    awaited.length > 0 ? awaited.some(({ of }) => of === kind) : lagging.some((each) => each.kind === kind),
  );
  const gate = waiting[0]?.gates[0];
  if (lead === undefined || gate === undefined) return undefined;
  const members = lagging.filter(({ kind }) => kind === lead);
  const subject = `${listMemberKeys(members)} ${members.length === 1 ? "waits" : "wait"} for`;
  const namespaces = [...new Set(waiting.map(({ tree }) => tree[0].instance.namespace))];
  switch (gate.is) {
    case "approval": {
      const command = remedy("Approve", `${approveArgumentsOf(lead, waiting)} --revision ${lead.latest}`);
      const approvals = new Map(
        awaited.map(({ by, stage }) => [`${by.name} ${stage}`, { definition: by.name, kind: titleOfKind(by), stage }]),
      );
      const changesNothing = !scheduled.standings.some((each) => each.members.some(isAffected)) || undefined;
      // A tree that has returned goes before all stages, so the step has none.
      const stage = scheduled.step.stage ?? waiting[0]?.stage ?? 0;
      const message = `${titleOfStage(scheduled, stage)} waits for approval: ${listMemberKeys(members)}. To go on: ${command}`;
      return { reason: "Approval", message, stage: stage + 1, approvals: [...approvals.values()], changesNothing };
    }
    case "pause": {
      const name = titleOfKind(gate.kind);
      const message = `the releases of ${name} are paused, and so are those of what it nests. To go on: ${remedy("Resume", argumentOfKind(gate.kind))}`;
      return { reason: "Paused", message, kind: gate.kind.name };
    }
    case "release":
      return gateBehind(gate.kind, namespaces[0] ? ` in namespace ${namespaces[0]}` : "", isBusy);
    case "action": {
      const actions = new Set(
        waiting.flatMap(({ gates: [each] }) => (each?.is === "action" ? describeAction(each.action) : [])),
      );
      return { reason: "Action", message: `${subject} ${listSome([...actions].sort(byCodeUnit), "; ", 3)}` };
    }
    case "verification":
      return {
        reason: "Action",
        message: `${subject} ${describePostponedVerification(gate.verification)}. The run is repeated. ${adviseApproveNow(lead, scheduled)}`,
        isBrief: waiting.some(
          ({ gates: [each] }) => each?.is === "verification" && each.verification.postponed?.isBrief,
        ),
      };
    case "window": {
      const windows = namespaces.flatMap((each) => describeWindow(each, lead.calendar) ?? []);
      const untilMs = waiting.map(opensAtMs).find((each) => each > 0);
      const message = `${subject} ${listSome(windows, "; ", 3)}. ${adviseApproveNow(lead, scheduled)}`;
      return { reason: "Window", message, until: untilMs === undefined ? undefined : formatTime(new Date(untilMs)) };
    }
  }
}

/** Says why a verification of one of these trees does not start, if one does not. */
export function describeVerificationObstacle(standings: readonly Standing[]): string | undefined {
  for (const { name, member, running, postponed } of standings.flatMap(({ round }) => round?.verifications ?? [])) {
    const why = running?.obstacle ?? postponed?.why;
    if (why !== undefined) return `${member.instance.key} has no result of ${name}: ${why.replace(/\.$/, "")}`;
  }
  return undefined;
}

/** Parts a gate's message for display. Its last sentence has the command that opens the gate, if one does. */
export function splitGateMessage(message: string): { readonly fact: string; readonly advice?: ReleaseAdvice } {
  const [, fact, text = "", command] = /^(.*)\. ([^.]*): (slipway kinds [^\n]*)$/s.exec(message) ?? [];
  return fact === undefined ? { fact: message } : { fact, advice: { text, command } };
}

function gateBehind(kind: Kind, place: string, isBusy: IsReleaseBusy): RolloutGate {
  const message = `waiting for the release of ${titleOfKind(kind)}${place}. To see why: slipway kinds status ${argumentOfKind(kind)}`;
  return { reason: "Kind", message, kind: kind.name, isBrief: isBusy(kind) };
}

/** The approvals that these trees wait for. */
export function awaitedApprovalsOf(standings: readonly Standing[]): readonly AwaitedApproval[] {
  return standings.flatMap((each) =>
    each.is === "behind" && each.gates[0]?.is === "approval" ? each.gates[0].approvals : [],
  );
}

/** How `slipway kinds approve` names the approvals that these trees lack. Without `--release`, it takes the kind that declares the stage. */
export function approveArgumentsOf(kind: Kind, waiting: readonly Standing[]): string {
  const [declaring = kind, ...others] = new Set(awaitedApprovalsOf(waiting).map(({ by }) => by));
  const isWhole = kind.state.revisions.length > 1 || others.length > 0;
  return isWhole ? `${argumentOfKind(kind)} --release` : argumentOfKind(declaring);
}

function adviseApproveNow(kind: Kind, { standings }: ScheduledRelease): string {
  const note = awaitedApprovalsOf(standings).length > 0 ? ", which also counts as an approval" : "";
  return `To go on at once${note}: ${remedy("ApproveNow", approveArgumentsOf(kind, standings))}`;
}

/** When a tree's window opens. It is 0 for a window that cannot be read, so that this is named first. */
function opensAtMs({ tree: [{ kind, instance }] }: BehindStanding): number {
  const window = kind.calendar.windowOf(instance.namespace);
  return window.state === "closed" ? window.opensMs : 0;
}

function titleOfStage({ release, step }: ScheduledRelease, stage = step.stage ?? 0): string {
  return stageTitleOf(release.settings.stages[stage] ?? {}, stage);
}

/** Whether the wait may take days. The definition is then ready, so that no pipeline times out. */
export function isReleaseAtRest({ reason, isBrief }: RolloutGate): boolean {
  return reason !== "Wait" && reason !== "Settling" && isBrief !== true;
}
