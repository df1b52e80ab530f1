/** A revision changes instances in different ways. One tree tries each of those changes before a turn has several trees with it. */

import { type InstanceEffects, isUnderWay } from "../stored/kind.ts";
import { kindsOnTrial, type Release } from "./release.ts";
import type { BehindStanding, Standing } from "./standing.ts";
import { hasMoved, type Member } from "./trees.ts";
import { isRoundPassed, verificationsThatAre } from "./verification-rounds.ts";

/** The members that a tree's turn would try. Some have moved already if another revision of the release was replaced since. */
export function triableMembersIn({ target, members }: BehindStanding): readonly Member[] {
  return [...target.lagging, ...members.filter((each) => hasMoved(each) && isUnderWay(each.kind))];
}

/** The changes that a tree would try. Its verifications are among them, because one may fail for all who have it. */
export function triableChangesIn(standing: BehindStanding): readonly string[] {
  return [
    ...triableMembersIn(standing).flatMap((each) => effectsOn(each)?.changes ?? []),
    ...(standing.round?.verifications.map(({ id }) => id) ?? []),
  ];
}

/** The changes that a tree would get without trying them, because they are in the templates of workloads without pods. */
export function idleChangesIn({ target }: BehindStanding): InstanceEffects["idle"] {
  return target.lagging.flatMap((each) => effectsOn(each)?.idle ?? []);
}

/** The changes that have passed in some tree of the release. */
export function triedChangesIn(release: Release, all: readonly Standing[]): ReadonlySet<string> {
  const tried = new Set(kindsOnTrial(release).flatMap(({ state }) => state.triedChanges ?? []));
  const passed = new Set<InstanceEffects | undefined>(); // most instances share theirs
  for (const { is, round, members } of all) {
    if (is !== "updated") continue;
    for (const { id } of verificationsThatAre("passed", round)) tried.add(id);
    if (isRoundPassed(round)) for (const each of members) if (hasMoved(each)) passed.add(effectsOn(each));
  }
  for (const effects of passed) for (const change of effects?.changes ?? []) tried.add(change);
  return tried;
}

function effectsOn({ kind, instance }: Member): InstanceEffects | undefined {
  return kind.effects?.get(instance.key);
}
