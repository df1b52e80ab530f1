/** Why children cannot be written, and whether that may pass by itself. */

import type { Target } from "@slipway/deploy";
import { describeProblem, explain, type Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { adoptionAnnotation, adoptionMarkOf, isAdoptable } from "../../../record/adoption-marks.ts";
import type { Fault } from "../cluster/faults.ts";
import { faultOf } from "../cluster/faults.ts";

/** Why a pass cannot bring the children to the wanted state. */
export interface Refusal {
  readonly reason: "NotAllowed" | "NotOwned" | "ApplyFailed";
  readonly message: string;
  /** Present if every refused child has a cause that may pass. */
  readonly fault?: Fault | undefined;
  /** The objects that have the names of children, and are not the parent's. */
  readonly foreign?: readonly KubernetesObject[] | undefined;
}

/** Why one child cannot be written. */
export interface ChildProblem {
  readonly target: Target;
  readonly message: string;
  readonly error?: unknown;
  /** Present if one of its unique values is held: `handover` if by an instance above this one. */
  readonly awaits?: "value" | "handover" | undefined;
  readonly foreign?: KubernetesObject | undefined;
}

export function problemOf(target: Target, error: unknown): ChildProblem {
  const fact = explain(error, target.body);
  const remedy = fact.includes("permissions not currently held:") ? ". Add them to the kind's rules." : "";
  return { target, error, message: describeProblem(target, target.ref, fact + remedy) };
}

export function refusalOf(problems: readonly ChildProblem[], parent: Parent): Refusal | undefined {
  if (problems.length === 0) return undefined;
  const join = (some: readonly ChildProblem[]): string =>
    some
      .map(({ message }) => message)
      .join("; ")
      .replaceAll(");; ", "); ");
  const taken = problems.filter(({ foreign }) => foreign !== undefined);
  if (taken.length > 0) {
    const foreign = taken.flatMap((problem) => problem.foreign ?? []);
    const mark = `${adoptionAnnotation}=${adoptionMarkOf(parent.object, foreign[0])}`;
    const remedy = foreign.every((live) => isAdoptable(live, parent))
      ? `To take it over, run slipway kinds adopt, or annotate it with ${mark}. Otherwise choose`
      : "Choose";
    return { reason: "NotOwned", message: `${join(taken)}. ${remedy} another name.`, foreign };
  }
  const faults = problems.map(({ error }) => faultOf(error));
  const fault = faults.includes(undefined) ? undefined : (faults.find((each) => each !== "outage") ?? "outage");
  return { reason: "ApplyFailed", message: join(problems), ...(fault !== undefined && { fault }) };
}
