/** What a command makes of the instances that a release has gone on without. */

import type { KubernetesObject } from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { listSome } from "../definition/names.ts";
import type { Harm, MissingResult } from "../definition/release-record.ts";
import { kindPhaseOf } from "../release/stored/report.ts";

export interface EndOfWait {
  /** The results that moved instances lack. The command fails if it ends without them. */
  readonly missing: readonly MissingResult[];
  /** Whether one of them may still come, so that the command stays although the release rests at a gate. */
  readonly awaitsResult: boolean;
  readonly failingAfterEdit: readonly Harm[];
}

/** @param before the definition as the command has found it. If its release was complete, an earlier command has reported on that. */
export function endOfWaitFor(definition: KubernetesObject, before: KubernetesObject | undefined): EndOfWait {
  const [{ revision, rollout }, earlier] = [definitionStatusOf(definition), definitionStatusOf(before)];
  const wasComplete = before !== undefined && kindPhaseOf(before) === "Complete" && earlier.revision === revision;
  const reported = wasComplete ? earlier.rollout?.release : undefined;
  const isNewBeside = (known: readonly Harm[] | undefined) => (harm: Harm) =>
    !known?.some(({ kind, key }) => kind === harm.kind && key === harm.key);
  const missing = rollout?.release?.unverified?.filter(isNewBeside(reported?.unverified)) ?? [];
  return {
    missing,
    awaitsResult: rollout?.gate !== undefined && missing.some(({ mayCome }) => mayCome),
    failingAfterEdit: rollout?.release?.failingAfterEdit?.filter(isNewBeside(reported?.failingAfterEdit)) ?? [],
  };
}

/** Whole sentences, or `""` if no result is missing. */
export function describeMissingResults([first, ...rest]: readonly MissingResult[]): string {
  if (first === undefined) return "";
  const others = [...new Set(rest.map(({ tree }) => tree))].filter((tree) => tree !== first.tree);
  const fact = `${first.tree} has the new revision, but no result of ${first.verification}: ${first.message.replace(/\.$/, "")}.`;
  return others.length === 0 ? fact : `${fact} A result is also missing for ${listSome(others, ", ", 50)}.`;
}

export function describeFailureAfterEdit({ key, verification, message }: Harm): string {
  const fact = verification === undefined ? "is not ready" : `fails ${verification}`;
  return `${key} ${fact}, which has not stopped the release, because its tenant has edited it since the move: ${message}`;
}
