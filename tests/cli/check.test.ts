import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { main } from "@slipway/cli";
import { expect, onTestFinished, test } from "vitest";
import { streams } from "../support/dev-run.ts";

async function check(line: string, files: Readonly<Record<string, string | Buffer>>, stdin = "") {
  const folder = mkdtempSync(join(tmpdir(), "slipway-check-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const { host, stdout, stderr } = streams(folder);
  const code = await main(["check", ...line.split(" ")], { ...host, readInput: async () => stdin });
  return { code, out: stdout(), err: stderr() };
}

/** `file:line:column CODE` */
async function places(line: string, files: Readonly<Record<string, string | Buffer>>, stdin = "") {
  const { diagnostics } = JSON.parse((await check(`${line} -o json`, files, stdin)).out);
  return diagnostics.map(({ file, line, column, code }: Record<string, string>) => `${file}:${line}:${column} ${code}`);
}

const settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: cfg}\ndata: {level: info}\n";
const web = (pod: string, container = "") => `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      ${pod}
      containers:
        - name: web
          image: web
          ports: [{name: http, containerPort: 80}]
          ${container}
`;
const service = (port: string) =>
  `apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  selector: {app: web}\n  ports: [${port}]\n`;
const ingress = (port: string) =>
  `apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\nspec:\n  defaultBackend:\n    service: {name: web, port: ${port}}\n`;

test("valid input passes, and the summary names the version", async () => {
  const files = { "m/a.yaml": `${settings}---\n${web("", "envFrom: [{configMapRef: {name: cfg}}]")}` };
  expect(await check("m --strict", files)).toEqual({
    code: 0,
    out: "2 objects checked against Kubernetes 1.36 with the additions of 1.37: 0 errors, 0 warnings\n",
    err: "",
  });
});

test("a namespace on a cluster-scoped object is no mistake in a file that an App wrote", async () => {
  const text = "apiVersion: v1\nkind: Namespace\nmetadata: {name: a, namespace: a}\n";
  expect(await places("a.yaml", { "a.yaml": text })).toEqual([expect.stringContaining("UNUSED_NAMESPACE")]);
  expect(await places("a.k8s.yaml", { "a.k8s.yaml": text })).toEqual([]);
  const listed = { ".slipway-synth": "a.yaml\n", "a.yaml": text, "own.k8s.yaml": text };
  expect(await places("a.yaml", listed)).toEqual([]);
  expect(await places("own.k8s.yaml", listed)).toEqual([expect.stringContaining("UNUSED_NAMESPACE")]);
});

test("an unknown field is an error at its key, and a warning for a newer cluster", async () => {
  const files = { "web.yaml": web("fromTheFuture: true") };
  const message = "Deployment/web: spec.template.spec.fromTheFuture: Kubernetes 1.36 has no such field.";
  const refused = await check("web.yaml", files);
  expect(refused.code).toBe(1);
  expect(refused.out).toContain(`web.yaml:9:7: error: ${message}\n`);
  expect(refused.out).toContain("--allow UNKNOWN_FIELD");
  const allowed = await check("web.yaml --allow UNKNOWN_FIELD --strict", files);
  expect(allowed.code).toBe(0);
  expect(allowed.out).toContain(`web.yaml:9:7: warning: ${message}\n`);
  expect((await check("web.yaml --allow NOTHING", files)).code).toBe(2);
});

test.for([
  [web("", "envFrom: [{configMapRef: {name: cfgg}}]"), 'there is no ConfigMap "cfgg" here. Did you mean cfg?'],
  [web("volumes: [{name: v, configMap: {name: cgf}}]"), "Did you mean cfg?"],
  [
    web("", "env: [{name: A, valueFrom: {configMapKeyRef: {name: cfg, key: levle}}}]"),
    'no key "levle". Did you mean level?',
  ],
  [web("", "readinessProbe: {httpGet: {port: htp}}"), 'no port named "htp"'],
  [`${web("")}---\n${service("{port: 80, targetPort: web}")}`, 'no selected pod has a port named "web"'],
  [`${service("{port: 80}")}---\n${ingress("{number: 8080}")}`, "Service/web has no port 8080. Did you mean 80?"],
])("a near miss is a warning: %#", async ([text, message]) => {
  const files = { "a.yaml": `${settings}---\n${text}` };
  const { code, out } = await check("a.yaml", files);
  expect(out).toContain(message);
  expect([code, out.split("\n").at(-2)]).toEqual([0, expect.stringContaining("0 errors, 1 warning")]);
  expect((await check("a.yaml --strict", files)).code).toBe(1);
});

test.for([
  web("", "envFrom: [{configMapRef: {name: made-elsewhere}}]"),
  web("", "envFrom: [{secretRef: {name: cfgg}}]"),
  web("", "env: [{name: A, valueFrom: {configMapKeyRef: {name: cfg, key: other, optional: true}}}]"),
  service("{port: 80, targetPort: elsewhere}"),
  `${web("")}---\n${service("{port: 80, targetPort: http}")}---\n${ingress("{number: 80}")}`,
])("what may be right is not reported: %#", async (text) => {
  expect(await places("a.yaml", { "a.yaml": `${settings}---\n${text}` })).toEqual([]);
});

test("fields are found in Lists, JSON, UTF-16 and standard input, past a file that cannot be parsed", async () => {
  const item = (name: string, extra: string) =>
    `  - apiVersion: v1\n    kind: ConfigMap\n    metadata: {name: ${name}}\n    ${extra}\n`;
  const files = {
    "m/a.yaml": "a: [\n",
    "m/b.yaml": `${settings}---\napiVersion: v1\nkind: List\nitems:\n${item("a", "data: {}")}${item("b", "dta: {}")}`,
    "m/c.json": '[{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a"}},\n{"apiVersion":"v1","kind":"Secrt"}]',
    "m/d.yaml": Buffer.from(`\ufeff${web("hostUser: true")}`, "utf16le"),
  };
  expect(await places("m -", files, settings.replace("info", "debug"))).toEqual([
    "m/a.yaml:2:1 INVALID_YAML",
    "m/b.yaml:16:5 UNKNOWN_FIELD",
    "m/c.json:2:20 UNKNOWN_KIND",
    "m/d.yaml:9:7 UNKNOWN_FIELD",
    "stdin:3:12 DUPLICATE_OBJECT",
  ]);
});

test("a custom resource is validated by a definition from --schemas, and named without one", async () => {
  const crd = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: things.test.example}
spec:
  group: test.example
  scope: Namespaced
  names: {kind: Thing, plural: things}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}}}}
