import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, cpSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { defineHelmChart, Testing } from "@slipway/core";
import { readInput } from "@slipway/inputs";
import { renderKind } from "@slipway/inputs/render-kind";
import { buildKind } from "@slipway/kinds/build";
import { ChartRenderer, capabilitiesOf } from "@slipway/kinds/helm";
import { beforeAll, describe, expect, test, vi } from "vitest";
import { helm, useShopChart } from "./shop-chart.ts";

describe.skipIf(helm === undefined)("an imported chart (needs helm)", () => {
  const { folder, slipway, kind, runs, realHelm } = useShopChart();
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
      /probe\.json.*\n.*credentials.*\n.*by auth\.adminPassword\n.*two runs:\n.*data\.password.*\n.*lookup: templates.*\n.*now: templates.*\n.*crds\/carts/,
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
      readFileSync(resolve(import.meta.dirname, "../kinds/postgres/cluster-crd.yaml"), "utf8"),
    );
    folder.write("small/templates/a.yaml", "{{- if $.Release.IsUpgrade }}\nkind: CustomResourceDefinition\n{{- end }}");
    const { stderr } = await slipway("import", "small");
    expect(stderr).toContain("an install from an upgrade: templates/a.yaml");
    expect(stderr).not.toContain("skipped the definitions");
    folder.write("small/templates/a.yaml", "{{ if }");
    expect(await slipway("import", "small")).toMatchObject({ code: 1, stderr: expect.stringContaining("parse error") });
  });

  test("import finds habits with the given values, and says what a next version changes", async () => {
    const write = (version: string, values: string, claim: string, more = "") => {
      folder.write("notes/Chart.yaml", `apiVersion: v2\nname: notes\nversion: ${version}\n`);
      folder.write("notes/values.yaml", values);
      folder.write(
        "notes/templates/all.yaml",
        `{{ if .Values.enabled }}
{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: "{{ .Release.Name }}-${claim}" } }
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: common }, data: {{ toJson .Values.files }} }
---
{ apiVersion: batch/v1, kind: Job, metadata: { name: "{{ .Release.Name }}-{{ .Release.Revision }}" } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { name: "{{ .Release.Name }}" }, spec: { selector: { matchLabels: { v: "{{ .Chart.Version }}" } } } }
${more}{{ end }}`,
      );
    };
    write(
      "1.0.0",
      "disk: { size: 1, class: a }\nfiles: { a: b }\nold: { a: 1 }",
      "data",
      "---\n{ apiVersion: v1, kind: Service, metadata: { name: {{ .Release.Name }} }, spec: { type: {{ .Values.old.a }}, clusterIP: {{ .Values.disk.class }} } }\n",
    );
    folder.write("on.yaml", "enabled: true\nold: { a: 2 }");
    expect((await slipway("import", "notes")).stderr).not.toContain("fixed names");
    const first = await slipway("import", "notes", "--values", "on.yaml");
    expect(first.stdout).not.toContain("From");
    expect(first.stderr).toMatch(
      /every release:\n {2}ConfigMap\/common\n.*immutable field: Deployment\/release-name spec\.selector\. .*\n.*Revision: Job\/release-name-1\./,
    );
    const role = `{ apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: { name: "{{ .Release.Name }}" }, rules: [{ apiGroups: [""], resources: [secrets], verbs: [get, list] }] }`;
    write("2.0.0", "disk: { size: 1, old: {} }\nfiles: {}", "store", `---\n${role}\n`);
    const next = await slipway("import", "notes", "--values", "on.yaml");
    expect(next.stderr).toContain("lack the namespace: ClusterRole/release-name.");
    expect(next.stdout).toContain(`From 1.0.0 to 2.0.0:
  Values that are gone:
    old.a, which you set; it changed Service/release-name spec.type
    disk.class; it changed Service/release-name spec.clusterIP
  Objects that are gone:
    PersistentVolumeClaim/release-name-data, which has data
    Service/release-name
  Objects that are new:
    PersistentVolumeClaim/release-name-store
    ClusterRole/release-name
  Immutable fields:
    Deployment/release-name spec.selector changes from {"matchLabels":{"v":"1.0.0"}} to {"matchLabels":{"v":"2.0.0"}}; slipway plan shows the line that lets it through
  New rights:
    creates: clusterroles.rbac.authorization.k8s.io
    rules: get, list secrets
`);
    folder.write("list.yaml", "- a");
    expect((await slipway("import", "notes", "--values", "list.yaml")).stderr).toContain(
      "list.yaml: expected a mapping",
    );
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

  test("a tenant's text arrives as it is, and helm does not see it", async () => {
    const greeting = "a: {{ .Values.auth.password }}\r\n$& grüß 🙂\n";
    const module = kind(
      "text",
      'new WebShop(chart, "shop", { values: { ...values, greeting: WebShop.text(spec.greeting) } });',
    );
    expect((await settingsOf({ greeting }, module))?.data).toMatchObject({ greeting });
    const stray = kind("stray", "return { host: WebShop.text(spec.greeting) };");
    await expect(render({ greeting }, stray)).rejects.toThrow("text() works only in the values of a chart");
  });

  test.for([
    ["bin", 'exec "$TOOLS/helm" "$@"'],
    ["shims", 'PATH="$TOOLS" exec helm "$@"'],
  ])("helm behind a shim in %s renders, and the shim sees no chart", async ([name, line]) => {
    const calls = folder.write(`manager/${name}.log`, "");
    const shim = folder.write(`manager/${name}/helm`, `#!/bin/sh\n: "\${TOOLS:?}"; echo "$1" >> '${calls}'\n${line}\n`);
    chmodSync(shim, 0o755);
    vi.stubEnv("TOOLS", dirname(realHelm()));
    const [archive = ""] = /data:application[^"]*/.exec(readFileSync(generated, "utf8")) ?? [];
    const renderer = new ChartRenderer({ path: dirname(shim), signal: new AbortController().signal });
    const request = {
      archive,
      label: "a",
      releaseName: "a",
      namespace: "a",
      values: "{}",
      capabilities: capabilitiesOf(),
    };
    expect(await renderer.render(request)).toMatchObject({ objects: { length: 3 } });
    expect(readFileSync(calls, "utf8")).toBe("locate\n");
  });

  test("publishing names the unrestricted strings that reach the chart, a lost patch, and gaps in creates", async () => {
    const module = folder.kind(
      "warned.ts",
      `apiVersion: "test.example/v1", creates: ["configmaps"],
spec: z.object({ free: z.string(), late: z.array(z.string().regex(/^a/)).optional(), mode: z.enum(["a", "b"]), safe: z.string(), word: z.string().regex(/^\\w+$/), own: z.string() }),
render(chart, { spec: { free, late, mode, safe, word } }) {
  new Lossy(chart, "lossy", Lossy.GVK).addJsonPatch(JsonPatch.add("/extra", 1));
  new WebShop(chart, "shop", { values: { free, word, greeting: WebShop.text(safe), ...(mode === "b" && { late }) } });
}`,
      `import * as z from "zod"; import { JsonPatch } from "slipway/core"; import { WebShop } from "./imports/web-shop.ts";
class Lossy extends ApiObject { static GVK = { apiVersion: "v1", kind: "ConfigMap" }; toJson() { return { ...Lossy.GVK, metadata: super.toJson().metadata }; } }`,
    );
    const warn = vi.fn();
    await readInput([module], { cwd: folder.path, env: {}, interrupted: new AbortController().signal, warn });
    expect(warn.mock.calls.flat()).toEqual([
      expect.stringMatching(/^warned\.ts:\d+: ConfigMap: a JSON patch is lost at \/extra\./),
      expect.stringContaining("the chart web-shop-1.0.0 gets unrestricted text from spec.free, spec.late[], so"),
      expect.stringContaining('Add "roles.rbac.authorization.k8s.io" to creates.'),
      expect.stringContaining('Add "secrets" to creates.'),
    ]);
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
