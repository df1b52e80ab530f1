import { readFileSync } from "node:fs";
import { buildKind } from "@slipway/kinds/build";
import { type KubernetesObject, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { renderKind, startTestCluster } from "../../../packages/cli/src/testing.ts";
import { textModuleTypes } from "../../../packages/kinds/src/node/build/text-files.ts";
import { folder, isReady, messageOf, refs, startWith } from "../support/operator-cluster.ts";

let count = 0;
const head = `import { kubernetesType } from "slipway/kinds"; import * as z from "zod";
const add = (chart, name, data, namespace) => new ApiObject(chart, name + namespace, { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data });`;
const kindWith = (members: string, more = "") => folder.kind(`see-${count++}.ts`, members, `${head} ${more}`);
const shop = { metadata: { name: "shop" }, spec: {} };
const object = (kind: string, metadata: object, more = {}) =>
  ({ apiVersion: "v1", kind, metadata, ...more }) as KubernetesObject;
const setLabels = (value: Record<string, string>) => [{ op: "add" as const, path: "/metadata/labels", value }];

test.each([
  [1, "render(chart, { name }) { const labels = { name }; [{ labels }].map((each) => each.labels); }"],
  [1, "render(chart, context) { const { name } = context; return void context.spec.labels; }"],
  [2, "render(chart, { labels: own }) {}"],
  [2, "render: (chart, context) => { const { annotations } = context as any; }"],
  [2, "render(chart, { name, ...rest }) { rest.list('configmaps'); }"],
  [2, "render(chart, context) { (({ labels }) => labels)(context); }"],
  [4, "render(chart, { uid }) {}"],
  [4, "render(chart, context) { String(context, context.uid); }"],
  [1, "render(chart, context) { String(context); (({ uid }) => uid)({ uid: 1000 }); }"],
  [2, 'reads: [{ resource: "configmaps", namespace: "platform" }]'],
])("format %i: %s", async (format, members) => {
  expect((await buildKind(kindWith(members))).definition.spec.format).toBe(format);
});

test("render gets the instance's uid, and zeros without a cluster", async () => {
  const module = kindWith('render(chart, { uid }) { add(chart, "seen", { uid }); }');
  expect((await renderKind(module, shop)).children[0]?.data.uid).toBe("00000000-0000-0000-0000-000000000000");
  expect((await renderKind(module, { metadata: { name: "shop", uid: "given" } })).children[0]?.data.uid).toBe("given");
  await using cluster = await startWith([module]);
  const { uid } = (await cluster.reach(refs.thing, isReady)).metadata;
  expect((await cluster.client.get(refs.settings("seen")))?.data).toEqual({ uid });
});

test("render gets labels and annotations without the bookkeeping, and runs again when they change", async () => {
  const module = kindWith(
    'creates: ["configmaps", "secrets"], render(chart, { labels, annotations, secret }) { secret("a"); add(chart, "seen", { all: JSON.stringify([labels, annotations]) }); }',
  );
  const annotations = { note: "hi", "slipway/record": "{}", "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const { children } = await renderKind(module, { metadata: { name: "shop", labels: { a: "1" }, annotations } });
  expect(children[0]?.data.all).toBe('[{"a":"1"},{"note":"hi"}]');

  await using cluster = await startWith([module]);
  await cluster.reach(refs.thing, isReady);
  await cluster.client.patch(refs.thing, setLabels({ centre: "4711" }));
  const seen = await cluster.reach(refs.settings("seen"), (each) => JSON.stringify(each.data).includes("4711"));
  expect(seen.data).toEqual({ all: '[{"centre":"4711"},{}]' });
});

test("a child goes at once when list drops it, unless a pod uses it; one that lookup drops stays", async () => {
  const module = kindWith(`scope: "Cluster", reads: ["namespaces", "configmaps"],
    render(chart, { list, lookup }) {
      for (const { metadata } of list("namespaces", { selector: "copy" })) add(chart, "copy", {}, metadata.name);
      if (lookup("configmaps", "switch", "default")) add(chart, "switched", {}, "default");
    }`);
  await using cluster = await startTestCluster({ definitions: [module] });
  const { client } = cluster;
  const thing = { ...refs.thing, namespace: "" };
  const namespace = (name: string) => ({ group: "", version: "v1", kind: "Namespace", namespace: "", name });
  const copy = (place: string) => ({ ...refs.settings("copy"), namespace: place });
  const states = (each: KubernetesObject) =>
    objectsAt(each, "status", "children").map(({ namespace, prune = "" }) => `${namespace} ${prune}`.trim());
  const reach = (...expected: string[]) =>
    cluster.reach(
      thing,
      (each) => states(each).length === expected.length && expected.every((one) => states(each).includes(one)),
    );
  for (const name of ["a", "b"]) await client.create(object("Namespace", { name, labels: { copy: "yes" } }));
  await client.create(object("ConfigMap", { name: "switch", namespace: "default" }));
  const spec = { containers: [{ name: "web", image: "nginx", envFrom: [{ configMapRef: { name: "copy" } }] }] };
  await cluster.reach({ ...copy("b"), kind: "ServiceAccount", name: "default" }, () => true);
  await client.create(object("Pod", { name: "web", namespace: "b" }, { spec }));
  await client.create({ apiVersion: "acme.example/v1", kind: "Thing", ...shop });
  await reach("a", "b", "default");

  await client.delete(refs.settings("switch"));
  await client.patch(namespace("a"), setLabels({}));
  await client.patch(namespace("b"), setLabels({}));
  await reach("b Now", "default AfterNextChange");
  expect(await client.get(copy("a"))).toBeUndefined();
  expect(await client.get(copy("b"))).toBeDefined();
  await client.patch(namespace("a"), setLabels({ copy: "again" }));
  await reach("a", "b Now", "default AfterNextChange");
});

test("a child that holds data stays when list drops it, and listed Secrets stay out of the status", async () => {
  const module =
    kindWith(`reads: ["secrets"], holdsData: ["configmaps"], status: z.object({ leak: z.string().optional() }),
    render(chart, { list }) {
      const all = list("secrets", { selector: { matchLabels: { a: "1" } } });
      for (const { metadata } of all) add(chart, metadata.name, {});
      return { leak: all.find(({ metadata }) => metadata.name === "leak")?.data.key };
    }`);
  await using cluster = await startWith([module]);
  const secret = (name: string, namespace = "default") =>
    object("Secret", { name, namespace, labels: { a: "1" } }, { data: { key: btoa("a-long-password") } });
  await cluster.client.create(secret("elsewhere", "kube-system"));
  await cluster.client.create(secret("one"));
  await cluster.reach(refs.thing, (each) => objectsAt(each, "status", "children").length === 1);
  await cluster.client.delete({ ...refs.settings("one"), kind: "Secret" });
  await cluster.says("it holds data");
  expect(await cluster.client.get(refs.settings("one"))).toBeDefined();
  await cluster.client.create(secret("leak"));
  await cluster.says("a secret value in the status");

  await expect(renderKind(module, shop, { observed: [secret("leak")] })).rejects.toThrow("a secret value");
  const observed = [secret("b"), secret("a"), secret("c", "other"), object("Secret", { name: "d" })];
  const { children } = await renderKind(module, shop, { observed });
  expect(children.map(({ metadata }) => metadata.name)).toEqual(["a", "b"]);
});

test("a namespaced kind reads in a fixed namespace, with a Role there, and in no other", async () => {
  const module = kindWith(`spec: z.object({ from: z.string().optional() }), creates: ["secrets"],
    reads: [{ resource: "configmaps", namespace: "platform" }], status: z.object({ domain: z.string().optional() }),
    render: (chart, { spec, lookup }) => ({ domain: lookup("configmaps", "shared", spec.from)?.data.domain })`);
  const roles = (await buildKind(module)).objects.filter((each) =>
    JSON.stringify(each.rules ?? []).includes("configmaps"),
  );
  expect(roles).toMatchObject([
    { kind: "Role", metadata: { namespace: "platform" }, rules: [{ verbs: ["get", "list", "watch"] }] },
  ]);
  const shared = object("ConfigMap", { name: "shared", namespace: "platform" }, { data: { domain: "acme.example" } });
  expect((await renderKind(module, shop, { observed: [shared] })).status).toEqual({ domain: "acme.example" });
  await expect(renderKind(module, { ...shop, spec: { from: "default" } })).rejects.toThrow("only in platform");

  await using cluster = await startWith([module]);
  await cluster.reach(refs.thing, isReady);
  await cluster.client.create(shared);
  await cluster.reach(refs.thing, (each) => JSON.stringify(each.status).includes('"domain":"acme.example"'));
  await cluster.edit(refs.thing, { spec: { from: "kube-system" } });
  expect(messageOf(await cluster.says("cannot read in kube-system"))).toContain("own namespace");
});

test.each([
  ['{ resource: "configmaps" }', "reads: namespace: Required value"],
  ['{ resource: "nodes", namespace: "a" }', "nodes are cluster-scoped"],
  ['{ resource: "configmaps", namespace: "*" }', "is not a namespace's name"],
])("the entry %s of reads is refused", async (entry, message) => {
  await expect(buildKind(kindWith(`reads: [${entry}]`))).rejects.toThrow(message);
});

test("text files are imported as they are, apart from line ends, and a change is seen", async () => {
  const text = 'a: "$b" `c` \\n é\r\n{{ d }}\n';
  const file = folder.write("files/values.yaml", text);
  folder.write("init.sql", "select 1;");
  const module = kindWith(
    'render(chart) { add(chart, "files", { yaml, sql }); }',
    'import yaml from "./files/values.yaml"; import sql from "./init.sql" with { type: "text" };',
  );
  const built = await buildKind(module);
  expect([built.definition.spec.format, built.files.includes(file)]).toEqual([2, true]);
  expect((await renderKind(module, shop)).children[0]?.data).toEqual({
    yaml: text.replace("\r", ""),
    sql: "select 1;",
  });
  folder.write("init.sql", "");
  expect((await renderKind(module, shop)).children[0]?.data.sql).toBe("");
});

test("the type checker knows the same text files as the bundler", () => {
  const declared = readFileSync(new URL("../../../packages/kinds/text-files.d.ts", import.meta.url), "utf8");
  expect([...declared.matchAll(/module "\*(.+)"/g)].map(([, extension]) => extension)).toEqual(
    Object.keys(textModuleTypes),
  );
});

test("Kubernetes' own types are validated in a spec", async () => {
  const module = kindWith(`spec: z.object({
      tolerations: z.array(kubernetesType("core.v1.Toleration")).default([]),
      resources: kubernetesType("core.v1.ResourceRequirements").describe("Of the pod."),
      pod: kubernetesType("core.v1.PodTemplateSpec").optional(),
    })`);
  expect((await buildKind(module)).definition.spec.format).toBe(2);
  const render = (spec: object) => renderKind(module, { ...shop, spec: { resources: {}, ...spec } });
  await render({
    tolerations: [{ operator: "Exists", effect: "" }],
    resources: { limits: { cpu: 1, memory: "1.5Gi" } },
  });
  for (const [spec, message] of [
    [{ resources: undefined }, "spec.resources: Required value"],
    [{ resources: { limits: { memory: "1GB" } } }, "spec.resources.limits.memory"],
    [{ tolerations: [{ effect: "Never" }] }, "spec.tolerations[0].effect: Unsupported value"],
    [{ tolerations: [{ keys: "a" }] }, "spec.tolerations[0].keys: unknown field"],
    [{ pod: { spec: { containers: [{}] } } }, "containers[0].name: Required value"],
  ] as const) {
    await expect(render(spec)).rejects.toThrow(message);
  }
  await expect(buildKind(kindWith('spec: z.object({ a: kubernetesType("Affinity") })'))).rejects.toThrow(
    'spec.a: Kubernetes has no type "Affinity". Did you mean "core.v1.Affinity"?',
  );
});
