/** At which commits each suite has passed, and when. The record is outside the repository, so all clones on a machine share it. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { formatSkips, parseSkips } from "./skips.ts";
import type { Suite } from "./suite.ts";

interface Pass {
  readonly commit: string;
  readonly time: string;
  /** The reason of each test that was skipped. */
  readonly skips: readonly string[];
}

/** The folder has a file for each commit, with the time of the pass and then its skips. */
function folderOf({ name }: Suite): string {
  return join(process.env.XDG_STATE_HOME || join(homedir(), ".local/state"), "slipway/passes", name);
}

export function recordPass(suite: Suite, commit: string, time: Date, skips: readonly string[] = []): void {
  mkdirSync(folderOf(suite), { recursive: true });
  writeFileSync(join(folderOf(suite), commit), `${[time.toISOString(), ...formatSkips(skips)].join("\n")}\n`);
}

/** The latest pass comes first. A damaged record is no pass. */
export function readPasses(suite: Suite): Pass[] {
  const folder = folderOf(suite);
  return (existsSync(folder) ? readdirSync(folder) : [])
    .map((commit) => {
      const text = readFileSync(join(folder, commit), "utf8");
      return { commit, time: text.split("\n")[0] ?? "", skips: parseSkips(text) };
    })
    .filter(({ time }) => Date.parse(time) > 0)
    .sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
}

export function hasPassed(suite: Suite, commit: string): boolean {
  return readPasses(suite).some((pass) => pass.commit === commit);
}

/** Sorts the suites so that the one that has gone longest without a pass comes first. */
export function byOldestPass(suites: readonly Suite[]): Suite[] {
  const timeOf = (suite: Suite): number => Date.parse(readPasses(suite)[0]?.time ?? "") || 0;
  return suites.toSorted((a, b) => timeOf(a) - timeOf(b));
}

/** Returns a line for each suite that has not passed at this commit. */
export function describeOwed(suites: readonly Suite[], commit: string): string[] {
  return byOldestPass(suites.filter((suite) => !hasPassed(suite, commit))).map((suite) => {
    const [pass] = readPasses(suite);
    const last =
      pass === undefined ? "has never passed here" : `last passed on ${pass.time.slice(0, 10)} at ${pass.commit}`;
    return `${suite.name} (${suite.minutes} min) ${last}`;
  });
}
