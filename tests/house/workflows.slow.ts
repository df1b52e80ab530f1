import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { isOnPath } from "../../testbed/src/index.ts";
import { repository } from "./planted.ts";

test.runIf(isOnPath("actionlint"))("actionlint accepts the workflows (needs actionlint)", () => {
  const { status, stdout, stderr } = spawnSync("actionlint", { cwd: repository, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
});
