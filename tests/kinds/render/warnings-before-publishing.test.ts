/** What publishing says about a kind before it has an instance. */
import { resolve } from "node:path";
import { readInput } from "@slipway/inputs";
import { expect, test, vi } from "vitest";
import { helm } from "../../charts/shop-chart.ts";
import { kindFolder } from "../../support/kind-folder.ts";

vi.setConfig({ testTimeout: 120_000 });

const folder = kindFolder();
let count = 0;

async function warningsOf(...paths: string[]): Promise<string[]> {
  const warn = vi.fn();
  await readInput(paths, { cwd: folder.path, env: {}, interrupted: new AbortController().signal, warn });
  return warn.mock.calls.flat();
}

const head = `import * as z from "zod"; import { action, annotate, hook, keepClaim, verify } from "slipway/kinds";
const rule = (rule) => ({ "x-kubernetes-validations": [{ rule }] });
const marked = { annotations: { "slipway/replace-on-change": "true" } };
const pod = (image, more) => ({ metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "main", image, ...more }] } });`;
const creates = `["configmaps", "services", "pods", "persistentvolumeclaims", "jobs.batch", "statefulsets.apps", "inners.acme.example"]`;

const kind = (spec: string, body: string) =>
  folder.kind(
    `kind-${count++}.ts`,
    `spec: ${spec}, creates: ${creates}, reads: ["configmaps"],
    render(chart, { spec, name, observed, lookup, secret }) {
      const add = (type, rest, metadata) => new ApiObject(chart, type.split(" ")[1], { apiVersion: type.split(" ")[0], kind: type.split(" ")[1], metadata: { name, ...metadata }, ...rest });
      const job = (template, metadata, more) => add("batch/v1 Job", { spec: { template: { ...template, spec: { restartPolicy: "Never", ...template.spec } }, ...more } }, metadata);
      ${body} }`,
    head,
  );
const text = "z.object({ a: z.string(), other: z.int().default(1) })";
const claim = (more: string) =>
  `{ accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ${more} }`;
const set = (more: string) => `{ spec: { selector: { matchLabels: { app: "a" } }, template: pod("db"), ${more} } }`;

test.for([
  [
    text,
    "job(pod(spec.a))",
    /^Thing: an edit of spec\.a would stall the instance, because Job\/sample refuses that change of spec\.template\. Annotate/,
  ],
  [
    "z.object({ env: z.array(z.object({ name: z.string() })).optional() })",
    'job(pod("a", spec))',
    /spec\.env, spec\.env\[\]\.name would/,
  ],
  [
    "z.object({ n: z.int().min(2).max(4) })",
    'job(pod("a"), {}, { completions: spec.n })',
    /spec\.n .*spec\.completions/,
  ],
  ['z.object({ a: z.string().meta(rule("self >= oldSelf")) })', "job(pod(spec.a))", /spec\.a would/],
  ["z.object({ on: z.boolean(), a: z.string() })", "if (!spec.on) job(pod(spec.a))", /of spec\.a would/],
  [
    'z.object({ a: z.string().optional(), b: z.string().optional() }).meta(rule("has(self.a) != has(self.b)"))',
    'job(pod(spec.a ?? "a"))',
    /of spec\.a would/,
  ],
  [
    "z.object({ headless: z.boolean() })",
    'add("v1 Service", { spec: spec.headless ? { clusterIP: "None" } : { ports: [{ port: 80 }] } })',
    /spec\.headless .*spec\.clusterIP/,
  ],
  [
    text,
    'add("v1 ConfigMap", { immutable: true, data: { a: spec.a } })',
    /ConfigMap\/sample refuses that change of data\. Forbid/,
  ],
  [
    text,
    `add("apps/v1 StatefulSet", ${set(`volumeClaimTemplates: [{ metadata: { name: "data" }, spec: ${claim("storageClassName: spec.a")} }]`)})`,
    /volumeClaimTemplates\[data\]\.spec\.storageClassName/,
  ],
  [
    text,
    `add("apps/v1 StatefulSet", ${set('serviceName: spec.a, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" }')}, marked)`,
    /spec\.serviceName\. Forbid/,
  ],
  [text, 'add("v1 Pod", { spec: pod("a", { args: [spec.a] }).spec })', /Pod\/sample/],
  [
    "z.object({ a: z.string().optional(), from: z.string().optional() })",
    'if (spec.from) throw new Error("no such source"); job(pod(spec.a ?? "a"))',
    /of spec\.a would/,
  ],
  [text, "spec.missing.length", /^Thing fails in the same way for every spec .*: kind-\d+\.ts:\d+.*length/],
  ["z.object({})", 'add("v1 Secret", {})', /every spec .*secrets/],
] as const)("%s with %s gets a warning", async ([spec, body, warning]) => {
  expect(await warningsOf(kind(spec, body))).toEqual([expect.stringMatching(warning)]);
});

