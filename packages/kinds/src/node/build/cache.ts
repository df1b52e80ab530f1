/**
 * Keeps results between commands, one in each file. Whatever goes wrong here is a miss. The folder is the user's own and
 * outside the project, because what it holds gets published: a cloned repository must not be able to bring entries along.
 */
import { hash, randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { digestOfOwnCode, runsDigestedCode } from "./own-code.ts";

const format = "slipway-build/v1";
const maxBytes = 128 * 2 ** 20;
const maxEntries = 512;

/** Returns what the same code of Slipway has stored under this key. */
export function readBuildCache<Value>(key: readonly unknown[]): Value | undefined {
  return attempt(() => {
    const name = nameOf(key);
    const file = join(openFolder(), name);
    const content = readFileSync(file);
    const body = content.subarray(content.indexOf("\n") + 1);
    if (content.toString("latin1", 0, content.length - body.length) !== headerOf(name, body)) return undefined;
    attempt(() => utimesSync(file, new Date(), new Date()));
    return JSON.parse(body.toString());
  });
}

export function writeBuildCache(key: readonly unknown[], value: unknown): void {
  attempt(() => {
    const [folder, name, body] = [openFolder(), nameOf(key), JSON.stringify(value)];
    if (!runsDigestedCode()) return;
    const draft = join(folder, `${name}.${randomUUID()}`);
    try {
      writeFileSync(draft, headerOf(name, body) + body, { mode: 0o600 });
      renameSync(draft, join(folder, name));
    } finally {
      rmSync(draft, { force: true });
      dropLeastUsed(folder);
    }
  });
}

function nameOf(key: readonly unknown[]): string {
  return hash("sha256", JSON.stringify([digestOfOwnCode(), key]));
}

function headerOf(name: string, body: string | Buffer): string {
  return `${format} ${name} ${hash("sha256", body)}\n`;
}

function openFolder(): string {
  const { SLIPWAY_CACHE_HOME: own = "", XDG_CACHE_HOME: common = "" } = process.env;
  const folder = join([own, common].find(isAbsolute) ?? join(homedir(), ".cache"), "slipway", "builds");
  if (!isAbsolute(folder)) throw new Error("there is no home folder");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const { uid, mode } = statSync(folder);
  if (process.getuid && (uid !== process.getuid() || (mode & 0o022) !== 0)) throw new Error("others can write to it");
  return folder;
}

/** Keeps the cache within its limits. Drafts that a killed process has left count like entries. */
function dropLeastUsed(folder: string): void {
  const entries = readdirSync(folder)
    .filter((name) => /^[0-9a-f]{64}(?:\.[0-9a-f-]{36})?$/.test(name))
    .flatMap((name) => attempt(() => ({ name, stats: statSync(join(folder, name)) })) ?? [])
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  let bytes = 0;
  for (const [index, { name, stats }] of entries.entries()) {
    bytes += stats.size;
    if (index >= maxEntries || bytes > maxBytes) attempt(() => rmSync(join(folder, name)));
  }
}

function attempt<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
