import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CodeCache } from "./code-cache.ts";

const saved = ["one", undefined, "two"];

function newFile(): string {
  const folder = mkdtempSync(join(tmpdir(), "slipway-code-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "cache");
  save(path, saved);
  return path;
}

function save(path: string, texts: readonly (string | undefined)[]): void {
  new CodeCache(path, 3).update((chunk) => (texts[chunk] === undefined ? undefined : Buffer.from(texts[chunk])));
}

function read(path: string): (string | undefined)[] {
  const cache = new CodeCache(path, 3);
  return [0, 1, 2].map((chunk) => cache.read(chunk)?.toString());
}

test("an update keeps the code of the other chunks", () => {
  const path = newFile();
  expect(read(path)).toEqual(saved);
  save(path, ["longer", "new"]);
  expect(read(path)).toEqual(["longer", "new", "two"]);
});

test("a file that is cut or changed at any byte, or whose rows have moved, gives no wrong code", () => {
  const path = newFile();
  const whole = readFileSync(path);
  const damages = [...whole].flatMap((byte, at) => [whole.subarray(0, at), whole.with(at, byte ^ 0xff)]);
  for (const damaged of [...damages, Buffer.from(whole).copyWithin(0, 24, 36)]) {
    writeFileSync(path, damaged);
    for (const [chunk, code] of read(path).entries()) expect([saved[chunk], undefined]).toContain(code);
  }
});

test("a cache that cannot be written stays empty", () => {
  const path = join(newFile(), "below-a-file");
  save(path, saved);
  expect(read(path)).toEqual([undefined, undefined, undefined]);
});
