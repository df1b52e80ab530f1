import { mkdir, readdir, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { findTestData, listPublicDefinitions } from "../support/test-data.ts";
import { createProject, node, peers, run } from "./project.ts";

const repository = resolve(import.meta.dirname, "../..");
const options = "--noEmit --strict --exactOptionalPropertyTypes --skipLibCheck --module nodenext --target es2022";

/** Imports definitions, and compiles the classes with each version of TypeScript. */
async function expectImportCompiles(...definitions: string[]): Promise<void> {
  await using project = await createProject({ "package.json": { type: "module" } });
  const paths = definitions.map((path) => resolve(repository, path));
  await node([join(repository, "packages/cli/dist/bin.js"), "import", ...paths], project.path);
  await mkdir(join(project.path, "node_modules"));
  for (const name of ["slipway", "constructs"])
    await symlink(join(repository, "node_modules", name), join(project.path, "node_modules", name));
  const names = await readdir(join(project.path, "imports"));
  const files = names.filter((name) => name.endsWith(".ts")).map((name) => join("imports", name));
  for (const version of ["5.9", "6.0", "7.0"]) {
    const compiler = join(peers, `typescript-${version}/bin/tsc`);
    const { code, stdout } = await run(process.execPath, [compiler, ...options.split(" "), ...files], project.path);
    expect({ code, stdout }, `TypeScript ${version}`).toEqual({ code: 0, stdout: "" });
  }
}

test("the classes of Kubernetes' kinds compile", () => expectImportCompiles());

test("the classes of our definitions compile", () =>
  expectImportCompiles("examples/platform/definitions", "packages/applications/crds"));

test("the classes of other projects' definitions compile", async (context) => {
  for (const folder of ["crds", "crds-public"]) findTestData(folder, context);
  await expectImportCompiles(...listPublicDefinitions());
});
