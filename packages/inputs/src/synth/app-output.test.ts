import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { hasText } from "./app-output.ts";

test("a large file has only its own text, wherever its characters are split", () => {
  const folder = mkdtempSync(join(tmpdir(), "slipway-output-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "a.yaml");
  const text = `\ud800${"é€😀".repeat(20_000)}a`;
  writeFileSync(path, text);
  expect(hasText(path, text)).toBe(true);
  for (const other of ["", text.slice(0, -1), `${text}a`, `${text.slice(0, -1)}b`])
    expect(hasText(path, other)).toBe(false);
  expect([folder, `${path}.gone`].map((each) => hasText(each, ""))).toEqual([false, false]);
});
