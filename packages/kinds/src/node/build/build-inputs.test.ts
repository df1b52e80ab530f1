import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { build } from "rolldown";
import { beforeEach, expect, test } from "vitest";
import { BuildInputs } from "./build-inputs.ts";
import { FileFacts, type RecordedFileFacts } from "./file-facts.ts";

/** A number is a module that exports it, `-> PATH` a link, an object JSON, and `null` a deletion. */
type Files = Record<string, number | string | object | null>;

let root: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "slipway-inputs-")));
  return () => rmSync(root, { recursive: true });
});

function write(files: Files): void {
  for (const [name, value] of Object.entries(files)) {
    const file = join(root, name);
    mkdirSync(dirname(file), { recursive: true });
    rmSync(file, { force: true });
    if (value === null) continue;
    const text =
      typeof value === "object"
        ? JSON.stringify(value)
        : typeof value === "number"
          ? `export default ${value};`
          : value;
    if (text.startsWith("-> ")) symlinkSync(join(root, text.slice(3)), file);
    else writeFileSync(file, text);
    utimesSync(file, 1, 1);
  }
}

async function bundle(specifier: string, files: Files): Promise<{ code: string; inputs: BuildInputs }> {
  write({ "k/main.ts": `export { default } from "${specifier}";`, ...files });
  const [inputs, cwd] = [new BuildInputs(new FileFacts()), join(root, "k")];
  const options = { input: join(cwd, "main.ts"), cwd, platform: "browser", logLevel: "silent" } as const;
  const { output } = await build({ ...options, plugins: [inputs.plugin(cwd)], write: false });
  return { code: output[0].code, inputs };
}

const paths = (...targets: string[]): object => ({ compilerOptions: { paths: { "~/*": targets } } });
const two = { "a/x.ts": 1, "b/x.ts": 2 };
const p = "node_modules/p";
const withField = { "k/x.ts": "export default class { field = 1; }" };
const assigning = { compilerOptions: { useDefineForClassFields: false } };
const defining = { compilerOptions: { useDefineForClassFields: true } };

test.each<[string, string, Files, Files]>([
  ["an edit that keeps size and time", "./x.ts", { "k/x.ts": 1 }, { "k/x.ts": 2 }],
  ["an edited text", "./x.txt", { "k/x.txt": "a" }, { "k/x.txt": "b" }],
  ["a preferred extension", "./x", { "k/x.js": 1 }, { "k/x.ts": 2 }],
  ["a script beside its source", "./x.js", { "k/x.ts": 1 }, { "k/x.js": 2 }],
  ["a file beside a folder", "./x", { "k/x/index.ts": 1 }, { "k/x.ts": 2 }],
  ["a manifest in a folder", "./x", { "k/x/index.ts": 1, "k/x/y.ts": 2 }, { "k/x/package.json": { main: "y.ts" } }],
  ["a deleted file", "./x", { "k/x.js": 1, "k/x.ts": 2 }, { "k/x.ts": null }],
  ["a moved link to a file", "./x.ts", { ...two, "k/x.ts": "-> a/x.ts" }, { "k/x.ts": "-> b/x.ts" }],
  ["a moved link to a folder", "./l/x.ts", { ...two, "k/l": "-> a" }, { "k/l": "-> b" }],
  ["a moved link to a package", "p/x.ts", { ...two, [p]: "-> a" }, { [p]: "-> b" }],
  ["a patched library", "p", { [`${p}/index.js`]: 1 }, { [`${p}/index.js`]: 2 }],
  ["a nearer library", "p", { [`${p}/index.js`]: 1 }, { [`k/${p}/index.js`]: 2 }],
  ["a library that was missing", "@s/p", {}, { "node_modules/@s/p/index.js": 2 }],
  [
    "an entry that was missing",
    "p",
    { [`${p}/package.json`]: { main: "lib/x" }, [`${p}/index.js`]: 1 },
    { [`${p}/lib/x.js`]: 2 },
  ],
  ["new exports", "p", { [`${p}/index.js`]: 1, [`${p}/x.js`]: 2 }, { [`${p}/package.json`]: { exports: "./x.js" } }],
  [
    "a moved link behind exports",
    "p/x",
    { ...two, [`${p}/package.json`]: { exports: { "./*": "./l/*.ts" } }, [`${p}/l`]: "-> a" },
    { [`${p}/l`]: "-> b" },
  ],
  [
    "a nearer library behind imports",
    "#x",
    { "k/package.json": { imports: { "#x": "p" } }, [`${p}/index.js`]: 1 },
    { [`k/${p}/index.js`]: 2 },
  ],
  ["a replacement for browsers", "../a/x.ts", two, { "package.json": { browser: { "./a/x.ts": "./b/x.ts" } } }],
  ["a new tsconfig above", "./x.ts", withField, { "tsconfig.json": assigning }],
  [
    "an extended tsconfig",
    "~/x",
    { ...two, "tsconfig.json": '{ /* a */ "extends": "./base", // b\n }', "base.json": paths("./a/*") },
    { "base.json": paths("./b/*") },
  ],
  [
    "a library's tsconfig",
    "./x.ts",
    { ...withField, "tsconfig.json": { extends: "p" }, [`${p}/tsconfig.json`]: defining },
    { [`${p}/tsconfig.json`]: assigning },
  ],
  [
    "a referenced tsconfig",
    "./x.ts",
    { ...withField, "tsconfig.json": { files: [], references: [{ path: "./app.json" }] }, "app.json": defining },
    { "app.json": assigning },
  ],
  ["an earlier target of paths", "~/x", { ...two, "tsconfig.json": paths("./c/*", "./a/*") }, { "c/x.ts": 3 }],
  [
    "a file below baseUrl",
    "p",
    { "tsconfig.json": { compilerOptions: { baseUrl: "a" } }, [`${p}/index.js`]: 1 },
    { "a/p.ts": 2 },
  ],
])("%s changes the bundle, and is noticed", async (_, specifier, files, change) => {
  const { code, inputs } = await bundle(specifier, files);
  const facts = inputs.finish() as RecordedFileFacts;
  write({ ...files, "k/other.ts": 1, "node_modules/other/index.js": 1 });
  expect(new FileFacts().confirms(facts)).toBe(true);
  expect((await bundle(specifier, change)).code).not.toBe(code);
  expect(new FileFacts().confirms(facts)).toBe(false);
});

test.each<[string, Files]>([
  ["edited", { "k/x.js": 2 }],
  ["shadowed", { "k/x.ts": 2 }],
])("a build has no facts if a file was %s meanwhile", async (_, change) => {
  const { inputs } = await bundle("./x", { "k/x.js": 1 });
  write(change);
  expect(inputs.finish()).toBeUndefined();
});

test("a build has no facts if a file may have been changed and changed back", async () => {
  const { inputs } = await bundle("./x", { "k/x.js": 1 });
  const rewrite = (): RecordedFileFacts | undefined => {
    write({ "k/x.js": 1 });
    return inputs.finish();
  };
  await expect.poll(rewrite).toBeUndefined(); // the file system's clock moves in steps
});

test("a build with rootDirs has no facts", async () => {
  const { inputs } = await bundle("./x", {
    "k/x.js": 1,
    "tsconfig.json": { compilerOptions: { rootDirs: ["k", "a"] } },
  });
  expect(inputs.finish()).toBeUndefined();
});
