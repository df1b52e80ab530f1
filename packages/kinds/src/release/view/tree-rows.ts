/** One row for each tree of a release. */

import { byCodeUnit } from "@slipway/objects";
import { findBreaker, isRecovering } from "../decide/blame.ts";
import type { Scheduled } from "../decide/schedule.ts";
import { settingsOf } from "../decide/settings.ts";
import { type Standing, standingOf } from "../decide/standing.ts";
import { isDown, type Member, type Tree } from "../decide/trees.ts";
import { isPass, resultOf, verifiersOf } from "../decide/verification-results.ts";
import { thoseThat } from "../decide/verification-rounds.ts";
import { isStopped, type Kind } from "../stored/kind.ts";
import { describeGates } from "./forecast.ts";
import { podCauseIn } from "./pod-cause.ts";
import { type TreeRow, treeStandings } from "./release-view.ts";

const leftOutWords = {
  paused: "it is paused",
  held: "its namespace is held",
  skipped: "it was skipped",
  deleted: "it is being deleted",
  noParent: "it was restored, and waits for its parent",
} as const;

/**
 * @param kinds those of one release
 * @param trees those with an instance of them
 * @param hasNamespaces whether the scheduler could read the Namespaces, without which it knows no stage and no window
 */
export function treeRowsOf(
  kinds: readonly Kind[],
  trees: readonly Tree[],
  { release, standings }: Scheduled,
  hasNamespaces: boolean,
): readonly TreeRow[] {
  const judged = new Map(standings.map((each) => [each.tree, each]));
  // The scheduler judges no tree for a kind that is at rest.
  const atRest = { ...release, kinds, settings: settingsOf(kinds, trees, release.fleet.kinds) };
  const rows = trees.map((tree): TreeRow => {
    const standing = judged.get(tree) ?? standingOf(tree, atRest);
    const [{ kind, instance }] = tree;
    const { hasStages } = (judged.has(tree) ? release : atRest).settings;
    const [word, verification] = [wordFor(standing, kinds), verificationOf(standing)];
    return {
      key: instance.key,
      kind: kind.definition.spec.kind,
      definition: kind.name,
      stage: hasStages && hasNamespaces ? standing.stage + 1 : undefined,
      standing: word,
      // What has passed with the earlier code says nothing about the release.
      verification: word === "stable" && verification !== "failed" ? undefined : verification,
      message: describeTrouble(tree) ?? describeWait(standing, hasNamespaces),
    };
  });
  const rank = ({ standing }: TreeRow): number => treeStandings.indexOf(standing);
  return rows.sort((a, b) => rank(a) - rank(b) || (a.stage ?? 0) - (b.stage ?? 0) || byCodeUnit(a.key, b.key));
}

function wordFor(standing: Standing, kinds: readonly Kind[]): TreeRow["standing"] {
  const { tree } = standing;
  const members = tree.filter(({ kind }) => kinds.includes(kind));
  const isWithdrawn = ({ kind, instance }: Member): boolean =>
    instance.isActive && kind.withdrawn?.includes(instance.revision) === true;
  if (members.some(isWithdrawn)) return "returning";

  const isHurt = describeTrouble(tree) !== undefined;
  if (standing.is !== "leftOut" && members.every(({ kind }) => kind.isWithdrawn)) {
    if (!isHurt || !members.some(isRecovering)) return isHurt ? "down" : "stable";
    return tree.some(({ instance }) => instance.stall !== undefined) ? "failed" : "returning";
  }
  if (isHurt && members.some(hasStopped)) return "failed";
  switch (standing.is) {
    case "leftOut":
      return "left out";
    case "failed":
      return standing.blame === "revision" ? "failed" : "down";
    case "moving":
      return standing.stalled === undefined ? "moving" : "failed";
    case "behind":
      return standing.health === "broken" ? "failed" : "behind";
    case "updated":
      return findBreaker(tree) === undefined ? "updated" : "down";
  }
}

function hasStopped({ kind, instance }: Member): boolean {
  return isStopped(kind) && kind.record.down?.includes(instance.key) === true;
}

/** The members that are down for a cause of their own, and not because of what they nest. */
export function causesIn(tree: Tree): readonly Member[] {
  return tree.filter((each) => isDown(each) && !each.children.some((child) => child.tree === tree && isDown(child)));
}

/** A stall says more than a wait, and a tree that is ready may still answer wrongly. */
function describeTrouble(tree: Tree): string | undefined {
  const causes = causesIn(tree);
  const cause = causes.find(({ instance }) => instance.stall !== undefined) ?? causes[0];
  const message = cause && (cause.instance.trouble?.message ?? "the controller has yet to report on it");
  if (message !== undefined) return podCauseIn(message)?.rest ?? message;
  const failed = verifiersOf(tree).find((each) => resultOf(each)?.failure !== undefined);
  return failed && `${failed.name} fails: ${failed.after?.failure}`;
}

function describeWait(standing: Standing, hasNamespaces: boolean): string {
  const why = standing.members.find(({ leftOut }) => leftOut !== undefined)?.leftOut;
  if (standing.is === "leftOut" && why !== undefined) return leftOutWords[why];
  const gates = standing.is === "behind" && !standing.target.isUrgent && hasNamespaces ? describeGates(standing) : [];
  return gates.length === 0 ? "" : `due ${gates.join(", ")}`;
}

function verificationOf({ is, tree, trial }: Standing): TreeRow["verification"] {
  const verifiers = verifiersOf(tree);
  if (verifiers.length === 0) return undefined;
  if (thoseThat("postponed", trial).length > 0) return "postponed";
  if (trial?.when === "before" && thoseThat("open", trial).length === 0)
    return thoseThat("failed", trial).length > 0 ? "failed before" : "passed before";
  const results = verifiers.map(resultOf);
  if (results.some((each) => each?.failure !== undefined)) return "failed";
  if (is === "moving" || thoseThat("open", trial).length > 0) return "due";
  return results.every(isPass) ? "passed" : "not run";
}
