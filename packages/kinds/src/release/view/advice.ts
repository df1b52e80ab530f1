/** What a release is doing, and the one command that fits. Both go by what the controller has stored, because it knows more than a reader. */

import { remedy } from "@slipway/objects/facts";
import { definitionStatusOf } from "../../definition/definition-status.ts";
import { canUndo } from "../decide/return.ts";
import { isUnderWay, type Kind } from "../stored/kind.ts";
import type { ReleaseState } from "../stored/release-state.ts";
import { kindPhaseOf, stateOf } from "../stored/report.ts";
import { urgencyOf } from "./choose-release.ts";
import { splitGateMessage } from "./gates.ts";
import type { ReleaseAdvice, ReleaseView } from "./release-view.ts";
import { describeHalted } from "./stops.ts";
import { commandArgumentsOfKind, resumeCommand, titleOfKind } from "./words.ts";

/**
 * The kind that has stopped, or else the one whose phase is most urgent, the one that moves, or the outermost.
 *
 * @param kinds the outermost first, and not empty
 */
export function leadKindOf(kinds: readonly Kind[]): Kind {
  const rank = (kind: Kind): number => (storedStopOf(kind) ? -1 : urgencyOf(kind.definition));
  const isMoving = ({ name, state }: Kind): number => Number(state.turn?.moved.includes(name) === true);
  return kinds.toSorted((a, b) => rank(a) - rank(b) || isMoving(b) - isMoving(a))[0] as Kind;
}

/** What a release of these `kinds` is doing, and what a person should do next. */
export function adviseOnRelease(
  lead: Kind,
  kinds: readonly Kind[],
  linked: readonly Kind[],
): Pick<ReleaseView, "message" | "next"> {
  const { definition } = lead;
  const { gate, waitsFor } = definitionStatusOf(definition).rollout ?? {};
  const phase = kindPhaseOf(definition);
  const stop = storedStopOf(lead);
  if (stop !== undefined) return { message: stop.message, next: adviseOnStop(lead) };

  const by = linked.find(({ name }) => name === waitsFor);
  if (phase === "Stopped" && by?.isWithdrawn) {
    // An undo of a kind that is on its way back would withdraw its stable revision.
    const next = isUnderWay(lead)
      ? undo(lead, "To go back with the rest")
      : { text: "To go on", command: resumeCommand(lead) };
    return { message: describeHalted(lead, by, "withdrawn"), next };
  }
  if (phase === "Stopped" && by !== undefined) {
    const other = storedStopOf(by);
    const why = { text: "To see why", command: `slipway kinds status ${titleOfKind(by)}` };
    const message = describeHalted(lead, by, other ? "stopped" : "held up", other?.message);
    return { message, next: other ? adviseOnStop(by) : why };
  }
  if (phase === "Withdrawn") {
    const withdrawn = kinds.filter(({ isWithdrawn }) => isWithdrawn).map(({ latest }) => latest);
    const message = `an undo has withdrawn ${withdrawn.join(", ")}`;
    const rest = kinds.filter(({ definition }) => canUndo(definition));
    if (rest[0] === undefined) return { message, next: { text: "Publish corrected code" } };
    const next = undo(rest[0], "Publish corrected code, or go back with the rest");
    return { message: `${message}, but not ${rest.map(({ latest }) => latest).join(", ")}`, next };
  }
  const { state, message } = stateOf(definition);
  if (state === "unseen") return { message: "the controller has not seen the latest change yet" };
  if (phase === "RollingOut" && gate !== undefined) {
    const { fact, advice } = splitGateMessage(gate.message);
    return { message: fact, next: advice };
  }
  return { message: phase === "Complete" ? "" : message };
}

export function storedStopOf({ definition }: Kind): Kind["state"]["stopped"] {
  return kindPhaseOf(definition) === "Stopped" ? definitionStatusOf(definition).rollout?.stopped : undefined;
}

/** The advice for a stopped kind. At a stop where nothing has failed, no instance has passed, or the kind was restored. */
export function adviseOnStop(kind: Kind, { stopped, down, returns }: ReleaseState = kind.state): ReleaseAdvice {
  if (stopped?.lacksProof) return { text: "To go on untried", command: resumeCommand(kind) };
  if (stopped?.reason === "RolloutStopped" && down === undefined)
    return { text: "To go on", command: resumeCommand(kind) };
  if (!returns?.some(({ state }) => state === "stays")) return undo(kind, "Publish corrected code, or go back");
  const { text, command } = undo(kind, "Publish corrected code, or see what going back would cost");
  return { text, command: command && `${command} --dry-run` };
}

function undo(kind: Kind, text: string): ReleaseAdvice {
  if (!canUndo(kind.definition)) return { text: "Publish corrected code" };
  return { text, command: remedy("Undo", commandArgumentsOfKind(kind)) };
}
