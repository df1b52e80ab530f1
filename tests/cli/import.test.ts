import { spawnSync } from "node:child_process";
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { main } from "@slipway/cli";
import fc from "fast-check";
import { transformSync } from "oxc-transform";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startDev, streams } from "../support/dev-run.ts";
import { findTestData, listPublicDefinitions } from "../support/test-data.ts";

const repository = resolve(import.meta.dirname, "../..");
const definitions = ["packages/applications/crds", "examples/platform/definitions"];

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

/** Compiles all files below `root` with the program `source`, and returns the errors. */
async function compile(root: string, source: string): Promise<string> {
  const settings = {
    extends: join(repository, "tsconfig.test.json"),
    compilerOptions: { incremental: false, rootDir: repository, allowImportingTsExtensions: true, noEmit: true },
    include: ["**/*.ts"],
  };
  await writeFile(join(root, "tsconfig.json"), JSON.stringify(settings));
  await writeFile(join(root, "package.json"), '{"type":"module"}');
  await writeFile(join(root, "main.ts"), source);
  const compiler = join(repository, "node_modules/typescript/bin/tsc");
  const { stdout } = spawnSync(process.execPath, [compiler, "-p", root, "--pretty", "false"], { encoding: "utf8" });
  return stdout;
}

/** Each line after a `@ts-expect-error` has to be refused, all others have to be right. */
const program = `import { App, Chart } from "@slipway/core";
import { HelmRelease } from "./custom/helm-toolkit-fluxcd-io-v2.ts";
import { Postgres } from "./custom/apps-cozystack-io-v1alpha1.ts";
import { Deployment } from "./imports/apps-v1.ts";
import { ConfigMap } from "./imports/core-v1.ts";

const chart = new Chart(new App(), "shop");
const template = { spec: { containers: [{ name: "web", resources: { limits: { cpu: 1, memory: "1Gi" } } }] } };
new ConfigMap(chart, "empty");
new Deployment(chart, "web", { metadata: { name: "web" }, spec: { selector: {}, template } });
new Postgres(chart, "db", { spec: { replicas: 2 } });
new HelmRelease(chart, "c", { spec: { interval: "1m", chartRef: { kind: "HelmChart", name: "web" } } });
// @ts-expect-error: a Deployment needs a spec
new Deployment(chart, "a", {});
// @ts-expect-error: replicas are a number
new Deployment(chart, "b", { spec: { replicas: "3", selector: {}, template } });
// @ts-expect-error: there is no such field
new Postgres(chart, "d", { spec: { replica: 2 } });
`;

test("types of all kinds compile, and refuse what a cluster would refuse", async () => {
  expect(await run()).toContain("apps-v1.ts\n");
  expect(await run(...definitions.map((path) => join(repository, path)), "-o", "custom")).toContain(
    "helm-toolkit-fluxcd-io-v2.ts\n",
  );
  expect(await compile(folder, program)).toBe("");
});

