/** When each long suite last passed. The record is outside the repository, so all clones on a machine share it. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { root } from "../setup.mjs";
import type { Suite } from "./suite.ts";

interface Pass {
  readonly version: 1;
  readonly commit: string;
  readonly time: string;
}

function fileOf({ name }: Suite): string {
  return join(process.env.XDG_STATE_HOME || join(homedir(), ".local/state"), "slipway/passes", `${name}.json`);
}

/** If files have changed since the commit, a digest of the changes follows its name. */
export function currentCommit(): string {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: 2 ** 30 }).trim();
  const [commit, changes] = [git("rev-parse", "--short=8", "HEAD"), git("diff", "HEAD")];
  return changes === "" ? commit : `${commit}+${createHash("sha256").update(changes).digest("hex").slice(0, 6)}`;
}

export function recordPass(suite: Suite, commit: string, time: Date): void {
  const pass: Pass = { version: 1, commit, time: time.toISOString() };
  mkdirSync(dirname(fileOf(suite)), { recursive: true });
  writeFileSync(fileOf(suite), `${JSON.stringify(pass)}\n`);
}

/** A record that is missing or damaged only means that the suite is owed. */
function readPass(suite: Suite): Pass | undefined {
  try {
    const pass: Pass = JSON.parse(readFileSync(fileOf(suite), "utf8"));
    return pass.version === 1 && Date.parse(pass.time) > 0 ? pass : undefined;
  } catch {
    return undefined;
  }
}

/** Sorts the suites so that the one that has gone longest without a pass comes first. */
export function byOldestPass(suites: readonly Suite[]): Suite[] {
  const timeOf = (suite: Suite): number => Date.parse(readPass(suite)?.time ?? "") || 0;
  return suites.toSorted((a, b) => timeOf(a) - timeOf(b));
}

/** Returns a line for each suite that has not passed at this commit. */
export function describeOwed(suites: readonly Suite[], commit: string): string[] {
  return byOldestPass(suites).flatMap((suite) => {
    const pass = readPass(suite);
    if (pass?.commit === commit) return [];
    const last =
      pass === undefined ? "has never passed here" : `last passed on ${pass.time.slice(0, 10)} at ${pass.commit}`;
    return `${suite.name} (${suite.minutes} min) ${last}`;
  });
}