test.for([
  [text, "job(pod(spec.a), marked)"],
  [text, 'job(pod(spec.a), { annotations: { "helm.sh/hook": "pre-upgrade" } })'],
  [text, 'action(job(pod(spec.a)), "backup")'],
  [text, "job(pod(spec.a), { name: name + spec.a })"],
  [text, 'job(pod("a"), {}, { backoffLimit: spec.other })'],
  [text, 'add("v1 Pod", { spec: pod(spec.a).spec })'],
  [text, `add("v1 PersistentVolumeClaim", { spec: ${claim("storageClassName: spec.a")} })`],
  [
    text,
    "const made = job(pod(spec.a)); if (observed(made) && observed(made).spec.template.spec.containers[0].image !== spec.a) throw new Error('no')",
  ],
  ['z.object({ a: z.string().meta(rule("self == oldSelf")).optional() })', 'job(pod(spec.a ?? "a"))'],
  ['z.object({ o: z.object({ a: z.string() }).meta(rule("self == oldSelf")) })', "job(pod(spec.o.a))"],
  ['z.object({ a: z.string() }).meta(rule("self.a == oldSelf.a"))', "job(pod(spec.a))"],
  [text, 'if (!spec.a.includes(":")) throw new Error("the image needs a tag")'],
  [text, 'job(pod(observed(add("v1 ConfigMap", {}))?.data.image ?? ""))'],
  [text, 'lookup("configmaps", "settings").data.length'],
  ["z.object({ a: z.string().regex(/^x{3}-y$/) })", "spec.a.match(/-(y)/)[1].length"],
])("%s with %s gets none", async ([spec = "", body = ""]) => {
  expect(await warningsOf(kind(spec, body))).toEqual([]);
});

const database = `add("apps/v1 StatefulSet", ${set(`volumeClaimTemplates: [{ metadata: { name: "data" }, spec: ${claim("")} }]`)}, { name: name + "-store" });`;
const giveUp = (path: string) => `annotate("StatefulSet", { "slipway/give-up": '${path}' });`;

test("every defect of a kind is named in one run, also in what is no plain child", async () => {
  const spec = 'z.object({ a: z.string(), n: z.int().default(1), on: z.boolean(), size: z.string().default("1GB") })';
  const body = `lookup("configmaps", "settings");
    verify(job(pod(spec.a, { comand: [], env: [{ name: "N", value: spec.n }] })));
    if (!spec.on) hook(add("v1 ServiceAccount", {}), "pre-install");
    add("v1 ConfigMap", { data: { a: secret("a") } }, marked);
    add("v1 Service", { spec: { ports: [{ port: 99999 }] } });
    add("v1 PersistentVolumeClaim", { spec: ${claim("").replace('"1Gi"', "spec.size")} });`;
  const expected = [
    /^Thing, for every spec that was tried: kind-\d+\.ts:\d+: Job\/sample: .*comand: .*command\?/,
    /every spec .*env\[0\]\.value: must be a string/,
    /some specs: .*Add "serviceaccounts" to creates/,
    /every spec .*secret\(\) saves/,
    /ConfigMap\/sample: .*replace-on-change only works/,
    /ports\[0\]\.port: .*99999/,
    /storage.*1GB/,
  ];
  expect(await warningsOf(kind(spec, body))).toEqual(
    expect.arrayContaining(expected.map((each) => expect.stringMatching(each))),
  );
});

