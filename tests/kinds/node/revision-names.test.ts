import { writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { findKindModules, isKindModule } from "@slipway/inputs";
import { buildKind } from "@slipway/kinds/build";
import { revisionOf } from "@slipway/kinds/controller";
import { expect, test } from "vitest";
import { renderKind } from "../../../packages/cli/src/testing.ts";
import { folder } from "../support/operator-cluster.ts";

test("code that another zlib has compressed is the same revision, and keeps a name that was stored", async () => {
  const { definition } = await buildKind(folder.kind("plain.ts", ""));
  const { spec } = definition;
  const bundle = gzipSync(gunzipSync(Buffer.from(spec.bundle, "base64")), { level: 1 }).toString("base64");
  const { name, code } = await revisionOf({ ...definition, spec: { ...spec, bundle } }, undefined);
  expect((await revisionOf(definition, undefined)).name).toBe(name);

  const stored = ["withdrawn", "good"].map((name) => ({
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { name },
    data: { format: 1, ...code },
  }));
  const present = { ...definition, metadata: { annotations: { "slipway/withdrawn": "withdrawn" } } };
  expect((await revisionOf(definition, present, stored)).name).toBe("withdrawn");
  expect((await revisionOf(definition, { ...present, status: { revision: "good" } }, stored)).name).toBe("good");
  for (const other of [{ config: { a: 1 } }, { bundle: "damaged" }]) {
    expect([name, "withdrawn", "good"]).not.toContain(
      (await revisionOf({ ...definition, spec: { ...spec, ...other } }, present, stored)).name,
    );
  }
});

test("line ends and encodings change no definition, and a text that cannot be imported is named", async () => {
  const file = folder.write("start.sh", "");
  const build = async (content: string | Buffer, end = "\n") => {
    writeFileSync(file, content);
    return (
      await buildKind(
        folder.kind(
          "script.ts",
          `render() { console.log(script, String.raw\`a${end}b\`); }`,
          `import script from "./start.sh";${end}`,
        ),
      )
    ).definition;
  };
  expect(await build(Buffer.from("\ufeffset -e\r\necho é\r\n", "utf16le"), "\r\n")).toEqual(
    await build("set -e\necho é\n"),
  );
  await expect(build(Buffer.from("\necho é", "latin1"))).rejects.toThrow("start.sh: line 2: this is not UTF-8");
  await expect(build("x".repeat(5 * 2 ** 20))).rejects.toThrow("start.sh: an imported text may have 4 MiB");
});

const factory = `import { defineKind } from "slipway/kinds"; // by default
export const make = (maxWave) => defineKind({ apiVersion: "acme.example/v1", kind: "Shared", spec: { type: "object" }, creates: [], render(chart, { labels }) {} });
export const kind = make(1);`;

test("a module is a kind if it passes one on from a package, or calls its factory", async () => {
  const exports = { ".": { import: "./index.js" }, "./*": "./lib/*.js" };
  folder.write("shared/node_modules/@acme/kinds/package.json", JSON.stringify({ type: "module", exports }));
  folder.write(
    "shared/node_modules/@acme/kinds/index.js",
    'export { app } from "./lib/app.js"; export { make, kind } from "./lib/all.js";',
  );
  folder.write("shared/node_modules/@acme/kinds/lib/all.js", 'export * from "./server.js";');
  folder.write("shared/node_modules/@acme/kinds/lib/app.js", "export const app = () => ({});");
  folder.write("shared/node_modules/@acme/kinds/lib/server.js", factory);
  const modules = [
    'import { make as create } from "@acme/kinds"; export default create(1);',
    'export { kind as default } from "@acme/kinds";',
    'import * as all from "@acme/kinds/server"; const own = all.make(1); export { own as default };',
    'import { app } from "@acme/kinds"; export default app();',
  ].map((text, index) => folder.write(`shared/${index}.ts`, text));
  expect(modules.map(isKindModule)).toEqual([true, true, true, false]);
  expect((await buildKind(modules[0] ?? "")).definition.spec).toMatchObject({ kind: "Shared", format: 2 });
});

test("a folder's kinds are the modules that call a factory, and not the factory", () => {
  const file = folder.write("local/factory.ts", factory);
  for (const name of ["a", "b"])
    folder.write(`local/${name}.ts`, 'import { make } from "./factory.ts"; export default make(1);');
  folder.write("local/index.ts", 'export { default } from "./a.ts";');
  expect(findKindModules(dirname(file)).map((each) => basename(each))).toEqual(["a.ts", "b.ts"]);
});

test("a throw in a kind from a package names the package's file, and not that of a library below it", async () => {
  folder.write("throws/node_modules/library/index.js", 'export function check() { throw new Error("no room"); }');
  folder.write(
    "throws/node_modules/@acme/db/size.js",
    'import { check } from "library";\nexport function size() { return check() + 1; }',
  );
  folder.write(
    "throws/node_modules/@acme/db/index.js",
    `import { size } from "./size.js"; ${factory.replace("{} })", "{ size(); } })")}`,
  );
  const module = folder.write("throws/db.ts", 'export { kind as default } from "@acme/db";');
  await expect(renderKind(module, { metadata: { name: "a" } })).rejects.toThrow(/@acme\/db\/size\.js:2:\d+: no room/);
});

test.for([
  ["a.SQL", "CREATE TABLE a (b int);", ".sql, in lower case"],
  ["b.SQL", "VACUUM;", ".sql, in lower case"],
  ["c.hcl", 'path "a" {}', "one of .cfg"],
] as const)("the import of %s says which names a text may have", async ([name, text, choice]) => {
  folder.write(name, text);
  const module = folder.kind("unknown.ts", "render() { console.log(text); }", `import text from "./${name}";`);
  await expect(buildKind(module)).rejects.toThrow(
    new RegExp(`^${name}: this file is read as code .* end in ${choice}.*$`),
  );
});
