import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { aimedOutputs } from "./aimed-output.ts";

const cwd = mkdtempSync(join(tmpdir(), "slipway-aim-"));
afterAll(() => rmSync(cwd, { recursive: true }));
const environments = ["a", "b", "c"].map((env) => ({ env, context: `at-${env}` }));
const listed = Object.fromEntries(environments.map(({ env, context }) => [env, { context, set: "shop" }]));
writeFileSync(join(cwd, "package.json"), JSON.stringify({ slipway: { environments: listed } }));

test.for<[string, object, string, string]>([
  ["the run's environment", { env: "a", context: "at-a" }, "", " --env a"],
  ["the context of an environment from another folder", { env: "a", context: "far" }, "", " --context far"],
  ["the environments of its label", { environments }, "[a,c] ", " --env a,c"],
  ["those of a range", { environments }, "[b to c] ", " --env b,c"],
  ["nothing in YAML", { context: "far", output: "yaml" }, "", ""],
])("an offered command gets %s", ([, flags, label, added]) => {
  const written: string[] = [];
  const host = { cwd, stdout: { write: (text: string) => written.push(text) } };
  aimedOutputs(flags, host as never).stdout.write(`${label}next: slipway kinds undo Site\n`);
  expect(written).toEqual([`${label}next: slipway kinds undo Site${added}\n`]);
});