test("selectors and paths that can never match are named", async () => {
  const lines = [
    ['keepClaim("StatefulSet", "dtaa", { template: "old" });', /"dtaa", …\) has no effect.*names: data\./],
    ['keepClaim("Job", "data", { template: "old" });', /a Job has no claim templates/],
    ['keepClaim("PersistentVolumeClaim", "data", { claim: "old" });', /has no volumes/],
    ['annotate("Services", {});', /^Thing: annotate\("Services", …\) has no effect.*Did you mean Service\?/],
    ['annotate("Ingress", {});', /nothing in creates has the kind Ingress/],
    ['annotate("StatefulSet/*-stroe", {});', /names: \{name\}-store\./],
    ['annotate("StatefulSet/*-postgres", {});', /is named \*-postgres/],
    ['annotate("Job/{instance}-seed", {});', /knows only \{name\}/],
  ] as const;
  const containers = ".spec.template.spec.containers";
  const paths = [
    [".spec.replica", /Did you mean replicas\?/],
    [`${containers}.image`, /containers\[name=…\]/],
    [`${containers}[name="mian"].image`, /names: main\./],
    [`${containers}[name="main"].ports[containerPort=80]`, /ports\[containerPort=…,protocol=…\]/],
    [".spec.selector.matchLabels", /Give up \.spec\.selector\./],
  ] as const;
  const body = database + lines.map(([line]) => line).join("") + giveUp(paths.map(([path]) => path).join());
  expect(await warningsOf(kind(text, body))).toEqual(
    [...lines, ...paths].map(([, warning]) => expect.stringMatching(warning)),
  );
});

test("made-up values, and children that only other specs have, raise no alarm", async () => {
  const spec = `z.object({ type: z.string(), port: z.int(), size: z.string(), more: z.record(z.string(), z.any()),
    probe: z.object({ exec: z.object({ command: z.array(z.string()) }).optional(), tcpSocket: z.object({ port: z.int() }).optional() }) })`;
  const body = `${database}
    add("v1 Service", { spec: { type: spec.type, ports: [{ port: 80, nodePort: spec.port }] } });
    add("v1 PersistentVolumeClaim", { spec: ${claim("").replace('"1Gi"', 'spec.size + "Gi"')} });
    job(pod("a", { livenessProbe: spec.probe, securityContext: spec.more }), marked);
    if (spec.port > 1000) new ApiObject(chart, "second", { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: name + "-stores" } });
    annotate("StatefulSet/*-stores", {}); annotate("StatefulSet/shop-store", {}); annotate("Pod", {}); annotate("Inner", {});
    keepClaim("StatefulSet/*-store", "data", { template: "old", statefulSet: "*" });
    ${giveUp('.spec.replicas, .metadata.labels.a.example/b, .spec.template.spec.containers[name="main"].resources')}`;
  expect(await warningsOf(kind(spec, body))).toEqual([]);
});

test("a custom child is validated by the present text of its definition", async () => {
  const module = kind(
    "z.object({})",
    'add("acme.example/v1 Inner", { spec: { size: 1 } }, { annotations: { "slipway/give-up": ".spec.size" } })',
  );
  const define = (field: string) =>
    folder.write(
      "crd.yaml",
      `{ apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: { name: inners.acme.example },
      spec: { group: acme.example, names: { kind: Inner }, scope: Namespaced, versions: [{ name: v1, served: true, schema: { openAPIV3Schema:
      { type: object, properties: { spec: { type: object, properties: { ${field}: { type: integer } } } } } } }] } }`,
    );
  define("size");
  expect(await warningsOf(module)).toEqual([]);
  define("sizes");
  expect(await warningsOf(module)).toEqual([
    expect.stringMatching(/no such field/),
    expect.stringMatching(/give-up .*sizes\?/),
  ]);
});

test("a field that a nested kind makes immutable counts too", async () => {
  const inner = folder.kind(
    "inner.ts",
    'kind: "Inner", spec: z.object({ size: z.string().meta(rule("self == oldSelf")) })',
    head,
  );
  const outer = kind(text, 'add("acme.example/v1 Inner", { spec: { size: spec.a } })');
  expect(await warningsOf(inner, outer)).toEqual([
    expect.stringMatching(/spec\.a .*Inner\/sample .*spec\.size\. Forbid/),
  ]);
});

test.skipIf(helm === undefined)("the starter gets no warning (needs helm)", async () => {
  expect(await warningsOf(resolve(import.meta.dirname, "../../../packages/cli/examples/platform/kinds"))).toEqual([]);
});
