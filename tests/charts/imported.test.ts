import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { defineHelmChart, Testing } from "@slipway/core";
import { renderKind } from "@slipway/inputs/render-kind";
import { buildKind } from "@slipway/kinds/build";
import { beforeAll, describe, expect, test } from "vitest";
import { helm, useShopChart } from "./shop-chart.ts";

describe.skipIf(helm === undefined)("an imported chart (needs helm)", () => {
  const { folder, slipway, kind, runs } = useShopChart();
  const generated = join(folder.path, "imports/web-shop.ts");
  let plain: string;
  beforeAll(() => {
    plain = kind("web-shop");
  });
  const render = (spec: object, module = plain, name = "shop") => renderKind(module, { metadata: { name }, spec });
  const settingsOf = async (...args: Parameters<typeof render>) =>
    (await render(...args)).children.find((each) => each.kind === "ConfigMap");

  test("import suggests rights, warns, and writes the same module from a folder and from its archive", async () => {
    const before = readFileSync(generated, "utf8");
    execFileSync("helm", ["package", "chart"], { cwd: folder.path });
    const { stdout, stderr } = await slipway("import", "web-shop-1.0.0.tgz");
    expect(readFileSync(generated, "utf8")).toBe(before);
    expect(before).toContain('What the first page says. @default "hello"');
    expect(stdout).toContain('creates: ["configmaps", "roles.rbac.authorization.k8s.io", "secrets"],');
    expect(stdout).toContain('{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] },');
    expect(stderr).toMatch(
      /probe\.json.*\n.*passwords: auth\.adminPassword\. .*\n.*data\.password.*\n.*lookup: templates.*\n.*now: templates.*\n.*crds\/carts/,
    );
  });

  test("import overwrites no other module, and refuses what is no chart", async () => {
    folder.write("own/web-shop.ts", "mine");
    expect((await slipway("import", "chart", "-o", "own")).stderr).toContain("is not an imported chart");
    folder.write("broken.tgz", "<html>");
    expect(await slipway("import", "broken.tgz")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("gzipped"),
    });
  });

  test.for([
    ["name: web-shop", 1],
    ["name: [", 1],
    ["name: other", 0],
  ] as const)("a broken chart with CRDs and %j exits with %i beside an earlier import", async ([metadata, code]) => {
    cpSync(resolve(import.meta.dirname, "../../packages/applications/crds"), join(folder.path, "next/crds"), {
      recursive: true,
    });
    folder.write("next/Chart.yaml", metadata);
    folder.write("earlier/web-shop.ts", readFileSync(generated, "utf8"));
    expect(await slipway("import", "next", "-o", "earlier")).toMatchObject({ code });
  });

  test("import warns of what only upgrades render, passes over templates of CRDs, and refuses a syntax error", async () => {
    folder.write("small/Chart.yaml", "apiVersion: v2\nname: small\nversion: 1.0.0\n");
    folder.write(
      "small/crds/a.yaml",
      readFileSync(resolve(import.meta.dirname, "../../examples/postgres/cluster-crd.yaml"), "utf8"),
    );
    folder.write("small/templates/a.yaml", "{{- if $.Release.IsUpgrade }}\nkind: CustomResourceDefinition\n{{- end }}");
    const { stderr } = await slipway("import", "small");
    expect(stderr).toContain("an install from an upgrade: templates/a.yaml");
    expect(stderr).not.toContain("skipped the definitions");
    folder.write("small/templates/a.yaml", "{{ if }");
    expect(await slipway("import", "small")).toMatchObject({ code: 1, stderr: expect.stringContaining("parse error") });
  });

  test("the type of the values joins the schema, the defaults, the templates and the subcharts", () => {
    const wrong = ['size: "huge"', "greting: 1", "greeting: true", "auth: { pasword: 1 }", 'store: { port: "1" }'];
    folder.write(
      "typed.ts",
      `import type { WebShopValues } from "./imports/web-shop.ts";
export const all: WebShopValues[] = [{ size: "small", dated: true, labels: { tier: null, more: "x" }, store: { port: 1 } },
${wrong.map((each) => `// @ts-expect-error\n{ ${each} },\n`).join("")}];`,
    );
    const repository = resolve(import.meta.dirname, "../..");
    const compilerOptions = { incremental: false, rootDir: repository, noEmit: true };
    folder.write("package.json", '{"type":"module"}');
    folder.write(
      "tsconfig.json",
      JSON.stringify({ extends: join(repository, "tsconfig.test.json"), compilerOptions, include: ["typed.ts"] }),
    );
    const tsc = join(repository, "node_modules/typescript/bin/tsc");
    expect(spawnSync(process.execPath, [tsc, "-p", folder.path], { encoding: "utf8" })).toMatchObject({
      status: 0,
      stdout: "",
    });
  });

  test("the class works in a program", () => {
    const WebShop = defineHelmChart(/data:application[^"]*/.exec(readFileSync(generated, "utf8"))?.[0] ?? "");
    const chart = Testing.chart();
    const values = { greeting: "{{ .Release.Name }}", labels: { tier: null } };
    new WebShop(chart, "shop", { releaseName: "mine", values }).drop("Role");
    expect(Testing.synth(chart)).toMatchObject([{ kind: "Secret" }, { data: { greeting: "mine" } }]);
    expect(Testing.synth(chart)[1].metadata).toEqual({ name: "mine" });
  });

  test("a kind with a chart has a format that older controllers refuse", async () => {
    expect((await buildKind(plain)).definition.spec).toMatchObject({ format: 3, charts: ["web-shop-1.0.0"] });
  });

  test("helm sees only served APIs, finds nothing, and gets no value in its arguments and no variable of ours", async () => {
    const greeting = "grüß \u007f 🙂 # it's";
    const settings = await settingsOf({ greeting, labels: { tier: null, team: "a" } });
    expect(settings?.data).toMatchObject({ greeting, apis: "true false", found: "0" });
    expect(settings?.metadata).toEqual({ name: "shop", namespace: "default", labels: { team: "a" } });
    expect(runs().at(-1)).not.toMatch(/placeholder|grüß|HOME=|VITEST/);
  });

  test.for([
    [{ auth: {} }, /^web-shop\.ts:8: Secret\/shop: data\.password: .* Pass secret\(\)/],
    [{ dated: true }, /ConfigMap\/shop: data\.year: this differs/],
    [{ greeting: "{{ .Values.auth.password }}" }, /^web-shop\.ts:8:\d+: values\.greeting has "\{\{"/],
    [{ labels: { "{{ 1 }}": "a" } }, /a key of values\.labels has "\{\{"/],
    ...[..."\n\r\u0085\u2028\u2029"].map(
      (end) => [{ list: [`a${end}b: c`] }, /values\.list\[0\] has a line break/] as const,
    ),
    [{ refuses: true }, /^web-shop\.ts:8:\d+: chart web-shop-1\.0\.0: .*bad password \*\*\*$/],
    [{ size: "huge" }, /size.*small/],
    [{ padding: 5e6 }, /4 MiB of output/],
    ...(process.platform === "linux" ? [[{ padding: 3e8 }, /192 MiB of memory/] as const] : []),
  ] as const)("%j fails the render", async ([spec, message]) => {
    await expect(render(spec)).rejects.toThrow(message);
  });

  test("an author can patch or drop what is random, and mark their own text but not a tenant's copy of it", async () => {
    const module = kind(
      "patched",
      `const shop = new WebShop(chart, "shop", { values: { dated: true, greeting: WebShop.trusted("{{ .Release.Name }}\\n"), ...spec } });
      shop.drop("Secret");
      shop.find("ConfigMap", /^sh/).addJsonPatch(JsonPatch.remove("/data/year"));`,
    );
    expect((await settingsOf({}, module))?.data).toMatchObject({ greeting: "shop\n" });
    await expect(render({ other: "{{ .Release.Name }}\n" }, module)).rejects.toThrow("values.other has");
    await expect(render({}, module, "blog")).rejects.toThrow(
      "has no ConfigMap named /^sh/. Name one of these: ConfigMap/blog.",
    );
  });

  test("a default password that is the chart's name may appear in a status and in a message", async () => {
    const module = kind("status", 'new WebShop(chart, "shop", { values }); return { host: "a-web-shop" };');
    expect((await render({}, module)).status).toEqual({ host: "a-web-shop" });
    const observed = (await render({})).children;
    const failing = renderKind(plain, { metadata: { name: "shop" }, spec: { greeting: "{{" } }, { observed });
    await expect(failing).rejects.toThrow(/^web-shop\.ts:8/);
  });

  test.for(["a.b", "1st", "x".repeat(60)])("the instance %s gets a release name that suits a Service", async (name) => {
    expect((await settingsOf({}, plain, name))?.metadata.name).toMatch(/^[a-z][-a-z\d]{0,19}-[\da-f]{8}$/);
  });
});
