/** What a command makes of the instances that a release has gone on without. */

import type { KubernetesObject } from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { listSome } from "../definition/names.ts";
import type { MissingResult, ToleratedFailure } from "../definition/release-record.ts";
import { kindPhaseOf } from "../release/stored/report.ts";

export interface EndOfWait {
  /** The results that moved instances lack. The command fails if it ends without them. */
  readonly missing: readonly MissingResult[];
  /** Whether one of them may still come, so that the command stays although the release rests at a gate. */
  readonly awaitsResult: boolean;
  /** The results that a release lacked which was complete before the command. They do not fail it, or no retry could succeed. */
  readonly earlier: readonly MissingResult[];
  readonly failing: readonly ToleratedFailure[];
}

/** @param before the definition as the command has found it */
export function endOfWaitFor(definition: KubernetesObject, before: KubernetesObject | undefined): EndOfWait {
  const [{ revision, rollout }, found] = [definitionStatusOf(definition), definitionStatusOf(before)];
  const wasComplete = before !== undefined && kindPhaseOf(before) === "Complete" && found.revision === revision;
  const known = wasComplete ? found.rollout?.release?.unverified : undefined;
  const { unverified = [], failing = [] } = rollout?.release ?? {};
  const earlier = unverified.filter((each) => known?.some(({ kind, key }) => kind === each.kind && key === each.key));
  const missing = unverified.filter((each) => !earlier.includes(each));
  const awaitsResult = rollout?.gate !== undefined && missing.some(({ mayCome }) => mayCome);
  // Nobody renews the failures of a complete release, so they may have been mended long ago.
  return { missing, awaitsResult, earlier, failing: wasComplete ? [] : failing };
}

/** Whole sentences, or `""` if no result is missing. */
export function describeMissingResults([first, ...rest]: readonly MissingResult[]): string {
  if (first === undefined) return "";
  const others = [...new Set(rest.map(({ tree }) => tree))].filter((tree) => tree !== first.tree);
  const fact = `${first.tree} has the new revision, but no result of ${first.verification}: ${first.message.replace(/\.$/, "")}.`;
  return others.length === 0 ? fact : `${fact} A result is also missing for ${listSome(others, ", ", 50)}.`;
}

export function describeToleratedFailure({ key, verification, message, after }: ToleratedFailure): string {
  const fact = verification === undefined ? "is not ready" : `fails ${verification}`;
  const why = after === "edit" ? "its tenant has edited it since the move" : "that was resumed after the failure";
  return `${key} ${fact}, which has not stopped the release, because ${why}: ${message}`;
}
