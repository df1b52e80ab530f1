import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";
import { main } from "@slipway/cli";
import { renderKind } from "@slipway/cli/testing";
import { beforeAll, expect, test } from "vitest";
import { inputHostOf } from "../../../packages/cli/src/input-host.ts";
import { nameOfInput } from "../../../packages/inputs/src/read/name-of-input.ts";
import { readInput } from "../../../packages/inputs/src/read/read-input.ts";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const repository = resolve(import.meta.dirname, "../../..");
const folder = kindFolder();
const webApp = join(folder.path, "web-app.ts");

async function run(...args: string[]) {
  const { host, stdout, stderr } = streams(folder.path);
  return { code: await main(args, host), stdout: stdout(), stderr: stderr() };
}

beforeAll(async () => expect(await run("init", "--kind")).toMatchObject({ code: 0 }));

test("the kind of init renders its instance, the same on every run", async () => {
  const result = await run("kinds", "render", "web-app.ts", "shop.yaml");
  expect(result).toMatchObject({ code: 0, stderr: "" });
  expect(result.stdout.match(/^kind: .*/gm)).toEqual(["kind: Secret", "kind: Service", "kind: Deployment"]);
  expect(result.stdout).toContain("replicas: 2");
  expect(result.stdout).toMatch(/COOKIE_KEY: placeholdercookie0{7}[0-9a-f]{8}\n/);
});

test("check validates the instances of a kind module in its input", async () => {
  expect(await run("check", "web-app.ts", "shop.yaml", "--strict")).toMatchObject({ code: 0, stderr: "" });
  folder.write("typo.yaml", "apiVersion: acme.example/v1\nkind: WebApp\nmetadata: {name: a}\nspec: {imge: x}\n");
  const { code, stdout } = await run("check", "web-app.ts", "typo.yaml");
  expect([code, stdout]).toEqual([
    1,
    expect.stringContaining("spec.imge: there is no such field. Did you mean image?"),
  ]);
});

test("check reports a malformed KindDefinition", async () => {
  folder.write("bad.yaml", "apiVersion: kinds.slipway/v1alpha1\nkind: KindDefinition\nmetadata: {name: a}\nspec: {}\n");
  expect(await run("check", "bad.yaml")).toMatchObject({ code: 1, stdout: expect.stringContaining("spec.schema") });
});

test("kinds render warns of a repeated key, and recognises arguments in the wrong order", async () => {
  folder.write(
    "twice.yaml",
    "apiVersion: acme.example/v1\nkind: WebApp\nmetadata: {name: a}\nspec:\n  image: a\n  image: a\n",
  );
  expect(await run("kinds", "render", "web-app.ts", "twice.yaml")).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^warning: twice\.yaml:6.*"image"/),
  });
  folder.write(
    "differs.yaml",
    "apiVersion: acme.example/v1\nkind: WebApp\nmetadata: {name: a}\nspec:\n  image: a\n  image: last\n",
  );
  expect((await run("kinds", "render", "web-app.ts", "differs.yaml")).stderr).toContain("--allow-duplicate-keys");
  expect((await run("kinds", "render", "web-app.ts", "differs.yaml", "--allow-duplicate-keys")).stdout).toContain(
    "image: last",
  );
  expect(await run("kinds", "render", "shop.yaml", "web-app.ts")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("web-app.ts is code, not an instance. The module comes first"),
  });
});

test("the types lead from the spec to the status, also through a nested kind", async () => {
  expect(await run("import", ".")).toEqual({ code: 0, stdout: "acme-example-v1.ts\n", stderr: "" });
  folder.write(
    "site.ts",
    `import { defineKind } from "slipway/kinds";
import * as z from "zod";
import { WebApp } from "./imports/acme-example-v1.ts";
import { Deployment } from "./imports/apps-v1.ts";
const names = { apiVersion: "acme.example/v1", kind: "Site", creates: ["webapps.acme.example"], spec: z.object({ size: z.int().default(1) }) };
export default defineKind({
  ...names,
  config: z.object({ image: z.string() }),
  status: z.object({ address: z.string().optional() }),
  render(chart, { spec, config, observed }) {
    const replicas: number = spec.size;
    return { address: observed(new WebApp(chart, "web", { spec: { image: config.image, replicas } }))?.status?.address };
  },
});
export function mistakes(web: Deployment) {
  defineKind({ ...names, render(_, { observed }) { observed(web)?.status?.readyReplicas?.toFixed(); } });
  // @ts-expect-error
  defineKind({ ...names, render(_, { observed }) { observed(web)?.status?.ready; } });
  const spec = z.object({ disk: z.object({ size: z.string() }).optional(), ports: z.array(z.object({ n: z.int() })) });
  defineKind({ ...names, spec, renamed: { a: "disk.size", "ports[*].b": "ports[*].n", c: "ports" }, render() {} });
  // @ts-expect-error
  defineKind({ ...names, spec, renamed: { a: "disk.sise" }, render() {} });
  // @ts-expect-error
  defineKind({ ...names, render(_, { spec }) { spec.sise; } });
  // @ts-expect-error
  defineKind({ ...names, render(_, { config }) { config.image.length; } });
  // @ts-expect-error
  defineKind({ ...names, status: z.object({ a: z.string() }), render: () => ({ a: 1 }) });
}
`,
  );
  const compiler = join(repository, "node_modules/typescript/bin/tsc");
  const flags = ["-p", folder.path, "--pretty", "false", "--customConditions", "slipway-source", "--lib", "esnext"];
  expect(spawnSync(process.execPath, [compiler, ...flags], { encoding: "utf8" }).stdout).toBe("");
  const { children } = await renderKind(
    join(folder.path, "site.ts"),
    { metadata: { name: "a" } },
    { config: { image: "i" } },
  );
  expect(children).toMatchObject([{ kind: "WebApp", spec: { image: "i", replicas: 1 } }]);
});

