/** Which verifications a release owes a tree, before it moves that tree and afterwards. */

import { byCodeUnit } from "@slipway/objects";
import { answerTo, type VerificationRequest } from "../../record/verifications.ts";
import { type Effects, isUnderWay, needsProof } from "../stored/kind.ts";
import { changeOf, isAffected, isExcused, isOnTrial } from "./blame.ts";
import type { Release } from "./release.ts";
import { hasUnprovenChange } from "./revision-change.ts";
import type { Target } from "./target.ts";
import { hasMoved, type Member, type Tree } from "./trees.ts";
import {
  hasRegressed,
  isPass,
  offeredBy,
  ranBefore,
  subjectOf,
  type Verifier,
  verifierOf,
  verifiersOf,
} from "./verification-results.ts";

/** The runs of one tree on one occasion. An instance that is not ready runs none. */
export interface Trial extends Omit<VerificationRequest, "names"> {
  readonly tree: Tree;
  readonly verifiers: readonly Verifier[];
  /** Present if the release changes nothing in the tree but these verifications. One tree is then enough. */
  readonly onlyFor?: readonly string[] | undefined;
}

export function trialBefore(tree: Tree, { lagging, isUrgent }: Target, release: Release): Trial | undefined {
  const all = isUrgent ? [] : verifiersWith(tree, lagging);
  if (all.length === 0) return undefined;
  const verifiers = runnable(all, release);
  // A tree that has part of this release, or an abandoned one, is measured against how it was before that.
  const hasBegun = tree.some(({ kind, instance }) => release.kinds.includes(kind) && hasUnprovenChange(instance, kind));
  if (verifiers.length === 0 || (hasBegun && verifiers.some(({ before }) => isPass(before)))) return undefined;

  const target = [...new Set(lagging.map(({ kind }) => kind.latest))].sort(byCodeUnit);
  const trial = { tree, when: "before", subject: { ...subjectOf(tree), target }, sinceMs: 0, verifiers } as const;
  if (lagging.some(mayChangeTree)) return trial;
  const changed = verifiers.filter(
    ({ member, name }) =>
      lagging.includes(member) &&
      isUnderWay(member.kind) &&
      upcomingOf(member)?.some((each) => each.name === name && each.isChanged),
  );
  return changed.length === 0 ? undefined : { ...trial, onlyFor: changed.map(({ id }) => id) };
}

/**
 * A tree that still tries another release first runs its verifications for that one. A failure that has set in meanwhile would otherwise
 * count as the tree's own, and clear the revision that has caused it.
 */
export function trialForOthers(before: Trial, { members }: Release): Trial {
  const { tree, sinceMs } = before;
  const isTrying = tree.some((each) => !members.includes(each.kind) && needsProof(each.kind) && isOnTrial(each));
  const verifiers = isTrying ? thoseThat("open", before).filter((each) => each.form && isPass(each.before)) : [];
  return { tree, when: "after", subject: subjectOf(tree), sinceMs, verifiers };
}

/** The verifications that a tree will have once these members have moved. */
export function verifiersWith(tree: Tree, lagging: readonly Member[]): readonly Verifier[] {
  if (verifiersOf(tree).length === 0 && !lagging.some((each) => upcomingOf(each)?.length)) return [];
  return tree.flatMap((member) => {
    const upcoming = lagging.includes(member) ? upcomingOf(member) : undefined;
    return (upcoming?.map(({ name }) => name) ?? offeredBy(member)).map((name) => verifierOf(member, name));
  });
}

function upcomingOf({ kind, instance }: Member): Effects["verifications"] {
  return kind.effects?.get(instance.key)?.verifications;
}

/** A parent may pass the status of a nested instance on to other children. */
function mayChangeTree(member: Member): boolean {
  const { kind, instance, ancestors } = member;
  return isAffected(member) || (ancestors.length > 0 && kind.effects?.get(instance.key)?.changesStatus === true);
}

/** @param members those of the tree whose kinds have a revision in the release */
export function trialAfter(tree: Tree, members: readonly Member[], release: Release): Trial | undefined {
  const all = verifiersOf(tree);
  if (all.length === 0) return undefined;
  const mayMend = release.turn?.isUrgent === true && all.some(hasRegressed);
  const isTried = (member: Member): boolean =>
    (mayMend && release.wave.has(member)) ||
    (isUnderWay(member.kind) ? isAffected(member) || all.some((each) => ranBefore(each, member)) : isOnTrial(member));
  const tried = members.filter((each) => hasMoved(each) && !each.kind.isSaved && isTried(each));
  const verifiers = runnable(all, release);
  if (tried.length === 0 || verifiers.length === 0) return undefined;
  const isEdited = tried.some((each) => changeOf(each)?.state === "Edited") || undefined;
  return { tree, when: "after", subject: { ...subjectOf(tree), isEdited }, sinceMs: 0, verifiers };
}

/** `resume` does without a verification that has stopped the release although it had failed before. */
function runnable(verifiers: readonly Verifier[], { kinds, fleet }: Release): readonly Verifier[] {
  const waived = kinds
    .flatMap((kind) => fleet.forest.membersOf(kind, kind.record.excused ?? []))
    .flatMap(({ tree }) => (isExcused(tree) ? verifiersOf(tree) : []))
    .filter(({ before, after }) => before?.failure !== undefined && after?.failure !== undefined)
    .filter(({ id }) => !kinds.some(({ record }) => record.release.verified?.includes(id)));
  return verifiers.filter(
    ({ id, member: { instance } }) => instance.isActive && instance.isReady && !waived.some((each) => each.id === id),
  );
}

/** The verifiers of a trial that have passed, have failed, have had a run without a result, or are still to be heard. */
export function thoseThat(state: "passed" | "failed" | "postponed" | "open", trial?: Trial): readonly Verifier[] {
  return trial?.verifiers.filter((each) => stateOf(each, trial) === state) ?? [];
}

function stateOf(verifier: Verifier, trial: Trial): Parameters<typeof thoseThat>[0] {
  const result = answerTo(trial, verifier);
  if (verifier.postponed !== undefined && (result === undefined || trial.when === "before")) return "postponed";
  if (result !== undefined) return isPass(result) ? "passed" : "failed";
  // A tenant's action may take hours, and what a restore does to the tree says nothing about the release.
  return trial.tree.some(({ instance }) => instance.action) ? "postponed" : "open";
}

export function isPassed(trial: Trial | undefined): boolean {
  return trial === undefined || thoseThat("passed", trial).length === trial.verifiers.length;
}
