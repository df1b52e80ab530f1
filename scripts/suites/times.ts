/** How long each check takes on two cores, beside other suites. The runner splits and plans with these times. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, SetupError } from "../setup.mjs";
import { readPasses } from "./passes.ts";
import { type Check, checksOf, type Suite } from "./suite.ts";

/** Seconds by suite and check. `*` stands for each case, or is an estimate for each file that has never been measured. */
export type Times = Readonly<Record<string, Readonly<Record<string, number>>>>;

export const timesFile = "scripts/suites/times.json";
let saved: Times | undefined;

function readTimes(): Times {
  try {
    saved ??= JSON.parse(readFileSync(join(root, timesFile), "utf8")) as Times;
    return saved;
  } catch (cause) {
    const remedy = `Either side of a merge will do: git checkout HEAD -- ${timesFile}`;
    throw new SetupError(`${timesFile} cannot be read (${(cause as Error).message}). ${remedy}`, { cause });
  }
}

const meanOf = (values: readonly number[]): number | undefined =>
  values.length === 0 ? undefined : values.reduce((sum, each) => sum + each) / values.length;

/** A new file counts like the others of its suite, and the first of a new suite as ten seconds. */
export function minutesOf(checks: readonly Check[], times: Times = readTimes()): number {
  const secondsOf = ({ suite, name }: Check): number => {
    const known = times[suite.name] ?? {};
    return known[name] ?? known["*"] ?? meanOf(Object.values(known)) ?? 10;
  };
  return checks.reduce((sum, check) => sum + secondsOf(check), 0) / 60;
}

/** Takes each time from the latest pass on this machine. A check without one keeps its time, and one that is gone loses it. */
export function renewTimes(suites: readonly Suite[], times: Times = readTimes()): Times {
  const renew = (suite: Suite): Record<string, number> => {
    const old = times[suite.name] ?? {};
    const measured = new Map(readPasses(suite).map(({ check, seconds }) => [check, seconds]));
    const pairs: (readonly [string, number | undefined])[] =
      suite.cases === undefined ? checksOf(suite).map(({ name }) => [name, measured.get(name) ?? old[name]]) : [];
    if (suite.cases !== undefined) pairs.push(["*", meanOf([...measured.values()]) ?? old["*"]]);
    else if (pairs.some(([, seconds]) => seconds === undefined)) pairs.push(["*", old["*"]]);
    return Object.fromEntries(
      pairs.flatMap(([name, seconds]) => (seconds === undefined ? [] : [[name, Math.round(seconds * 10) / 10]])),
    );
  };
  return Object.fromEntries(suites.map((suite) => [suite.name, renew(suite)]));
}

/** Returns the suites that have no pass here, and so keep their times. */
export function saveTimes(suites: readonly Suite[]): Suite[] {
  const kept = suites.filter((suite) => readPasses(suite).length === 0);
  if (kept.length === suites.length)
    throw new SetupError("Nothing has passed on this machine, so there are no times to save. First run: npm run check");
  writeFileSync(join(root, timesFile), `${JSON.stringify(renewTimes(suites), undefined, 2)}\n`);
  return kept;
}
