import { parseQuantity, textAt, textMapAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

const quotas = { group: "", version: "v1", kind: "ResourceQuota" };
const ref = { ...quotas, namespace: "default", name: "small" };
const path = "/api/v1/namespaces/default/configmaps";

const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } });

async function limit(cluster: TestCluster, hard: Readonly<Record<string, string>>): Promise<void> {
  const { name, namespace } = ref;
  await cluster.client.create({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name, namespace },
    spec: { hard },
  });
  await cluster.reach(ref, (quota) => Object.keys(textMapAt(quota, "status", "used")).length > 0);
}

const usedOf = async (cluster: TestCluster, resource: string): Promise<number> =>
  Number(parseQuantity(textAt(await cluster.client.get(ref), "status", "used", resource)).unscaled);

test("many creates at once take no more than there is, while the controller counts", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  await limit(cluster, { "count/configmaps": "9" });
  const before = await usedOf(cluster, "count/configmaps");
  const answers = await Promise.all(
    Array.from({ length: 40 }, (_, index) => cluster.request("POST", path, { body: configMap(`c${index}`) })),
  );
  const statuses = answers.map(({ status }) => status);
  expect(statuses.filter((status) => status === 201)).toHaveLength(9 - before);
  expect(statuses.filter((status) => status === 403)).toHaveLength(40 - (9 - before));
  expect(await usedOf(cluster, "count/configmaps")).toBe(9);
});

test("what was let in and then not stored is given back, and so is what was deleted", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  await limit(cluster, { "count/configmaps": "9" });
  const before = await usedOf(cluster, "count/configmaps");
  await cluster.client.create(configMap("a"));
  expect((await cluster.request("POST", path, { body: configMap("a") })).status).toBe(409);
  expect(await usedOf(cluster, "count/configmaps")).toBe(before + 2);
  const until = (count: number) =>
    cluster.reach(ref, (quota) => textAt(quota, "status", "used", "count/configmaps") === String(count));
  await until(before + 1);
  await cluster.client.delete({ ...quotas, kind: "ConfigMap", namespace: "default", name: "a" });
  await until(before);
});

test("custom kinds count too, whenever their definition comes", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  await limit(cluster, { "count/widgets.example.com": "1" });
  await cluster.client.create({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Widget", plural: "widgets" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  });
  const widget = (name: string) => ({ apiVersion: "example.com/v1", kind: "Widget", metadata: { name } });
  const widgets = "/apis/example.com/v1/namespaces/default/widgets";
  expect((await cluster.request("POST", widgets, { body: widget("a") })).status).toBe(201);
  expect((await cluster.request("POST", widgets, { body: widget("b") })).json()).toMatchObject({
    message:
      'widgets.example.com "b" is forbidden: exceeded quota: small, requested: count/widgets.example.com=1, ' +
      "used: count/widgets.example.com=1, limited: count/widgets.example.com=1",
  });
  expect((await cluster.request("DELETE", `${widgets}/a`)).status).toBe(200);
  await cluster.reach(ref, (quota) => textAt(quota, "status", "used", "count/widgets.example.com") === "0");
  expect((await cluster.request("POST", widgets, { body: widget("b") })).status).toBe(201);
});