test("types of other projects' kinds compile", async (context) => {
  const originals = findTestData("application-definitions", context);
  for (const each of ["crds", "crds-public"]) findTestData(each, context);
  await run(...listPublicDefinitions(), originals, "-o", "public");
  const source = `import { App, Chart } from "@slipway/core";
import { Certificate } from "./cert-manager-io-v1.ts";
new Certificate(new Chart(new App(), "shop"), "c", { spec: { secretName: "tls", issuerRef: { name: "ca" } } });
`;
  expect(await compile(join(folder, "public"), source)).toBe("");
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

function crd(kind: string, schema: unknown, version = "v1", group = "example.com"): object {
  const versions = [{ name: version, served: true, schema: { openAPIV3Schema: schema } }];
  const spec = { group, scope: "Namespaced", names: { kind }, versions };
  return { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "a" }, spec };
}

async function importInto(output: string, definitions: readonly object[]) {
  await writeFile(join(folder, "crd.json"), definitions.map((each) => JSON.stringify(each)).join("\n"));
  const { host, stderr } = streams(folder);
  return { code: await main(["import", "crd.json", "-o", output], host), stderr: stderr() };
}

test.for<[string, object[]]>([
  ['the version "v1/../../main" is not valid', [crd("A", {}, "v1/../../main")]],
  ['the kind "A {}; f(); class B" is not valid', [crd("A {}; f(); class B", {})]],
  ['the group "../a.b" is not valid', [crd("A", {}, "v1", "../a.b")]],
  ["both need the name AProps", [crd("A", {}), crd("AProps", {})]],
  ["crd.json:1: skipped this CustomResourceDefinition", [{ ...crd("A", {}), spec: { version: "v1" } }]],
])("refuses, and writes nothing: %s", async ([message, definitions]) => {
  const { code, stderr } = await importInto("refused", definitions);
  expect(stderr).toContain(message);
  expect(code).not.toBe(0);
  expect(await readdir(folder)).not.toContain("refused");
});

test("any definition is refused clearly, or gives inert code that compiles", async () => {
  const mark = "globalThis.importRan = true;";
  const pieces = [
    "*/",
    "/*",
    "\n",
    "\r",
    "\u2028",
    '"',
    "`",
    "\\",
    "}",
    mark,
    "@ts-expect-error",
    "export class X extends ApiObject ",
  ];
  const text = fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((parts) => parts.join(""));
  const usually = (...names: string[]) => fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...names) }, text);
  const value = fc.oneof(text, fc.jsonValue({ maxDepth: 1 }));
  const { schema } = fc.letrec((tie) => {
    const inner = fc.oneof({ maxDepth: 3 }, value, tie("schema"), tie("schema"));
    const members = {
      type: usually("object", "object", "array", "string", "integer"),
      description: text,
      default: value,
      nullable: fc.boolean(),
      enum: fc.array(value, { maxLength: 2 }),
      required: fc.array(value, { maxLength: 2 }),
      items: inner,
      additionalProperties: inner,
      properties: fc.dictionary(fc.oneof(usually("spec", "status", "new"), text), inner, { maxKeys: 3 }),
      "x-kubernetes-preserve-unknown-fields": fc.boolean(),
    };
    return { schema: fc.record(members, { requiredKeys: [] }) };
  });
  const kind = usually(
    "A",
    "My-Kind",
    "Construct",
    "ApiObject",
    "Object",
    "Symbol",
    "Promise",
    "class",
    "string",
    "default",
  );
  const samples = fc.sample(fc.tuple(kind, schema, usually("v1"), usually("example.com")), { seed: 29, numRuns: 120 });
  const accepted = new Map<string, Set<string>>();
  for (const [index, sample] of samples.entries()) {
    const output = `any/${index % 20}`; // later imports merge into the files of earlier ones
    const { code, stderr } = await importInto(output, [crd(...sample)]);
    if (code === 0) accepted.set(output, (accepted.get(output) ?? new Set<string>()).add(sample[0]));
    else expect(stderr).toMatch(/^error: CustomResourceDefinition\/a: the \w+ .* is not valid: .*\n$/);
  }
  expect(accepted.size).toBe(20);
  const recorder = "export class ApiObject { constructor(scope, id, props) { this.kind = props.kind; } }";
  await writeFile(join(folder, "any/recorder.mjs"), recorder);
  for (const [output, kinds] of accepted) {
    const file = join(folder, output, "example-com-v1.ts");
    const { code } = transformSync(file, await readFile(file, "utf8"));
    await writeFile(`${file}.mjs`, code.replace(/(?<= from )"[^"]+"/, '"../recorder.mjs"'));
    const classes = await import(pathToFileURL(`${file}.mjs`).href);
    const made = Object.keys(classes).map((name) => new classes[name](undefined, name, {}).kind);
    expect(new Set(made)).toEqual(kinds);
  }
  expect(globalThis).not.toHaveProperty("importRan");
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  await importInto("any/used", [
    crd("My-Kind", open),
    crd("Object", { properties: { a: { type: "string", enum: [] } } }),
  ]);
  const user = `import { App, Chart } from "@slipway/core";
import { My_Kind, Object as Stored } from "./used/example-com-v1.ts";
const chart = new Chart(new App(), "shop");
new My_Kind(chart, "a", { spec: { any: 1 } });
new Stored(chart, "b", { a: "text" });
`;
  expect(await compile(join(folder, "any"), user)).toBe("");
});

test("a chart's folder gives the types of its CRDs, even if the chart itself cannot be imported", async () => {
  await cp(join(repository, "packages/applications/crds"), join(folder, "operator/crds"), { recursive: true });
  await writeFile(join(folder, "operator/Chart.yaml"), "name: operator\n");
  expect(await run("operator", "-o", "of-chart")).toBe(await run("operator/crds", "-o", "of-crds"));
});
