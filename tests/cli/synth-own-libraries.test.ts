import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createProgramFolder, type Files, type ProgramFolder, Project } from "../support/program-folder.ts";

let installation: ProgramFolder;
beforeAll(async () => {
  installation = await createProgramFolder();
});
afterAll(() => installation[Symbol.asyncDispose]());

/** Runs a program in a folder that has no packages, as a global `slipway` does. */
async function synthElsewhere(main: string, files: Files, env = {}) {
  const project = new Project(await mkdtemp(join(tmpdir(), "slipway-elsewhere-")), installation);
  onTestFinished(() => rm(project.path, { recursive: true }));
  await project.write(files);
  return project.synth([main, "--stdout"], env);
}

const program = (core: string): string => `import { ApiObject, App, Chart } from "${core}";
import { Construct } from "constructs";
const app = new App();
if (!(app instanceof Construct)) throw new Error("two copies of constructs");
new ApiObject(new Chart(app, "shop"), "settings", { apiVersion: "v1", kind: "ConfigMap" });
app.synth();
`;

test.for([
  ["main.ts", "slipway/core"],
  ["main.mjs", "@slipway/core"],
] as const)("%s gets %s from the running installation if its project has none", async ([main, core]) => {
  const outcome = await synthElsewhere(main, { [main]: program(core) });
  expect(outcome).toMatchObject({ code: 0, stdout: expect.stringContaining("kind: ConfigMap") });
});

test("NODE_PATH, which pnpm sets for a global command, does not hide the running installation", async () => {
  const env = { NODE_PATH: join(installation.path, "node_modules") };
  expect(await synthElsewhere("main.ts", { "main.ts": program("@slipway/core") }, env)).toMatchObject({ code: 0 });
});

test("Slipway's other dependencies are not lent to a program", async () => {
  const { stderr } = await synthElsewhere("main.ts", { "main.ts": 'import "yaml";' });
  expect(stderr).toContain('the package of "yaml" is not installed');
});
