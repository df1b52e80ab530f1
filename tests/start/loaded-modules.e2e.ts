import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const repository = resolve(import.meta.dirname, "../..");

const bin = "packages/cli/dist/bin.js";

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "slipway-modules-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  symlinkSync(join(repository, "node_modules"), join(folder, "node_modules"));
  return folder;
}

/**
 * Runs the command in a new folder, by default from its separate modules. V8's coverage report lists every script that it
 * loaded, however it was loaded.
 */
function run(
  args: readonly string[],
  files: Readonly<Record<string, string>> = {},
  command: readonly string[] = ["--enable-source-maps", join(repository, bin)],
) {
  const cwd = newFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const coverage = join(cwd, "coverage");
  const { status, stderr } = spawnSync(process.execPath, [...command, ...args], {
    cwd,
    env: { ...process.env, NODE_V8_COVERAGE: coverage },
    encoding: "utf8",
  });
  const urls: string[] = readdirSync(coverage).flatMap((file) =>
    JSON.parse(readFileSync(join(coverage, file), "utf8")).result.map(({ url }: { url: string }) => url),
  );
  return { status, stderr, loaded: (part: string) => urls.filter((url) => url.includes(part)) };
}

test("serve loads neither the built-in kinds nor SQLite", () => {
  const { stderr, loaded } = run(["serve", "--kubeconfig", "absent.yaml"]);
  expect(stderr).toContain("absent.yaml");
  expect(loaded("/applications/dist/node/aggregated-server.js")).toHaveLength(1);
  expect(loaded("/apiserver/dist/kubernetes/")).toEqual([]);
  expect(loaded("/apiserver/dist/node/storage/")).toEqual([]);
  expect(loaded("/libsql/")).toEqual([]);
});

test("synth of a ConfigMap validates it without loading CEL", () => {
  const { status, stderr, loaded } = run(["synth", "main.ts"], {
    "main.ts": `import { ApiObject, App, Chart } from "@slipway/core";
      const app = new App();
      new ApiObject(new Chart(app, "shop"), "settings", { apiVersion: "v1", kind: "ConfigMap", data: { a: "b" } });
      app.synth();`,
  });
  expect(status, stderr).toBe(0);
  expect(loaded("/apiserver/dist/kubernetes/validation/")).not.toEqual([]);
  expect(loaded("/packages/cel/")).toEqual([]);
});

test("apply of manifests loads neither the controller of kinds nor any validator", () => {
  const { stderr, loaded } = run(["apply", "a.json", "--kubeconfig", "absent.yaml"], { "a.json": "[]" });
  expect(stderr).toContain("absent.yaml");
  expect(loaded("/deploy/dist/plan/plan.js")).toHaveLength(1);
  for (const part of ["/packages/cel/", "/kinds-controller.js", "/objects/dist/check/", "/undici/lib/web/"])
    expect(loaded(part)).toEqual([]);
});

const manifest = { "a.yaml": "{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }" };

/** A copy of the command as it is installed: without the compiler's notes, and before its first run. */
function install() {
  const root = newFolder();
  const filter = (path: string) => !/\.(?:cache|map|d\.ts)$/.test(path);
  for (const path of ["packages/cli/package.json", "packages/cli/dist"])
    cpSync(join(repository, path), join(root, path), { recursive: true, filter });
  const folder = join(root, "packages/cli/dist/bundle");
  const built = JSON.parse(readFileSync(join(folder, "bundle.json"), "utf8"));
  writeFileSync(join(folder, "bundle.json"), JSON.stringify({ ...built, builtFrom: "" }));
  return { root, folder, command: [join(root, bin)] };
}

test("a build runs from the bundle, which loads no package that the command does not need", () => {
  const { status, stderr, loaded } = run(["check", "a.yaml"], manifest, [join(repository, bin)]);
  expect(status, stderr).toBe(0);
  expect(loaded("/dist/bundle/slipway-")).not.toEqual([]);
  for (const part of ["/objects/dist/", "/apiserver/dist/", "/node_modules/"]) expect(loaded(part)).toEqual([]);
});

/** Runs `check` after a CommonJS script, in the same process. */
function checkAfter(script: string, command: readonly string[]) {
  const files = { "a.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n", "first.cjs": script };
  return run(["check", "a.yaml"], files, ["--require", "./first.cjs", ...command]);
}

const onChunk = (statement: string): string => `const vm = require("node:vm");
  vm.Script = class extends vm.Script { constructor(source, options) { super(source, options); ${statement}; } };`;

test("check of a plain manifest loads less than 1 MB of the bundle", () => {
  const { status, stderr } = checkAfter(onChunk("console.error(source.length)"), [join(repository, bin)]);
  expect(status, stderr).toBe(0);
  const bytes = stderr.split("\n").reduce((sum, line) => sum + Number(line), 0);
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThan(1e6);
});

test("a command still finds its chunks after its bundle has been deleted", () => {
  const { folder, command } = install();
  const remove = `require("node:fs").rmSync(${JSON.stringify(folder)}, { recursive: true, force: true })`;
  const { status, stderr } = checkAfter(onChunk(remove), command);
  expect(status, stderr).toBe(0);
  expect(() => statSync(folder)).toThrow("ENOENT");
});

test("the bundle is ignored once the compiler has written any package again", () => {
  const { root, command } = install();
  expect(run(["check", "a.yaml"], manifest, command).loaded("/dist/bundle/slipway-")).not.toEqual([]);
  writeFileSync(join(root, "packages/cli/.tsbuildinfo"), "{}");
  const { status, stderr, loaded } = run(["check", "a.yaml"], manifest, command);
  expect(status, stderr).toBe(0);
  expect(loaded("/dist/bundle/slipway-")).toEqual([]);
});

test("compiled code is saved by the first run that succeeds, used by the next, and replaced when it is damaged", () => {
  const { root, folder, command } = install();
  writeFileSync(join(root, "a.yaml"), manifest["a.yaml"]);
  const check = (file: string) => spawnSync(process.execPath, [...command, "check", file], { cwd: root }).status;
  const caches = () => readdirSync(folder).filter((name) => name.includes(".cache"));
  expect(check("absent.yaml")).not.toBe(0);
  expect(caches()).toEqual([]);

  expect(check("a.yaml")).toBe(0);
  expect(caches()).toHaveLength(1);
  const cache = join(folder, caches()[0] ?? "");
  // The second run saves the chunks that load after V8's flags have changed.
  expect(check("a.yaml")).toBe(0);
  const { ino } = statSync(cache);
  expect(check("a.yaml")).toBe(0);
  expect(statSync(cache).ino).toBe(ino);

  writeFileSync(cache, readFileSync(cache).subarray(0, 1000));
  expect(check("a.yaml")).toBe(0);
  expect(statSync(cache).size).toBeGreaterThan(1000);

  // A power cut can leave a file with its full length, but with blocks of zeros.
  const damaged = readFileSync(cache).fill(0, 4096, 8192);
  writeFileSync(cache, damaged);
  expect(check("a.yaml")).toBe(0);
  expect(readFileSync(cache).equals(damaged)).toBe(false);
});

test.for(["synth", "check"])("%s names the versions of Node to use if this one cannot require ES modules", (name) => {
  const { status, stderr } = run([name], {}, ["--no-experimental-require-module", join(repository, bin)]);
  expect(stderr).toMatch(/^error: Slipway needs .* Use Node 22\.12 or newer.*\n$/);
  expect(status).toBe(1);
});
