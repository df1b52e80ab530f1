import { expect, test } from "vitest";
import { renderKind } from "../../../packages/cli/src/testing.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../support/operator-cluster.ts";

test("a null in free-form values reaches the child, and a typed one is dropped", async () => {
  const free = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const schema = { type: "object", properties: { free, size: { type: "integer", nullable: true } } };
  const body =
    'store("a", { spec: { size: spec.size, own: null, options: { ...spec.free }, values: { probe: null } } });';
  const spec = { size: null, free: { user: null, list: [{ group: null }] } };
  await using cluster = await startWith([moduleOf(body, `spec: ${JSON.stringify(schema)},`)], spec);
  await cluster.reach(refs.thing, isReady);
  expect((await cluster.client.get(refs.store("a")))?.spec).toEqual({ options: spec.free, values: { probe: null } });
});

test("a tenant's null stays in a HelmRelease's values, and not in a typed field of the same name", async () => {
  const body =
    'add("helm.toolkit.fluxcd.io/v2", "HelmRelease")("a", { spec: { timeout: null, install: { timeout: null }, values: spec } });';
  const module = moduleOf(body, 'creates: ["helmreleases.helm.toolkit.fluxcd.io"],');
  const { children } = await renderKind(module, { metadata: { name: "a" }, spec: { timeout: null } });
  expect(children[0]?.spec).toEqual({ install: {}, values: { timeout: null } });
});

test("a generated name fits its kind, and a child that works keeps its own", async () => {
  const module = moduleOf(
    `const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "a", image: "a" }] } };
    const set = new ApiObject(chart, "db", { apiVersion: "apps/v1", kind: "StatefulSet", spec: { selector: { matchLabels: { a: "b" } }, template } });
    new ApiObject(chart, "my_port", { apiVersion: "v1", kind: "Service", spec: { ports: [{ port: 80 }] } });
    settings("usual", { data: { name: Object.getPrototypeOf(chart.constructor).prototype.generateObjectName.call(chart, set) } });`,
    'creates: ["statefulsets.apps", "services", "configmaps"],',
  );
  const render = async (name: string, observed: object[] = []) =>
    (await renderKind(module, { metadata: { name } }, { observed })).children;
  const [, service, set] = await render("3d.shop");
  expect(`${set?.metadata.name} ${service?.metadata.name}`).toMatch(
    /^3d-shop-thing-db-c8\w{6} n3d-shop-thing-my-port-c8\w{6}$/,
  );

  const long = "x".repeat(35);
  const [usual, , fitted] = await render(long);
  const { name } = usual?.data ?? {};
  expect([fitted?.metadata.name?.length, name.length]).toEqual([52, 53]);
  const withHash = async (hash: string) =>
    (await render(long, [{ ...fitted, metadata: { name }, status: { currentRevision: `${name}-${hash}` } }]))[2]
      ?.metadata.name;
  expect([await withHash("123456789"), await withHash("1234567890")]).toEqual([name, fitted?.metadata.name]);
});

test("a refused Role names the rights that the kind lacks", async () => {
  const body =
    'add("rbac.authorization.k8s.io/v1", "Role")("a", { rules: [{ apiGroups: [""], resources: ["endpoints"], verbs: ["get"] }] });';
  await using cluster = await startWith([moduleOf(body, 'creates: ["roles.rbac.authorization.k8s.io"],')]);
  expect(messageOf(await cluster.says("endpoints"))).toMatch(/"endpoints".*"get".*its rules/);
});

test("only unique writes its note on a child", async () => {
  const spec = { hosts: ["b", "a", "b"], annotations: { "slipway/unique": "forged" } };
  const { children } = await renderKind(`${import.meta.dirname}/../modules/routed.ts`, {
    metadata: { name: "a" },
    spec,
  });
  expect(children[0]?.metadata.annotations).toEqual({ "slipway/unique": '{"format":1,"values":["host=a","host=b"]}' });
});
