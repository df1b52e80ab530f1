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
    expect(topic(stdout, "Values that are gone")).toEqual(["text, count, loud, undeclared"]);
    expect(topic(stdout, "Undeclared values with which")).toEqual(["strict"]);
    expect(topic(stdout, "Not judged")).toEqual(["extra.host"]);
  });

  test("a new name is suggested only if it has the old effect", async () => {
    const pod = (name: string, image: string, args: string, labels: string, network: string) =>
      object(
        "Pod",
        `spec: { hostNetwork: {{ .Values.${network} }}, nodeSelector: {{ toJson .Values.${labels} }}, containers: [{ name: ${name}, image: "${image}", args: [${args}] }] }`,
        `{{ .Release.Name }}-${name}`,
      );
    const given = { "given.yaml": "nodes: { zone: a }" };
    const old = "{ image: { name: a, tag: b }, db: { port: 1, size: 2 }, nodes: {}, host: false }";
    const oldArgs = '"--port={{ .Values.db.port }}", "--size={{ .Values.db.size }}"';
    await importChart(
      "moved",
      1,
      old,
      pod("web", "{{ .Values.image.name }}:{{ .Values.image.tag }}", oldArgs, "nodes", "host"),
    );
    const { stdout } = await importChart(
      "moved",
      2,
      "{ app: { tag: a, release: b, listen: 1, placement: {}, shared: false }, cache: { port: 1, size: 2, host: false } }",
      pod(
        "server",
        "{{ .Values.app.tag }}:{{ .Values.app.release }}",
        '"--port={{ .Values.app.listen }}", "--cache-port={{ .Values.cache.port }}", "--cache-size={{ .Values.cache.size }}", "{{ .Values.cache.host }}"',
        "app.placement",
        "app.shared",
      ),
      given,
    );
    expect(topic(stdout, "Values that are gone")).toEqual([
      "nodes.zone, which you set; app.placement.zone has its effect now",
      "image.name; app.tag has its effect now",
      "image.tag; app.release has its effect now",
      "db.port; app.listen has its effect now",
      "host; app.shared has its effect now",
      "db.size",
    ]);
  });

  test("values that switch a part on and configure it are followed together", async () => {
    const claim = (at: string) =>
      `{{ if .Values.${at}.enabled }}\n${object("PersistentVolumeClaim", `spec: { resources: { requests: { storage: {{ .Values.${at}.size }} } } }`)}{{ end }}`;
    await importChart("disk", 1, "disk: { enabled: false, size: 1Gi }", claim("disk"));
    const given = { "given.yaml": "disk: { enabled: true, size: 5Gi }" };
    const { stdout } = await importChart(
      "disk",
      2,
      "main: { disk: { enabled: false, size: 1Gi } }",
      claim("main.disk"),
      given,
    );
    expect(topic(stdout, "Values that are gone")).toEqual([
      "disk.enabled, which you set; main.disk.enabled has its effect now",
      "disk.size, which you set; main.disk.size has its effect now",
    ]);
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
    expect(topic(stdout, "Values that are gone").join(", ").split(", ")).toEqual(keys);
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
    expect(stderr).toContain("default passwords: passcode, db.word. Every");
    expect(stderr).toContain("other defaults: pin, encoded, users[0].code, fallback. If");
  });

  test("random output and fixed names come with the values that cure them, and these do", async () => {
    const values =
      '{ auth: { word: "", other: "" }, rolls: true, enabled: true, account: robot, scoped: false, serviceName: "" }';
    const template = `{{ if .Values.enabled }}
${settings({ a: "{{ .Values.auth.word | default (randAlphaNum 9) }}", b: "{{ .Values.auth.other }}" }, "Secret")}
${settings({ roll: "{{ if .Values.rolls }}{{ uuidv4 }}{{ end }}", always: "{{ uuidv4 }}" })}
${object("ServiceAccount", "", "{{ .Values.account }}")}
${object("Service", "", "{{ .Values.serviceName | default `web` }}")}
${object("Endpoints", "", "{{ if .Values.scoped }}{{ .Release.Name }}-{{ end }}peers")}
${object("LimitRange", "", "limits")}{{ end }}`;
    const { stderr } = await importChart("cures", 1, values, template);
    expect(stderr).toContain(
      "In a kind, pass secret() for auth.word, and set rolls to false. No value was found that cures ConfigMap/release-name data.always.\n",
    );
    expect(stderr).toContain(
      "so put the instance's name into account, serviceName, and set scoped to true. Give each of those values another ending. No value was found that cures LimitRange/limits, so",
    );
    const given = { "given.yaml": "{ auth: { word: a }, rolls: false, scoped: true }" };
    const cured = await importChart("cures", 1, values, template, given);
    expect(cured.stderr).toContain("two runs: ConfigMap/release-name data.always. No value was found that cures this");
    expect(cured.stderr).not.toContain("peers");
  });

  test("a cure is told from its neighbours in a file, and a certificate is not left to secret()", async () => {
    const { stderr } = await importChart(
      "file",
      1,
      '{ host: "", word: "", global: { word: "" }, tls: { enabled: true, ownSecret: "", file: "", note: "" } }',
      `${settings({ conf: "host={{ .Values.host }} word={{ coalesce .Values.global.word .Values.word (randAlphaNum 9) }}" }, "Secret")}
{{ if and .Values.tls.enabled (not .Values.tls.ownSecret) }}
${object("Secret", 'data: { key: {{ genPrivateKey "ecdsa" | b64enc }} }', "{{ .Release.Name }}-tls")}
{{ else }}# {{ required "name the file" .Values.tls.file }}{{ end }}`,
    );
    expect(stderr).toContain("In a kind, pass secret() for word, and set tls.ownSecret, and set tls.file.\n");
  });

  const podWith = (container: string, more = "") =>
    object("Pod", `spec: { containers: [{ name: web, ${container} }], ${more} }`);

  test("default logins are found outside Secrets, and secret() is advised only where any text will do", async () => {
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
    expect(stderr).toContain("default passwords: accounts[0].secretKey, word, ui.password. Every");
    expect(stderr).toContain(
      "credentials: shortToken, rawPassword, dbPassword, url, adminPassword, Pod/release-name spec.containers[web].env[ROOT_PASSWORD].value.",
    );
    expect(stderr).toContain("generates: token (a UUID), line (a bcrypt hash");
    expect(stderr).not.toMatch(/In a kind, pass|passwordPolicy|letmein|toor/);
  });

  test("secret() is advised with the chart's length, and a pod's spec and a shared host are named", async () => {
    const { stderr } = await importChart(
      "long",
      1,
      `{ secretKey: "", token: "", password: ${"change me ".repeat(4)}now }`,
      settings(
        {
          a: "{{ .Values.secretKey | default (randAlpha 60) }}",
          b: "{{ .Values.token | default (randAlpha 20) }}",
          c: "{{ .Values.password }}",
        },
        "Secret",
      ) +
        podWith('args: ["-cookie {{ .Values.token }}"]') +
        object("Ingress", 'spec: { rules: [{ host: wiki.example }, { host: "{{ .Release.Name }}.example" }] }'),
    );
    expect(stderr).toContain("use secret(key, { length: 60 }) for secretKey. The chart writes token into a pod's spec");
    expect(stderr).toContain("use secret(key, { length: 43 }) for password.\n");
    expect(stderr).toContain("fixed hosts, which are the same in every release: wiki.example. The");
  });

  test("secret() is not advised for another system's credential, or for one that a file repeats", async () => {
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
    expect(stderr).toContain("default passwords: cache.password. Every");
    expect(stderr).toContain(
      "credentials: stripe.apiKey, db.password, admin.password, ConfigMap/release-name data.copy, ConfigMap/release-name data.literal. Random",
    );
    expect(stderr).not.toMatch(/admin\.email|word\d/);
  });

  test("a new name comes with the values that hold the old one, and is not advised if an address or image would break", async () => {
    const { stderr } = await importChart(
      "addresses",
      1,
      '{ index: search, indexUrl: "http://search:9000", queue: jobs, program: cache }',
      ["index", "queue", "program"].map((key) => object("Service", "", `{{ .Values.${key} }}`)).join("") +
        podWith(
          'image: {{ .Values.program }}, args: ["{{ .Values.indexUrl }}"], env: [{ name: QUEUE, value: jobs.default.svc }]',
        ),
    );
    expect(stderr).toContain(
      "name into index, and put the new name of Service/search into indexUrl. No value was found that cures Service/jobs, Service/cache,",
    );
    expect(stderr).toContain("env[QUEUE].value would point at nothing");
  });

  test("no cure takes away what a pod mounts", async () => {
    const { stderr } = await importChart(
      "mounts",
      1,
      "{ create: true, tls: true, withKey: true }",
      `{{ if and .Values.create .Values.tls }}\n${object("Secret", "stringData: { {{ if .Values.withKey }}key: {{ randAlpha 9 }}{{ end }} }")}{{ end }}\n${podWith("image: a", "volumes: [{{ if .Values.tls }}{ name: a, secret: { secretName: {{ .Release.Name }} } }{{ end }}]")}`,
    );
    expect(stderr).toContain("No value was found that cures this");
    expect(stderr).not.toContain("drop()");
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
    expect(topic(stdout, "Subcharts that are gone")).toEqual([
      "db; it has data, so import it from the earlier version's charts/ and render it too",
    ]);
    expect(topic(stdout, "Values that are gone")).toEqual(["db.class, which you set"]);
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
    expect(topic(stdout, "Values that are gone").join(", ")).toBe(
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
    expect(stdout).toContain("From 1.0.0 to 3.0.0:\n  Values that are gone:\n    old\n\n");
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
    expect(topic(stdout, "Values that are gone")).toEqual(["old; new has its effect now"]);
    folder.write("imports/.earlier/idle.json", text);
    expect((await next(3)).stdout).toContain("From 2.0.0 to 3.0.0, the trial renders show nothing");
  });

  test("a schema that refuses an old value does not keep its new name from being found", async () => {
    await importChart("strict", 1, "old: a", settings({ a: "{{ .Values.old }}" }));
    const files = {
      "values.schema.json": JSON.stringify({ properties: { new: {} }, additionalProperties: false }),
      "given.yaml": "old: b",
    };
    const { stdout } = await importChart("strict", 2, "new: a", settings({ a: "{{ .Values.new }}" }), files);
    expect(topic(stdout, "Values that are gone")).toEqual(["old, which you set; new has its effect now"]);
  });
});
