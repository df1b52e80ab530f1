/** One row for each tree of a release. */

import { byCodeUnit } from "@slipway/objects";
import { podCausesNamedIn } from "@slipway/objects/facts";
import type { TreeReturn } from "../../definition/release-record.ts";
import type { Release } from "../decide/release.ts";
import type { Standing } from "../decide/standing.ts";
import type { JudgedTree } from "../decide/verdict.ts";
import { treeVerdicts } from "../decide/verdict.ts";
import { isPassingResult, lastResultSinceMove, verificationsIn } from "../decide/verification-results.ts";
import { verificationsThatAre } from "../decide/verification-rounds.ts";
import { describeGates } from "./forecast.ts";
import { describeVerificationObstacle } from "./gates.ts";
import type { TreeRow } from "./release-view.ts";
import { describeTreeReturn } from "./returns.ts";
import { wavesOfTrees } from "./tree-waves.ts";
import { titleOfKind } from "./words.ts";

const leftOutWords = {
  paused: "it is paused",
  held: "its namespace is held",
  skipped: "it was skipped",
  deleted: "it is being deleted",
  noParent: "it was restored, and waits for its parent",
} as const;

/** The rows of the trees, the most urgent first. Without `hasNamespaces`, the scheduler knows no stage and no window. */
export function treeRowsOf(trees: readonly JudgedTree[], release: Release, hasNamespaces: boolean): readonly TreeRow[] {
  const waves = wavesOfTrees(trees, release, hasNamespaces);
  const rows = trees.map((judged): TreeRow => {
    const { standing, verdict, hasStages, wayBack } = judged;
    const [{ kind, instance }] = standing.tree;
    const hasReturned = wayBack !== undefined && wayBack.state !== "stays";
    const verification = hasReturned ? verificationAfterReturn(wayBack) : verificationOf(standing);
    return {
      key: instance.key,
      kind: titleOfKind(kind),
      definition: kind.name,
      stage: hasStages && hasNamespaces ? standing.stage + 1 : undefined,
      wave: waves.get(standing.tree),
      standing: verdict,
      ...(hasReturned && { harm: wayBack.harm }),
      // What has passed with the earlier code says nothing about the release.
      verification: verdict === "stable" && verification !== "failed" ? undefined : verification,
      message: wayBack
        ? `it ${describeTreeReturn(standing.tree, wayBack)}`
        : (describeTrouble(judged) ??
          (describeWait(standing, hasNamespaces) || describeMissingResult(standing, release))),
    };
  });
  const rank = ({ standing }: TreeRow): number => treeVerdicts.indexOf(standing);
  return rows.sort((a, b) => rank(a) - rank(b) || (a.stage ?? 0) - (b.stage ?? 0) || byCodeUnit(a.key, b.key));
}

function describeTrouble({ cause, failedVerification: failed }: JudgedTree): string | undefined {
  if (cause === undefined) return failed && `${failed.name} fails: ${lastResultSinceMove(failed)?.failure}`;
  const message = cause.instance.trouble?.message ?? "the controller has yet to report on it";
  // The message leads from a child down to its pod, so a narrow column would cut the cause off.
  return podCausesNamedIn(message)[0]?.rest ?? message;
}

function describeWait(standing: Standing, hasNamespaces: boolean): string {
  const member = standing.members.find(({ leftOut }) => leftOut !== undefined);
  const why = member?.leftOut && leftOutWords[member.leftOut];
  if (why && standing.is === "leftOut") return why;
  if (why && standing.is === "updated") return `${titleOfKind(member.kind)} ${member.instance.key} is left out: ${why}`;
  const gates = standing.is === "behind" && !standing.target.isUrgent && hasNamespaces ? describeGates(standing) : [];
  return gates.length === 0 ? (describeVerificationObstacle([standing]) ?? "") : `due ${gates.join(", ")}`;
}

/** The instance forgets why a run had no result once the release is complete. */
function describeMissingResult({ tree }: Standing, { kinds }: Release): string {
  const missing = kinds
    .flatMap(({ state }) => state.unverified ?? [])
    .find((each) => tree.some(({ kind, instance }) => kind.name === each.kind && instance.key === each.key));
  return missing === undefined ? "" : `it has no result of ${missing.verification}: ${missing.message}`;
}

function verificationOf({ is, tree, round }: Standing): TreeRow["verification"] {
  const verifications = verificationsIn(tree);
  if (verifications.length === 0) return undefined;
  if (verificationsThatAre("postponed", round).length > 0) return "postponed";
  if (round?.when === "before" && verificationsThatAre("open", round).length === 0)
    return verificationsThatAre("failed", round).length > 0 ? "failed before" : "passed before";
  const results = verifications.map(lastResultSinceMove);
  if (results.some((each) => each?.failure !== undefined)) return "failed";
  if (is === "moving" || verificationsThatAre("open", round).length > 0) return "due";
  return results.every(isPassingResult) ? "passed" : "not run";
}

function verificationAfterReturn({ state, verifications }: TreeReturn): TreeRow["verification"] {
  if (verifications.length === 0) return undefined;
  return state === "returning" ? "due" : state === "recovered" ? "passed" : "failed";
}