`;
  const files = {
    "crds/a.yaml": crd,
    "a.yaml": "apiVersion: test.example/v1\nkind: Thing\nmetadata: {name: a}\nsize: big\n",
  };
  expect(await places("a.yaml --schemas crds", files)).toEqual(["a.yaml:4:1 INVALID_FIELD"]);
  expect(await check("a.yaml", files)).toMatchObject({
    code: 0,
    out: expect.stringContaining("Thing (test.example/v1): a"),
  });
});

test("a Secret's invalid value is reported without being printed", async () => {
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\ndata: {pin: "hunter2!"}\n';
  const { out, err } = await check("a.yaml", { "a.yaml": secret });
  expect(out).toMatch(/error: Secret\/a: .*base64/);
  expect(out + err).not.toContain("hunter2");
});

test("control characters are printed as escapes", async () => {
  const { out } = await check("a.yaml", { "a.yaml": `${settings}"\\e[2J": 1\n` });
  expect(out).toContain("\\u001b[2J");
  expect(out).not.toContain("\u001b");
});

test("Helm hooks may share a name, or have it generated", async () => {
  const hook = (name: string, event: string): string =>
    `---\napiVersion: v1\nkind: ConfigMap\nmetadata: {${name}, annotations: {helm.sh/hook: ${event}}}\n`;
  const text = settings + hook("name: cfg", "pre-install") + hook("generateName: cfg-", "post-install");
  expect(await places("a.yaml", { "a.yaml": text })).toEqual([]);
});

test("a folder may also hold a package.json and a saved plan", async () => {
  const plan = JSON.stringify({ kind: "SlipwayPlan", format: 1 }, undefined, 2);
  const files = { "a.yaml": settings, "package.json": "{}", "package-lock.json": "{}", "plan.json": plan };
  expect(await check(".", files)).toMatchObject({ code: 0, out: expect.stringContaining("1 object checked") });
  expect(await places(".", { ...files, "other.json": '{"kind": "Pod"}' })).toHaveLength(1);
});

test("a message does not quote the password of a custom resource", async () => {
  const spec = { type: "object", properties: { password: { type: "string", pattern: "^[a-z]+$" } } };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    spec: { group: "example.com", names: { kind: "Db" }, versions: [{ name: "v1", served: true, schema }] },
  };
  const db = "apiVersion: example.com/v1\nkind: Db\nmetadata: {name: a}\nspec: {password: hunter2}\n";
  const { out } = await check("db.yaml --schemas crd.json", { "db.yaml": db, "crd.json": JSON.stringify(definition) });
  expect(out).toContain('spec.password: Invalid value: "***"');
});

test("a wrong --schemas path is an error even if no object needs a definition", async () => {
  const { code, err } = await check("a.yaml --schemas crsd", { "a.yaml": settings });
  expect([code, err]).toEqual([1, expect.stringContaining("crsd: cannot be read")]);
});
