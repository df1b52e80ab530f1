import fs, {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { readBuildCache, writeBuildCache } from "./cache.ts";

let [folder, entry] = ["", ""];
beforeEach(() => {
  const home = mkdtempSync(join(tmpdir(), "slipway-cache-"));
  vi.stubEnv("SLIPWAY_CACHE_HOME", home);
  writeBuildCache(["a"], "first");
  folder = join(home, "slipway/builds");
  entry = join(folder, ...readdirSync(folder));
  return () => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  };
});

const replace = (text: string, by: string): void => writeFileSync(entry, readFileSync(entry, "utf8").replace(text, by));

test.each([
  ["deleted", () => rmSync(folder, { recursive: true })],
  ["empty", () => truncateSync(entry)],
  ["cut short", () => truncateSync(entry, 150)],
  ["altered", () => replace("first", "worst")],
  ["of a newer format", () => replace("/v1", "/v2")],
])("an entry that is %s is a miss, and is written again", (_, damage) => {
  expect(readBuildCache(["a"])).toBe("first");
  damage();
  expect(readBuildCache(["a"])).toBeUndefined();
  writeBuildCache(["a"], "second");
  expect(readBuildCache(["a"])).toBe("second");
});

test.each([
  ["cannot be made", () => vi.stubEnv("SLIPWAY_CACHE_HOME", entry)],
  ["others can write to", () => chmodSync(folder, 0o777)],
])("a folder that %s is not used", (_, spoil) => {
  spoil();
  writeBuildCache(["b"], "second");
  expect([readBuildCache(["a"]), readBuildCache(["b"])]).toEqual([undefined, undefined]);
  expect(readdirSync(folder)).toHaveLength(1);
});

test("XDG_CACHE_HOME counts unless SLIPWAY_CACHE_HOME is an absolute path", () => {
  vi.stubEnv("XDG_CACHE_HOME", join(folder, "../.."));
  vi.stubEnv("SLIPWAY_CACHE_HOME", join(folder, "other"));
  expect(readBuildCache(["a"])).toBeUndefined();
  vi.stubEnv("SLIPWAY_CACHE_HOME", "relative");
  expect(readBuildCache(["a"])).toBe("first");
});

/** Stops the next write of a file after so many characters, for what another process or the disk does meanwhile. */
function interruptWrite(length: number, meanwhile: () => void): void {
  const restore = (): void => {
    write.mockRestore();
    syncBuiltinESMExports();
  };
  const write = vi.spyOn(fs, "writeFileSync").mockImplementation((file, text) => {
    restore();
    if (length > 0) writeFileSync(file, String(text).slice(0, length));
    meanwhile();
    writeFileSync(file, String(text).slice(length), { flag: "a" });
  });
  syncBuiltinESMExports();
  onTestFinished(restore);
}

test("while two writers overlap, a reader always finds a whole entry", () => {
  const seen: unknown[] = [];
  interruptWrite(100, () => {
    seen.push(readBuildCache(["a"]));
    writeBuildCache(["a"], "quick");
    seen.push(readBuildCache(["a"]));
  });
  writeBuildCache(["a"], "slow");
  expect([...seen, readBuildCache(["a"])]).toEqual(["first", "quick", "slow"]);
  expect(readdirSync(folder)).toHaveLength(1);
});

// The errors are injected, because a folder's mode does not bind root.
test.each([
  ["an unwritable folder", "EACCES", 0],
  ["a full disk", "ENOSPC", 100],
])("%s fails nothing, keeps its entries and gets no draft", (_, code, length) => {
  interruptWrite(length, () => {
    throw Object.assign(new Error(code), { code });
  });
  writeBuildCache(["a"], "second");
  expect(readBuildCache(["a"])).toBe("first");
  expect(readdirSync(folder)).toHaveLength(1);
});

test.each([
  { count: 520, bytes: 0, left: 510 },
  { count: 3, bytes: 50 * 2 ** 20, left: 2 },
])("of $count unused entries of $bytes bytes, $left stay", ({ count, bytes, left }) => {
  for (let index = 0; index < count; index++) {
    const file = join(folder, `${index}`.padStart(64, "0"));
    writeFileSync(file, "");
    truncateSync(file, bytes);
    utimesSync(file, 2, 2);
  }
  utimesSync(entry, 1, 1);
  readBuildCache(["a"]);
  writeBuildCache(["b"], "second");
  expect(readdirSync(folder)).toHaveLength(left + 2);
  expect([readBuildCache(["a"]), readBuildCache(["b"])]).toEqual(["first", "second"]);
});
