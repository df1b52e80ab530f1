/** A chart whose values switch on what public charts do, and a helm that records its runs. */
import { execFileSync } from "node:child_process";
import { chmodSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, vi } from "vitest";
import { streams } from "../support/dev-run.ts";
import { findProgram } from "../support/find-program.ts";
import { kindFolder } from "../support/kind-folder.ts";

export const helm = findProgram("helm");

const job = (name: string, event: string) => `apiVersion: batch/v1
kind: Job
metadata: { name: {{ .Release.Name }}-${name}, annotations: { helm.sh/hook: "${event}" } }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "shop:1" }] } } }
`;

const files = {
  "Chart.yaml":
    "apiVersion: v2\nname: web-shop\nversion: 1.0.0\ndependencies: [{ name: db, alias: store, version: 1.0.0 }]\n",
  "README.md": "A shop.",
  "values.yaml": `# What the first page says.
greeting: hello
auth: { password: "", adminPassword: web-shop, existingSecretPasswordKey: password }
labels: { tier: web }
`,
  "values.schema.json": JSON.stringify({
    properties: { size: { enum: ["small", "large"] }, probe: { $ref: "probe.json" } },
  }),
  "crds/carts.yaml":
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: { name: carts.shop.example }\n",
  "charts/db/Chart.yaml": "apiVersion: v2\nname: db\nversion: 1.0.0\n",
  "charts/db/values.yaml": "port: 5432\n",
  "templates/test.yaml": job("test", "test"),
  "templates/tests/connection.yaml": `apiVersion: v1
kind: Pod
metadata: { name: "connection-{{ randAlpha 5 | lower }}", annotations: { helm.sh/hook: test-success } }
spec: { containers: [{ name: main, image: busybox, command: [sh, -c, "exit {{ .Values.testExit | default 0 }}"] }] }
`,
  "templates/migrate.yaml": `{{ if .Values.migrates }}\n${job("migrate", "post-install,post-upgrade")}{{ end }}`,
  "templates/all.yaml": `{{ if .Values.refuses }}{{ fail (print "bad password " .Values.auth.password) }}{{ end }}
apiVersion: v1
kind: Secret
metadata: { name: {{ .Release.Name }} }
stringData:
  password: {{ .Values.auth.password | default (randAlphaNum 16) | quote }}
  admin-password: {{ .Values.auth.adminPassword }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}, labels: {{ toJson .Values.labels }} }
data:
  greeting: {{ tpl .Values.greeting . | quote }}
  engine: old-engine
  found: "{{ len (lookup "v1" "Namespace" "" "default") }}"
  apis: "{{ .Capabilities.APIVersions.Has "apps/v1/Deployment" }} {{ .Capabilities.APIVersions.Has "policy/v1beta1" }}"
  carts: "{{ .Capabilities.APIVersions.Has "shop.example/v1" }}"
  {{ if .Values.dated }}year: {{ now | date "2006" | quote }}{{ end }}
  {{ with .Values.padding }}padding: {{ repeat (int .) "x" }}{{ end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ .Release.Name }} }
rules: [{ apiGroups: [""], resources: [configmaps], resourceNames: [{{ .Release.Name }}], verbs: [get] }]
`,
};

export function useShopChart() {
  const folder = kindFolder();
  const log = folder.write("runs", "");
  const slipway = async (...args: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    const code = await main(args, { ...host, env: { PATH: process.env.PATH, HOME: folder.path } });
    return { code, stdout: stdout(), stderr: stderr() };
  };
  let real = "";
  /** @param filter follows helm's command line */
  const installHelm = (filter = "") => {
    const script = `#!/bin/sh\necho "$*" $(env) >> '${log}'\n'${real}' "$@" ${filter}\n`;
    chmodSync(folder.write("bin/helm", script), 0o755);
  };
  beforeAll(async () => {
    real = execFileSync("sh", ["-c", 'command -v "$0"', helm ?? ""], { encoding: "utf8" }).trim();
    installHelm();
    vi.stubEnv("PATH", join(dirname(log), "bin") + delimiter + process.env.PATH);
    for (const [name, text] of Object.entries(files)) folder.write(`chart/${name}`, text);
    await slipway("import", "chart");
  });
  afterAll(() => void vi.unstubAllEnvs());
  return {
    folder,
    slipway,
    installHelm,
    realHelm: () => real,
    /** The arguments and the environment of each run. */
    runs: () => readFileSync(log, "utf8").split("\n").slice(0, -1),
    /** A kind whose spec is the chart's values. `body` is on line 8. */
    kind: (name: string, body = 'new WebShop(chart, "shop", { values });') =>
      folder.kind(
        `${name}.ts`,
        `apiVersion: "test.example/v1", spec: { type: "object", additionalProperties: true }, status: { type: "object", properties: { host: { type: "string" } } },
creates: ["configmaps", "secrets", "jobs.batch", "roles.rbac.authorization.k8s.io"],
render(chart, { spec, secret, observed, config }) { const values = { auth: { password: secret("shop") }, ...spec };
${body} }`,
        'import { JsonPatch } from "slipway/core"; import { verify } from "slipway/kinds"; import { WebShop } from "./imports/web-shop.ts";',
      ),
  };
}
