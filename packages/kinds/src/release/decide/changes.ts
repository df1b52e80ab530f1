/** A revision changes instances in different ways. One tree tries each of those changes before a turn has several trees with it. */

import type { Effects } from "../stored/kind.ts";
import type { Release } from "./release.ts";
import type { Behind, Standing } from "./standing.ts";
import { hasMoved, type Member } from "./trees.ts";
import { isPassed, thoseThat } from "./verification-rounds.ts";

/** The changes that a tree would try. Its verifications are among them, because one may fail for all who have it. */
export function triableIn({ target, trial }: Behind): readonly string[] {
  return [
    ...target.lagging.flatMap((each) => effectsOn(each)?.changes ?? []),
    ...(trial?.verifiers.map(({ id }) => id) ?? []),
  ];
}

/** The changes that a tree would get without trying them, because they are in the templates of workloads without pods. */
export function idleIn({ target }: Behind): Effects["idle"] {
  return target.lagging.flatMap((each) => effectsOn(each)?.idle ?? []);
}

/** The changes that have passed in some tree of the release. */
export function triedIn({ kinds }: Release, all: readonly Standing[]): ReadonlySet<string> {
  const tried = new Set(kinds.flatMap(({ record }) => record.release.tried ?? []));
  const passed = new Set<Effects | undefined>(); // most instances share theirs
  for (const { is, trial, members } of all) {
    if (is !== "updated") continue;
    for (const { id } of thoseThat("passed", trial)) tried.add(id);
    if (isPassed(trial)) for (const each of members) if (hasMoved(each)) passed.add(effectsOn(each));
  }
  for (const effects of passed) for (const change of effects?.changes ?? []) tried.add(change);
  return tried;
}

function effectsOn({ kind, instance }: Member): Effects | undefined {
  return kind.effects?.get(instance.key);
}
