import { execFile } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { connect } from "@slipway/deploy/node";
import { expect } from "vitest";

const repository = resolve(import.meta.dirname, "../..");

export interface Workplace extends AsyncDisposable {
  readonly folder: string;
  write(files: Readonly<Record<string, string>>): Promise<void>;
  /** Runs a line without a shell. `slipway` is the built command. */
  run(line: string, input?: string): Promise<{ readonly code: number; readonly stdout: string; readonly text: string }>;
  /** Like `run`, but the command has to succeed. */
  pass(line: string, input?: string): Promise<string>;
}

/** A project folder whose PATH has these programs. Its commands find no kubeconfig by themselves. */
export async function createWorkplace(programs: Readonly<Record<string, string>>): Promise<Workplace> {
  const folder = await mkdtemp(join(tmpdir(), "slipway-inputs-"));
  await mkdir(join(folder, "bin"));
  await symlink(join(repository, "node_modules"), join(folder, "node_modules"));
  for (const [name, path] of Object.entries(programs)) await symlink(path, join(folder, "bin", name));
  const env = {
    HOME: folder,
    PATH: [join(folder, "bin"), dirname(process.execPath), "/usr/bin", "/bin"].join(delimiter),
  };
  const run: Workplace["run"] = (line, input = "") => {
    const [name = "", ...args] = line.split(" ");
    const [program, ...first] =
      name === "slipway" ? [process.execPath, join(repository, "packages/cli/dist/bin.js")] : [name];
    return new Promise((done) => {
      const child = execFile(program ?? "", [...first, ...args], { cwd: folder, env }, (error, stdout, stderr) =>
        done({ code: error === null ? 0 : Number(error.code), stdout, text: stdout + stderr }),
      );
      child.stdin?.on("error", () => {}).end(input); // most commands end without reading it
    });
  };
  return {
    folder,
    run,
    async pass(line, input) {
      const { code, stdout, text } = await run(line, input);
      expect(code, `${line}\n${text}`).toBe(0);
      return stdout;
    },
    async write(files) {
      for (const [name, text] of Object.entries(files)) {
        await mkdir(dirname(join(folder, name)), { recursive: true });
        await writeFile(join(folder, name), text);
      }
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}

/** Each release gets a chart with its own API group, so that each is the first to define its kind. */
function chartFor(group: string): Record<string, string> {
  const files = {
    "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 0.1.0\n",
    "values.yaml": "greeting: hello\n",
    "crds/shelves.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shelves.${group}.example}
spec:
  group: ${group}.example
  scope: Namespaced
  names: {kind: Shelf, plural: shelves}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
`,
    "templates/shelves.yaml": `apiVersion: ${group}.example/v1
kind: Shelf
metadata: {name: always}
spec: {size: 1}
{{- if .Capabilities.APIVersions.Has "${group}.example/v1/Shelf" }}
---
apiVersion: ${group}.example/v1
kind: Shelf
metadata: {name: if-served}
spec: {size: 2}
{{- end }}
`,
    "templates/password.yaml": `{{- $old := lookup "v1" "Secret" .Release.Namespace "db" }}
{{- if and .Release.IsUpgrade (not $old) }}{{ fail "the password is lost" }}{{ end }}
apiVersion: v1
kind: Secret
metadata: {name: db}
data:
  password: {{ if $old }}{{ $old.data.password }}{{ else }}{{ randAlphaNum 16 | b64enc }}{{ end }}
`,
    "templates/facts.yaml": `apiVersion: v1
kind: ConfigMap
metadata: {name: facts}
data:
  greeting: replaced by the next line
  greeting: {{ .Values.greeting }}
  release: {{ .Release.Name }}
  isUpgrade: "{{ .Release.IsUpgrade }}"
  version: {{ .Capabilities.KubeVersion.Version }}
  hasBudgets: "{{ .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}"
  hasOldBudgets: "{{ .Capabilities.APIVersions.Has "policy/v1beta1" }}"
  system: "{{ lookup "v1" "Namespace" "" "kube-system" | dig "metadata" "uid" "none" }}"
`,
  };
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [`${group}/${name}`, text]));
}

const program = `import { readFileSync } from "node:fs";
import { App, Chart, Helm } from "@slipway/core";
const app = new App();
const values = JSON.parse(readFileSync("values.json", "utf8"));
new Helm(new Chart(app, "shop"), "chart", { chart: "./program", releaseName: "shop", namespace: "program", values });
app.synth();
`;

/** Installs, upgrades and deletes one chart with Helm, as an input and from a program, and compares what each leaves. */
export async function expectSameAsHelm(helm: string, kubeconfig: string): Promise<void> {
  await using place = await createWorkplace({ helm });
  await using client = await connect({ kubeconfig });
  const ways = ["helm", "input", "program"];
  for (const name of ways) {
    await place.write(chartFor(name));
    await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  }
  const get = (kind: string, namespace: string, name: string) =>
    client.get({ group: "", version: "v1", kind, namespace, name });
  const passwords = () => Promise.all(ways.map(async (way) => (await get("Secret", way, "db"))?.data));
  const stateOf = async (namespace: string) => {
    await client.kinds({ refresh: true });
    const shelves = await client.list({ group: `${namespace}.example`, version: "v1", kind: "Shelf" }, { namespace });
    return {
      facts: (await get("ConfigMap", namespace, "facts"))?.data,
      hasPassword: (await get("Secret", namespace, "db")) !== undefined,
      shelves: shelves.items.map(({ metadata, spec }) => [metadata.name, spec]),
    };
  };
  const expectAll = async (expected: object): Promise<void> => {
    const [theirs, ...ours] = await Promise.all(ways.map(stateOf));
    expect(theirs).toMatchObject(expected);
    expect(ours).toEqual([theirs, theirs]);
  };
  const on = `--kubeconfig ${kubeconfig}`;
  const deploy = async (verb: string, greeting: string): Promise<void> => {
    await place.write({ "main.mjs": program, "values.json": JSON.stringify({ greeting }) });
    await place.pass(`helm ${verb} shop ./helm -n helm --values values.json ${on}`);
    await place.pass(`slipway apply input --set shop -n input --values values.json --yes ${on}`);
    await place.pass(`slipway apply main.mjs --set shop -n default --yes ${on}`);
  };

  await deploy("install", "hello");
  const shelves = [
    ["always", { size: 1 }],
    ["if-served", { size: 2 }],
  ];
  await expectAll({
    facts: { isUpgrade: "false", hasBudgets: "true", hasOldBudgets: "false" },
    hasPassword: true,
    shelves,
  });
  const first = await passwords();

  await deploy("upgrade", "welcome");
  await expectAll({ facts: { isUpgrade: "true", greeting: "welcome" }, shelves });
  expect(await passwords()).toEqual(first);
  await place.pass(`slipway diff input --set shop -n input --values values.json ${on}`);

  // Helm's release can be taken over, as it stored it or from its chart, although it repeats a key.
  const manifest = await place.pass(`helm get manifest shop -n helm ${on}`);
  expect(await place.pass(`slipway plan - --adopt --set shop -n helm ${on}`, manifest)).toContain("4 to adopt");
  const adoption = await place.pass(`slipway plan helm --adopt --set shop -n helm --values values.json ${on}`);
  expect(adoption).toContain("4 to adopt");
  expect(adoption).not.toContain("isUpgrade");

  await place.pass(`helm uninstall shop -n helm ${on}`);
  for (const namespace of ["input", "default"])
    await place.pass(`slipway delete --set shop -n ${namespace} --yes ${on}`);
  await expectAll({ facts: undefined, hasPassword: false, shelves: [] }); // the definitions stay, or the list would fail
}
