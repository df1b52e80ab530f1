/** With which inputs each check has passed. The record is outside the repository, so all clones on a machine share it. */
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import type { Suite } from "./suite.ts";

export interface Pass {
  readonly version: 1;
  readonly check: string;
  /** The digest of all that the check depends on. */
  readonly inputs: string;
  /** It only tells people where the pass comes from. */
  readonly commit: string;
  readonly time: string;
  readonly seconds: number;
  /** The reason of each test that was skipped. */
  readonly skips: readonly string[];
}

type Entry = Pass | { readonly version: 1; readonly failed: string };

/** The file has a line of JSON for each entry. */
function fileOf({ name }: Suite): string {
  return join(process.env.XDG_STATE_HOME || join(homedir(), ".local/state"), "slipway/passes", `${name}.jsonl`);
}

function append(suite: Suite, entries: readonly Entry[]): void {
  mkdirSync(dirname(fileOf(suite)), { recursive: true });
  // A line begins with its break, so that one which a crash has cut off does not spoil the next.
  appendFileSync(fileOf(suite), entries.map((entry) => `\n${JSON.stringify(entry)}`).join(""));
}

export function recordPasses(suite: Suite, passes: readonly Pass[]): void {
  append(suite, passes);
}

/** A check that fails is owed again, although it may have passed with the same inputs before. */
export function withdrawPasses(suite: Suite, inputs: readonly string[]): void {
  append(
    suite,
    inputs.map((failed) => ({ version: 1, failed })),
  );
}

/** The latest pass comes last. A damaged line is no pass. */
export function readPasses(suite: Suite): Pass[] {
  const lines = existsSync(fileOf(suite)) ? readFileSync(fileOf(suite), "utf8").split("\n") : [];
  const entries = lines.flatMap(parseEntry);
  const failedAt = new Map(
    entries.flatMap((entry, index) => ("failed" in entry ? [[entry.failed, index] as const] : [])),
  );
  return entries.flatMap((entry, index) =>
    "failed" in entry || index < (failedAt.get(entry.inputs) ?? 0) ? [] : [entry],
  );
}

function parseEntry(line: string): Entry[] {
  try {
    const entry: Entry = JSON.parse(line);
    return entry.version === 1 ? [entry] : [];
  } catch {
    return [];
  }
}
