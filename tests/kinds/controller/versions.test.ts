import { buildKind, instanceCrd } from "@slipway/kinds/build";
import { previewKind, undoRollout } from "@slipway/kinds/controller";
import { createRenderer } from "@slipway/kinds/sandbox";
import { type JsonObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { afterAll, expect, test } from "vitest";
import { renderKind } from "../../../packages/cli/src/testing.ts";
import { readCatalog } from "../../../packages/dashboard/src/server/catalog.ts";
import { previewText } from "../../support/preview-text.ts";
import { folder, isReady, messageOf, refs, startWith } from "../support/operator-cluster.ts";

const renderer = createRenderer();
afterAll(() => renderer[Symbol.asyncDispose]());

/** A Thing that writes the spec which it gets into a ConfigMap. */
const thing = (fields: string, members = "", shown = "spec") =>
  folder.numberedKind(
    "versions",
    `spec: z.object({ ${fields} }), ${members}
    render(chart, { name, spec }) {
      new ApiObject(chart, "a", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { spec: JSON.stringify(${shown}) } });
    }`,
    'import * as z from "zod";',
  );
const [before, after] = [
  "count: z.int().default(1)",
  "scaling: z.object({ replicas: z.int().default(1) }).prefault({})",
];
const renamed = 'renamed: { count: "scaling.replicas" },';
const v2 = 'apiVersion: "acme.example/v2",';
const evolved = `${v2} formerVersions: ["v1"], ${renamed}`;
const held = 'rollout: { hold: ["default"] },';
const latest = { ...refs.thing, version: "v2" };

async function start(modules: string[], spec: JsonObject) {
  const cluster = await startWith(modules, spec);
  await cluster.reach(refs.thing, isReady);
  return {
    ...cluster,
    gets: (spec: JsonObject) =>
      cluster.reach(refs.settings("shop"), (each) => textAt(each, "data", "spec") === JSON.stringify(spec)),
    async plan(module: string) {
      const preview = await previewKind((await buildKind(module)).definition, cluster.client, renderer);
      return previewText("Thing", preview);
    },
  };
}

test("a new version and name change no child, and the plan says who uses the former ones", async () => {
  await using cluster = await start([thing(before, "", "spec.count")], { count: 3 });
  const next = thing(after, evolved, "spec.scaling.replicas");
  const plan = await cluster.plan(next);
  expect(plan).toContain("1 instance: 1 unchanged");
  expect(plan).toMatch(/v1, now v2: still used by default\/shop \(.+\)/);
  expect(plan).toContain("spec.count, now spec.scaling.replicas: still used by default/shop");
  expect(isReady(await cluster.publish(next))).toBe(true);
  expect(await cluster.client.get(refs.settings("shop"))).toMatchObject({
    data: { spec: "3" },
    metadata: { ownerReferences: [{ apiVersion: "acme.example/v2" }] },
  });
  expect((await cluster.client.get(latest))?.spec).toEqual({ count: 3, scaling: {} });

  const crd = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" };
  const readVersions = async () =>
    objectsAt(await cluster.client.get({ ...refs.definition, ...crd }), "spec", "versions");
  const findSchema = async () => objectAt((await readVersions())[0], "schema", "openAPIV3Schema");
  const { kinds } = await readCatalog(cluster.client, findSchema, AbortSignal.timeout(60_000));
  expect(kinds).toMatchObject([{ version: "v2", renamed: [{ from: "count" }] }]);
  expect(Object.keys(objectAt(kinds[0] as JsonObject, "schema", "properties"))).toEqual(["scaling"]);

  const withoutName = thing(after, `${v2} formerVersions: ["v1"],`, "spec.scaling.replicas");
  expect(await cluster.plan(withoutName)).toContain("spec.count is still used in place of spec.scaling.replicas");
  await cluster.edit(latest, { spec: { scaling: { replicas: 3 } } });
  const clean = thing(after, v2, "spec.scaling.replicas");
  expect(await cluster.plan(clean)).toContain("Warning: v1 will no longer be served");
  expect(isReady(await cluster.publish(clean))).toBe(true);
  const versions = await readVersions();
  expect(versions).toMatchObject([
    { name: "v2", served: true },
    { name: "v1", served: false, schema: versions[0]?.schema },
  ]);
});

test("a field that is added, and then renamed, reaches the render although the version stays", async () => {
  await using cluster = await start([thing("")], {});
  expect(isReady(await cluster.publish(thing(before)))).toBe(true);
  await cluster.gets({ count: 1 });
  await cluster.edit(refs.thing, { spec: { count: 3 } });
  await cluster.gets({ count: 3 });
  expect(isReady(await cluster.publish(thing(after, renamed)))).toBe(true);
  await cluster.gets({ scaling: { replicas: 3 } });
  await cluster.edit(refs.thing, { spec: { scaling: { replicas: 5 } } });
  await cluster.gets({ scaling: { replicas: 5 } });
  expect(cluster.logged).toEqual([]);
});

test("a held revision gets its own names and defaults, even after both are dropped", async () => {
  await using cluster = await start([thing(`${before}, port: z.int().default(80)`)], {});
  expect(messageOf(await cluster.publish(thing(after, evolved + held)))).toContain("0 of 1 instances run");
  await cluster.edit(latest, { spec: { count: 4 } });
  await cluster.gets({ count: 4, port: 80 });
  await cluster.edit(latest, { spec: { scaling: { replicas: 5 } } });
  await cluster.gets({ count: 5, port: 80 });
  expect(messageOf(await cluster.publish(thing(after, v2 + held)))).toContain("0 of 1 instances run");
  await cluster.edit(latest, { spec: { scaling: { replicas: 6 } } });
  await cluster.gets({ count: 6, port: 80 });
});

test("undo works across a rename, and so does publishing the earlier module again", async () => {
  const first = thing(before);
  await using cluster = await start([first], { count: 3 });
  await cluster.publish(thing(after, evolved));
  await cluster.edit(latest, { spec: { scaling: { replicas: 5 } } });
  await cluster.gets({ scaling: { replicas: 5 } });
  await cluster.reach(latest, isReady);
  await undoRollout(await cluster.reach(refs.definition, isReady), cluster.client);
  await cluster.gets({ count: 5 });
  expect(await cluster.plan(first)).toContain("default/shop: spec.scaling.replicas would be removed");
  await cluster.edit(latest, { spec: { count: 7, scaling: {} } });
  expect(isReady(await cluster.publish(first))).toBe(true);
  await cluster.gets({ count: 7 });
});

test("a parent keeps working while the kind that it nests changes its version", async () => {
  const inner = (members: string) => thing(members === "" ? before : after, `kind: "Inner", ${members}`);
  const outer = (version: string, spec: string) =>
    folder.kind(
      `outer-${version}.ts`,
      `spec: { type: "object", properties: { n: { type: "integer" } } }, creates: ["inners.acme.example"],
      render(chart, { name, spec, observed }) {
        observed(new ApiObject(chart, "a", { apiVersion: "acme.example/${version}", kind: "Inner", metadata: { name }, spec: ${spec} }));
      }`,
    );
  await using cluster = await start([inner(""), outer("v1", "{ count: spec.n }")], { n: 2 });
  const { uid } = (await cluster.client.get({ ...refs.thing, kind: "Inner" }))?.metadata ?? {};
  await cluster.publish(inner(evolved));
  await cluster.gets({ scaling: { replicas: 2 } });
  await cluster.edit(refs.thing, { spec: { n: 3 } });
  await cluster.gets({ scaling: { replicas: 3 } });
  await cluster.reach(refs.thing, isReady);
  expect(isReady(await cluster.publish(outer("v2", "{ scaling: { replicas: spec.n } }")))).toBe(true);
  await cluster.publish(inner(v2));
  await cluster.edit(refs.thing, { spec: { n: 4 } });
  await cluster.gets({ scaling: { replicas: 4 } });
  await cluster.reach(refs.thing, isReady);
  expect((await cluster.client.get({ ...latest, kind: "Inner" }))?.metadata.uid).toBe(uid);
});

test("renderKind takes former versions and names, and validates them", async () => {
  const module = thing(after, evolved);
  const render = (spec: object) => renderKind(module, { apiVersion: "acme.example/v1", metadata: { name: "a" }, spec });
  expect((await render({ count: 3 })).children[0]?.data.spec).toBe('{"scaling":{"replicas":3}}');
  await expect(render({ count: "3" })).rejects.toThrow("spec.count");
  expect((await buildKind(module)).definition.spec.format).toBe(2);
});

const scaled = (paths: string, more = "") =>
  folder.numberedKind(
    "scaled",
    `spec: z.object({ replicas: z.int().default(1), spare: z.int().optional() }), status: z.object({ replicas: z.int() }),
    scale: { statusReplicasPath: ".status.replicas", ${paths} }, ${more} render: (_, { spec }) => ({ replicas: spec.replicas })`,
    'import * as z from "zod";',
  );
const replicas = 'specReplicasPath: ".spec.replicas"';

test("short names, categories and scale reach the CRD, and tenants may scale", async () => {
  const { definition, objects } = await buildKind(scaled(replicas, 'shortNames: ["th"], categories: ["all"],'));
  expect(definition.spec.format).toBe(2);
  expect(instanceCrd(definition.spec).spec).toMatchObject({
    names: { shortNames: ["th"], categories: ["all"] },
    versions: [{ subresources: { scale: { specReplicasPath: ".spec.replicas" } } }],
  });
  expect(objects.find(({ metadata }) => metadata.name?.endsWith(":edit"))?.rules).toContainEqual({
    apiGroups: ["acme.example"],
    resources: ["things/scale"],
    verbs: ["get", "update", "patch"],
  });
});

test.each([
  ['specReplicasPath: ".spec.size"', "", "no integer at .spec.size"],
  ['specReplicasPath: ".spec.spare"', "", "without .spec.spare cannot be scaled"],
  [replicas, 'renamed: { count: "replicas" },', "renamed.count: scale uses spec.replicas"],
  [replicas, 'formerVersions: ["v1"],', "is the present version"],
  [replicas, 'shortNames: ["Th"],', "in lower case"],
])("the build refuses %s with %s", async (paths, more, problem) => {
  await expect(buildKind(scaled(paths, more))).rejects.toThrow(problem);
});
