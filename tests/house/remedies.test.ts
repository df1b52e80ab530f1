import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const packages = join(import.meta.dirname, "../../packages");
const command = /kubectl (?:annotate|delete|scale|rollout|patch|label) |slipway kinds (?:undo|resume|approve) \$/;

/** These are no way past a refusal of a change, or are written by the API server. */
const others = [
  "cli/src/kinds/adopt-command.ts",
  "cli/src/kinds/set-of-kind.ts",
  "kinds/src/definition/protection-policy.ts",
  "kinds/src/preview/definitions/preview-kind.ts",
];

test("the commands in the messages of kinds and sets come from the table of remedies, whose rows are each followed by a test", () => {
  const files = ["kinds/src", "deploy/src", "cli/src/kinds", "cli/src/plan", "cli/src/launch"].flatMap((folder) =>
    readdirSync(join(packages, folder), { recursive: true, encoding: "utf8" })
      .filter((path) => /(?<!\.test)\.ts$/.test(path))
      .map((path) => `${folder}/${path.replaceAll("\\", "/")}`),
  );
  const codeOf = (path: string) =>
    readFileSync(join(packages, path), "utf8").replace(/\/\*.*?\*\/|^\s*\/\/.*?$/gms, "");
  expect(files.filter((path) => command.test(codeOf(path))).sort()).toEqual(others);
});
