import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { repository } from "./planted.ts";

test("actionlint accepts the workflows", () => {
  const { status, stdout, stderr } = spawnSync("actionlint", { cwd: repository, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
});
