import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { defineHelmChart, Testing } from "@slipway/core";
import { importChart as importWith } from "@slipway/inputs/import";
import { describe, expect, test } from "vitest";
import { helm, useShopChart } from "./shop-chart.ts";

describe.skipIf(helm === undefined)("what import finds by rendering (needs helm)", () => {
  const { folder, slipway, runs } = useShopChart();

  /** Writes a chart with one template, and imports it. `files` may have `given.yaml`, for `--values`. */
  async function importChart(name: string, version: number, values: string, template: string, files = {}) {
    rmSync(join(folder.path, name), { recursive: true, force: true });
    const metadata = `apiVersion: v2\nname: ${name}\nversion: ${version}.0.0\n`;
    const all = { "Chart.yaml": metadata, "values.yaml": values, "templates/all.yaml": template, ...files };
    for (const [path, text] of Object.entries(all)) folder.write(`${name}/${path}`, text);
    const result = await slipway("import", name, ...("given.yaml" in files ? ["--values", `${name}/given.yaml`] : []));
    expect(result.code).toBe(0);
    return result;
  }
  const object = (kind: string, members: string, name = "{{ .Release.Name }}") =>
    `---\napiVersion: v1\nkind: ${kind}\nmetadata: { name: "${name}" }\n${members}\n`;
  const settings = (data: Record<string, string>, kind = "ConfigMap") =>
    object(
      kind,
      `${kind === "Secret" ? "stringData" : "data"}:\n${Object.entries(data)
        .map(([key, text]) => `  ${key}: '${text}'`)
        .join("\n")}`,
    );
  const topic = (stdout: string, title: string) =>
    new RegExp(`^  ${title}.*:\\n((?:    .*\\n)+)`, "m").exec(stdout)?.[1]?.trim().split(/\n +/) ?? [];
  const gone = (stdout: string) => topic(stdout, "Values that are gone").map((line) => line.replace(/;.*/, ""));
  const record = (name: string) => join(folder.path, `imports/.earlier/${name}.json`);

  test("a value is gone if it had an effect and has none, however the templates reach it", async () => {
    const noise = { random: "{{ randAlphaNum 8 }}", all: "{{ toYaml .Values | sha256sum }}" };
    const read = (...keys: string[]) => Object.fromEntries(keys.map((key) => [key, `{{ .Values.${key} }}`]));
    await importChart(
      "gone",
      1,
      "{ text: a, count: 1, loud: true, mode: fast, base: b, shared: c, quiet: true, strict: a, extra: { enabled: false, host: h } }",
      settings({
        ...noise,
        ...read("text", "count", "loud", "base", "shared", "quiet", "strict", "undeclared"),
        mode: '{{ eq .Values.mode "fast" }}',
        host: "{{ if .Values.extra.enabled }}{{ .Values.extra.host }}{{ end }}",
      }),
    );
    const { stdout } = await importChart(
      "gone",
      2,
      "extra: { enabled: false }",
      `{{/* .Values.text is no more */}}{{ $all := .Values }}{{ if .Values.strict }}{{ fail "no" }}{{ end }}\n${settings(
        {
          ...noise,
          base: "{{ $all.base }}",
          shared: '{{ include "library.shared" . }}',
          quiet: '{{ if index .Values "quiet" }}yes{{ end }}',
          mode: '{{ eq (toString $all.mode) "fast" }}',
        },
      )}`,
      {
        "charts/library/Chart.yaml": "apiVersion: v2\nname: library\nversion: 1.0.0\ntype: library",
        "charts/library/templates/_a.tpl": '{{ define "library.shared" }}{{ get .Values "shared" }}{{ end }}',
      },
    );
    expect(gone(stdout)).toEqual(["text", "count", "loud", "undeclared"]);
    expect(topic(stdout, "Undeclared values with which")).toEqual([
      "strict; it changed ConfigMap/release-name data.strict",
    ]);
    expect(topic(stdout, "Not judged")).toEqual(["extra.host"]);
  });

  test("a switch is not gone if it can still turn off what is now on by default", async () => {
    const budget = (condition: string) => `{{ if ${condition} }}\n${settings({ a: "b" })}{{ end }}`;
    const always = object("ServiceAccount", "");
    await importChart("budget", 1, "budget: { create: false }", budget(".Values.budget.create") + always);
    const { stdout } = await importChart(
      "budget",
      2,
      "{ budget: {}, main: { budget: { create: true } } }",
      budget("(coalesce .Values.budget .Values.main.budget).create") + always,
    );
    expect(stdout).toContain("From 1.0.0 to 2.0.0");
    expect(stdout).not.toContain("budget.create");
  });

  test("hundreds of values are all listed, and take few renders", async () => {
    const keys = Array.from({ length: 300 }, (_, index) => `value${index}`);
    const template = settings(Object.fromEntries(keys.map((key) => [key, `{{ .Values.${key} }}`])));
    await importChart("many", 1, keys.map((key, index) => `${key}: ${index % 2 ? index : "a"}`).join("\n"), template);
    const before = runs().length;
    const { stdout } = await importChart("many", 2, "", settings({ a: "b" }));
    expect(gone(stdout)).toEqual(keys);
    expect(runs().length - before).toBeLessThan(20);
    expect(existsSync(record("many"))).toBe(false);
  });

  test("a default is a credential by its name or its place, and the rest of a Secret is only mentioned", async () => {
    const { stderr } = await importChart(
      "shared",
      1,
      `{ passcode: sesame, pin: 1234, encoded: c2VzYW1lMg==, db: { word: abc, host: localhost }, user: admin, fallback: "", mine: a,
users: [{ name: jane, code: xyz }], tls: { secret: certs }, unusedPassword: sesame, token: tokens }`,
      settings(
        {
          a: "{{ .Values.passcode }}",
          b: "{{ .Values.pin }}",
          url: "postgres://app:{{ .Values.db.word }}@{{ .Values.db.host }}/app",
          username: "{{ .Values.user }}",
          c: '{{ .Values.fallback | default "changeme" }}',
          d: "{{ (first .Values.users).code }}",
          e: "{{ .Values.mine }}",
          f: "{{ .Values.tls.secret }}",
        },
        "Secret",
      ) +
        object("Secret", "data: { a: {{ .Values.encoded }} }", "{{ .Release.Name }}-{{ .Values.token }}") +
        object("Pod", "spec: { volumes: [{ name: a, secret: { secretName: {{ .Values.tls.secret }} } }] }"),
      { "given.yaml": "mine: b" },
    );
    expect(stderr).toMatchInlineSnapshot(`
      "warning: shared-1.0.0: it has default credentials, which are the same in every release:
        Secret/release-name data.a, changed by passcode
        Secret/release-name data.url, changed by db.word
      warning: shared-1.0.0: its Secrets hold other defaults:
        Secret/release-name data.b, changed by pin
        Secret/release-name-tokens data.a, changed by encoded
        Secret/release-name data.d, changed by users[0].code
        Secret/release-name data.c, changed by fallback
      "
    `);
  });

  const podWith = (container: string, more = "") =>
    object("Pod", `spec: { containers: [{ name: web, ${container} }], ${more} }`);

  test("default logins are found outside Secrets and in hashes", async () => {
    const { stderr } = await importChart(
      "logins",
      1,
      `{ accounts: [{ secretKey: letmein }], word: sesame, ui: { password: hidden }, shortToken: abcd, rawPassword: c2VzYW1l,
dbPassword: twice, url: "db://app:twice@db", adminPassword: $2a$10$abc, passwordPolicy: strict, line: "", token: "" }`,
      settings({
        script: "add {{ (first .Values.accounts).secretKey }} {{ .Values.shortToken }} {{ .Values.passwordPolicy }}",
        sum: "{{ sha1sum .Values.ui.password }}",
        url: "{{ .Values.url }}",
        logins: "{{ .Values.dbPassword }} {{ .Values.adminPassword }}",
      }) +
        object(
          "Secret",
          `data: { a: {{ .Values.rawPassword }} }\nstringData: { b: '{{ .Values.line | default (print "u:$2a$10$" (randAlpha 9)) }}', c: '{{ .Values.token | default uuidv4 }}' }`,
        ) +
        podWith('args: ["--password={{ .Values.word }}"], env: [{ name: ROOT_PASSWORD, value: toor }]'),
      { "values.schema.json": JSON.stringify({ properties: { shortToken: { maxLength: 4 } } }) },
    );
    expect(stderr).toMatchInlineSnapshot(`
      "warning: logins-1.0.0: it has default credentials, which are the same in every release:
        ConfigMap/release-name data.script, changed by accounts[0].secretKey
        Pod/release-name spec.containers[web].args[], changed by word
          same text: Secret/release-name data.a
        the value ui.password
        ConfigMap/release-name data.sum, changed by ui.password
          a line of a template has both ui.password and a hash function
        ConfigMap/release-name data.script, changed by shortToken
        Secret/release-name data.a, changed by rawPassword
        ConfigMap/release-name data.logins, changed by dbPassword
          same text: ConfigMap/release-name data.url, changed by url
        ConfigMap/release-name data.url, changed by url
        ConfigMap/release-name data.logins, changed by adminPassword
        Pod/release-name spec.containers[web].env[ROOT_PASSWORD].value, in a line that no value was seen to change
      warning: logins-1.0.0: its output differs between two runs:
        Secret/release-name data.b, changed by line
        Secret/release-name data.c, changed by token
      "
    `);
  });

  test("a file's literal passwords are found, but not its code", async () => {
    const file = (...lines: string[]) => ["[main]", ...lines].join("\n\n    ");
    const { stderr } = await importChart(
      "foreign",
      1,
      `{ stripe: { apiKey: word1 }, db: { host: db.corp.example, password: word2 }, cache: { url: "tcp://db:1", password: word3 },
admin: { password: word4, email: me@example.org } }`,
      object("Service", "", "db") +
        settings(
          { a: "{{ .Values.stripe.apiKey }}", b: "{{ .Values.db.password }}", c: "{{ .Values.admin.email }}" },
          "Secret",
        ) +
        settings({
          copy: file("password = {{ .Values.admin.password }}", "password = word4"),
          literal: file("password = word5"),
          code: file("def read(secret_key: str):"),
          clean: file("password = {{ .Values.cache.password }}", "; password = word3", "password = read(path)"),
        }),
    );
    expect(stderr).toMatchInlineSnapshot(`
      "warning: foreign-1.0.0: it has default credentials, which are the same in every release:
        Secret/release-name data.a, changed by stripe.apiKey
        Secret/release-name data.b, changed by db.password
        ConfigMap/release-name data.clean, changed by cache.password
        ConfigMap/release-name data.copy, changed by admin.password
        ConfigMap/release-name data.copy, in a line that no value was seen to change
        ConfigMap/release-name data.literal, in a line that no value was seen to change
      warning: foreign-1.0.0: it has fixed names, which are the same in every release:
        Service/db
      "
    `);
  });

  const withStore = (name: string, version: number, values: string, template: string) => ({
    "Chart.yaml": `apiVersion: v2\nname: ${name}\nversion: ${version}.0.0\ndependencies: [{ name: store, version: 1.0.0, alias: db, condition: db.enabled }]`,
    "charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0",
    "charts/store/values.yaml": values,
    "charts/store/templates/all.yaml": template,
  });

  test("a subchart that is imported alone keeps its parent's values and its alias", async () => {
    const template = settings({ all: "{{ .Chart.Name }} {{ toJson .Values.engine }} {{ .Values.global.zone }}" });
    const files = {
      ...withStore("parent", 1, "engine: { major: 17, mode: a, size: 1 }", template),
      "values.yaml": "{ db: { engine: { major: 15, mode: null } }, global: { zone: west } }",
    };
    for (const [path, text] of Object.entries(files)) folder.write(`parent/${path}`, text);
    expect((await slipway("import", "parent/charts/store")).stderr).toContain(
      "parent's values as defaults: the name db, engine, global.",
    );
    const Store = defineHelmChart(
      /data:application[^"]*/.exec(readFileSync(join(folder.path, "imports/store.ts"), "utf8"))?.[0] ?? "",
    );
    const chart = Testing.chart();
    new Store(chart, "store", {});
    expect(Testing.synth(chart)).toMatchObject([{ data: { all: 'db {"major":15,"size":1} west' } }]);
  });

  test("a subchart that is gone takes one line, and only those of its values that are set are listed", async () => {
    const claim = object(
      "PersistentVolumeClaim",
      "spec: { volumeName: {{ .Values.disk }}, storageClassName: {{ .Values.class }} }",
    );
    await importChart("drops", 1, "", "", withStore("drops", 1, "{ disk: a, class: b }", claim));
    const { stdout } = await importChart("drops", 2, "", "", { "given.yaml": "db: { class: c }" });
    expect(topic(stdout, "Subcharts that are gone")).toEqual(["db, which made PersistentVolumeClaim/release-name"]);
    expect(gone(stdout)).toEqual(["db.class, which you set"]);
  });

  test("a subchart is left out until it is switched on, and then its switches take few renders", async () => {
    const keys = Array.from({ length: 30 }, (_, index) => `switch${index}`);
    const read = settings(Object.fromEntries(keys.slice(1).map((key) => [key, `{{ .Values.${key} }}`])));
    const off = "db: { enabled: false }";
    await importChart("off", 1, off, "", withStore("off", 1, keys.map((key) => `${key}: true`).join("\n"), read));
    const next = withStore("off", 2, "", settings({ a: '{{ lookup "v1" "Pod" "" "" }}' }));
    const skipped = await importChart("off", 2, off, "", next);
    expect(skipped.stderr).toBe("");
    expect(topic(skipped.stdout, "Not judged")).toEqual(["db"]);
    const before = runs().length;
    const { stdout, stderr } = await importChart("off", 2, off, "", { ...next, "given.yaml": "db: { enabled: true }" });
    expect(stderr).toContain("it calls lookup");
    expect(gone(stdout).join(", ")).toBe(
      keys
        .slice(1)
        .map((key) => `db.${key}`)
        .join(", "),
    );
    expect(runs().length - before).toBeLessThan(15);
  });

  test("the class and the record of the earlier version come before the examination, which reports its progress", async () => {
    await importChart("early", 1, "", settings({ a: "b" }));
    folder.write("early/Chart.yaml", "apiVersion: v2\nname: early\nversion: 2.0.0\n");
    const events: unknown[] = [];
    await importWith(
      "early",
      {
        output: "imports",
        onModule: async ({ file, earlier }) => void events.push(file, earlier?.file),
        onProgress: (count) => events.push(count),
      },
      {
        cwd: folder.path,
        env: { PATH: process.env.PATH, HOME: folder.path },
        interrupted: new AbortController().signal,
        warn() {},
      },
    );
    expect(events.slice(0, 5)).toEqual([1, "early.ts", ".earlier/early.json", 2, 3]);
  });

  test("a comparison that could not be made is made later, also with a further version", async () => {
    const picky = settings({ a: '{{ required "set key" .Values.key }}' });
    await importChart("later", 1, "old: a", settings({ b: "{{ .Values.old }}" }));
    for (const version of [2, 2, 3]) {
      expect((await importChart("later", version, "key: ''", picky)).stdout).toContain(
        `From 1.0.0 to ${version}.0.0:\n  Not compared, because ${version}.0.0 does not render.\n  To compare again, repeat the import with --values`,
      );
    }
    const given = { "given.yaml": "key: a" };
    const text = readFileSync(record("later"), "utf8");
    folder.write("imports/.earlier/later.json", text.replace(/"format": ?1/, '"format":2'));
    expect(await slipway("import", "later")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("newer format"),
    });
    folder.write("imports/.earlier/later.json", text);
    const { stdout } = await importChart("later", 3, "key: ''", picky, given);
    expect(stdout).toContain(
      "From 1.0.0 to 3.0.0:\n  Values that are gone:\n    old; it changed ConfigMap/release-name data.b\n\n",
    );
    expect(existsSync(record("later"))).toBe(false);
    expect((await importChart("later", 3, "key: ''", picky, given)).stdout).not.toContain("From");
  });

  test("a value that was not judged is judged with other values, until the next version comes", async () => {
    const template = (key: string) => settings({ a: `{{ if .Values.enabled }}{{ .Values.${key} }}{{ end }}` });
    await importChart("idle", 1, "{ enabled: false, old: a }", template("old"));
    const next = (version: number, files = {}) =>
      importChart("idle", version, "{ enabled: false, new: a }", template("new"), files);
    expect(topic((await next(2)).stdout, "Not judged")).toEqual(["old"]);
    const text = readFileSync(record("idle"), "utf8");
    const { stdout } = await next(2, { "given.yaml": "enabled: true" });
    expect(gone(stdout)).toEqual(["old"]);
    folder.write("imports/.earlier/idle.json", text);
    expect((await next(3)).stdout).toContain("From 2.0.0 to 3.0.0, the trial renders show nothing");
  });

  test("a schema that refuses an old value does not keep it from being judged", async () => {
    await importChart("strict", 1, "old: a", settings({ a: "{{ .Values.old }}" }));
    const files = {
      "values.schema.json": JSON.stringify({ properties: { new: {} }, additionalProperties: false }),
      "given.yaml": "old: b",
    };
    const { stdout } = await importChart("strict", 2, "new: a", settings({ a: "{{ .Values.new }}" }), files);
    expect(gone(stdout)).toEqual(["old, which you set"]);
  });
});
