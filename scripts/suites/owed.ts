/** Which checks have no pass with their present inputs. */
import type { Inputs } from "./inputs.ts";
import { readPasses } from "./passes.ts";
import { bySuite, type Check, checksOf, type Suite } from "./suite.ts";
import { minutesOf } from "./times.ts";

export interface Account {
  readonly owed: readonly Check[];
  /** The skips of the checks that have passed. */
  readonly skips: readonly string[];
}

export function findOwed(checks: readonly Check[], inputs: Inputs): Account {
  const found = [...bySuite(checks)].flatMap(([suite, some]) => {
    const passes = new Map(readPasses(suite).map((pass) => [pass.inputs, pass]));
    return some.map((check) => ({ check, pass: passes.size === 0 ? undefined : passes.get(inputs.digestOf(check)) }));
  });
  return {
    owed: found.flatMap(({ check, pass }) => (pass === undefined ? [check] : [])),
    skips: found.flatMap(({ pass }) => pass?.skips ?? []),
  };
}

/** Sorts the checks so that those of the suite that has gone longest without a pass come first. */
export function byOldestPass(checks: readonly Check[]): Check[] {
  const groups = [...bySuite(checks)].map(([suite, some]) => ({ some, time: readPasses(suite).at(-1)?.time ?? "" }));
  return groups.sort((a, b) => a.time.localeCompare(b.time)).flatMap(({ some }) => some);
}

/** Returns a line for each suite that has an owed check. */
export function describeOwed(owed: readonly Check[]): string[] {
  return [...bySuite(owed)].map(([suite, some]) => {
    const minutes = `${Math.max(1, Math.round(minutesOf(some)))} min`;
    return `${suite.name} (${[...describeShare(suite, some), minutes].join(", ")}) ${describeLastPass(suite, some)}`;
  });
}

function describeShare(suite: Suite, some: readonly Check[]): string[] {
  const all = checksOf(suite).length;
  if (some.length === all) return [];
  return some.length <= 3
    ? some.map(({ name }) => name)
    : [`${some.length} of ${all} ${suite.cases ? "cases" : "files"}`];
}

/** It speaks of the check that has gone longest without a pass. */
function describeLastPass(suite: Suite, some: readonly Check[]): string {
  const latest = new Map(readPasses(suite).map((pass) => [pass.check, pass]));
  const passes = some.flatMap(({ name }) => latest.get(name) ?? []).sort((a, b) => a.time.localeCompare(b.time));
  const [oldest] = passes.length === some.length ? passes : [];
  return oldest === undefined
    ? "has no pass here"
    : `last passed with other inputs, on ${oldest.time.slice(0, 10)} at ${oldest.commit}`;
}
