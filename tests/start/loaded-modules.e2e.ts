import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const repository = resolve(import.meta.dirname, "../..");

/** Runs the command in a new folder. V8's coverage report lists every script that it loaded, however it was loaded. */
function run(args: readonly string[], files: Readonly<Record<string, string>> = {}) {
  const cwd = mkdtempSync(join(tmpdir(), "slipway-modules-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  symlinkSync(join(repository, "node_modules"), join(cwd, "node_modules"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const coverage = join(cwd, "coverage");
  const { status, stderr } = spawnSync(process.execPath, [join(repository, "packages/cli/dist/bin.js"), ...args], {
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