test("renderKind answers observed, and refuses an instance as a server would", async () => {
  const shop = { metadata: { name: "shop" }, spec: { image: "nginx" } };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: "shop" }, spec: { clusterIP: "10.96.0.7" } };
  expect((await renderKind(webApp, shop, { observed: [service] })).status).toEqual({ address: "10.96.0.7" });
  await expect(renderKind(webApp, { ...shop, spec: { replicas: 21, prot: 1 } })).rejects.toThrow(
    /WebApp "shop" is invalid:\n {2}spec\.prot: unknown field\n.*spec\.replicas: Invalid value: 21/s,
  );
});

test("everything that would be refused is listed with its line", async () => {
  const module = folder.kind(
    "wrong/thing.ts",
    `spec: { type: "object", properties: { a: { type: "integer" } }, "x-kubernetes-validations": [{ rule: "!has(self.a)", message: "no a" }] }, render(chart) {
new ApiObject(chart, "a", { apiVersion: "v1", kind: "Secret", metadata: { name: "a" } });
new ApiObject(chart, "b", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "b", namespace: "other" } });
new ApiObject(chart, "c", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" }, dta: {} });
new ApiObject(chart, "d", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c", labels: { a: "!" } } });
new ApiObject(chart, "e", { apiVersion: "v1", kind: "Namespace", metadata: { name: "e" } });
return { extra: 1 }; }`,
  );
  const message = await renderKind(module, { metadata: { name: "a" } }).then(String, String);
  for (const part of [
    "invalid status: status.extra: unknown field",
    'thing.ts:6: Secret/a: the kind may not create this. Add "secrets" to creates.',
    "thing.ts:7: ConfigMap/b: is in namespace other",
    "thing.ts:8: ConfigMap/c: dta: ",
    "thing.ts:9: ConfigMap/c: the construct c has this name already",
    "thing.ts:9: ConfigMap/c: metadata.labels",
    "thing.ts:10: Namespace/e: is cluster-scoped",
  ]) {
    expect(message).toContain(part);
  }
  await expect(renderKind(module, { metadata: { name: "a" }, spec: { a: 1 } })).rejects.toThrow("no a");
});

test("cdk8s-plus works although the project has the real cdk8s, and lookup reads the observed objects", async () => {
  const module = folder.kind(
    "plus/thing.ts",
    `creates: ["deployments.apps", "services"], reads: ["configmaps"], status: { properties: { isLive: {}, size: {} } }, render(chart, { lookup, observed }) {
const web = new kplus.Deployment(chart, "web", { containers: [{ image: lookup("configmaps", "images").data.web, portNumber: 80 }] });
web.exposeViaService();
return { isLive: observed(web) !== undefined, size: Size.gibibytes(1).toMebibytes() }; }`,
    'import * as kplus from "cdk8s-plus-33"; import { Size } from "cdk8s";',
  );
  const images = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "images" }, data: { web: "nginx" } };
  const { children, status } = await renderKind(module, { metadata: { name: "a" } }, { observed: [images] });
  expect(status).toEqual({ isLive: false, size: 1024 });
  expect(children).toMatchObject([
    { kind: "Service" },
    { spec: { template: { spec: { containers: [{ image: "nginx" }] } } } },
  ]);
});

test("as an input, a module is its definition and rights, in a set named after the kind", async () => {
  folder.kind("set/thing.ts", 'config: { type: "object", required: ["domain"] }');
  folder.write("set/config.yaml", "domain: a.example\n");
  const host = inputHostOf(streams(join(folder.path, "set")).host);
  expect(await nameOfInput(["thing.ts"], host)).toBe("things-acme-example");
  const objects = await readInput(["thing.ts"], host, { config: "config.yaml" });
  expect(objects.at(-1)?.value.toJSON()).toMatchObject({
    kind: "KindDefinition",
    spec: { config: { domain: "a.example" } },
  });
  await expect(readInput(["thing.ts"], host)).rejects.toThrow("config.domain: Required value");
  await expect(readInput(["config.yaml"], host, { config: "config.yaml" })).rejects.toMatchObject({ code: "USAGE" });
});
