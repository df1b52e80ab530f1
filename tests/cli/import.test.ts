import { spawnSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startDev, streams } from "../support/dev-run.ts";

const repository = resolve(import.meta.dirname, "../..");
const definitions = ["testbed/crds/public", "testbed/crds/flux", "examples/platform/definitions"];

let folder: string;
beforeAll(async () => {
  // Below the repository, so that packages and compiler settings are found as from any of its files.
  await mkdir(join(repository, "node_modules/.cache"), { recursive: true });
  folder = await mkdtemp(join(repository, "node_modules/.cache/import-"));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function run(...args: readonly string[]): Promise<string> {
  const { host, stdout } = streams(folder);
  expect(await main(["import", ...args], host)).toBe(0);
  return stdout();
}

/** Each line after a `@ts-expect-error` has to be refused, all others have to be right. */
const program = `import { App, Chart } from "@slipway/core";
import { Certificate } from "./custom/cert-manager-io-v1.ts";
import { Postgres } from "./custom/apps-cozystack-io-v1alpha1.ts";
import { Deployment } from "./imports/apps-v1.ts";
import { ConfigMap } from "./imports/core-v1.ts";

const chart = new Chart(new App(), "shop");
const template = { spec: { containers: [{ name: "web", resources: { limits: { cpu: 1, memory: "1Gi" } } }] } };
new ConfigMap(chart, "empty");
new Deployment(chart, "web", { metadata: { name: "web" }, spec: { selector: {}, template } });
new Postgres(chart, "db", { spec: { replicas: 2 } });
new Certificate(chart, "c", { spec: { secretName: "tls", issuerRef: { name: "ca" } } });
// @ts-expect-error: a Deployment needs a spec
new Deployment(chart, "a", {});
// @ts-expect-error: replicas are a number
new Deployment(chart, "b", { spec: { replicas: "3", selector: {}, template } });
// @ts-expect-error: there is no such field
new Postgres(chart, "d", { spec: { replica: 2 } });
`;

test("types of all kinds compile, and refuse what a cluster would refuse", { timeout: 120_000 }, async () => {
  expect(await run()).toContain("apps-v1.ts\n");
  expect(await run(...definitions.map((path) => join(repository, path)), "-o", "custom")).toContain(
    "cert-manager-io-v1.ts\n",
  );
  const settings = {
    extends: join(repository, "tsconfig.test.json"),
    compilerOptions: { incremental: false, rootDir: repository, allowImportingTsExtensions: true, noEmit: true },
    include: ["**/*.ts"],
  };
  await writeFile(join(folder, "tsconfig.json"), JSON.stringify(settings));
  await writeFile(join(folder, "package.json"), '{"type":"module"}');
  await writeFile(join(folder, "main.ts"), program);
  const compiler = join(repository, "node_modules/typescript/bin/tsc");
  const { stdout } = spawnSync(process.execPath, [compiler, "-p", folder, "--pretty", "false"], { encoding: "utf8" });
  expect(stdout).toBe("");
});

test("types of the kinds that a cluster has", async () => {
  await using _dev = await startDev(folder, ["--definitions", join(repository, "examples/platform/definitions")]);
  const kubeconfig = join(folder, ".slipway/kubeconfig");
  expect(await run("--kubeconfig", kubeconfig, "-o", "cluster")).toContain("apps-cozystack-io-v1alpha1.ts\n");
  expect(await readFile(join(folder, "cluster/helm-toolkit-fluxcd-io-v2.ts"), "utf8")).toContain("class HelmRelease ");
});

test("importing kinds one by one, or twice, gives the same file as importing them together", async () => {
  const paths = ["applicationdefinitions", "workloadmonitors", "applicationdefinitions"].map((name) =>
    join(repository, `packages/applications/crds/cozystack.io_${name}.yaml`),
  );
  await run(...paths, "-o", "together");
  for (const path of paths) await run(path, "-o", "separately");
  const read = (name: string) => readFile(join(folder, name, "cozystack-io-v1alpha1.ts"), "utf8");
  const text = await read("separately");
  expect(text.match(/(?<=^export class )\w+/gm)).toEqual(["ApplicationDefinition", "WorkloadMonitor"]);
  expect(text).toBe(await read("together"));
});
