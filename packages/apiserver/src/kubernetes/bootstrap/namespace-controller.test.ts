import { configMaps, namespaces, pods } from "@slipway/controller/kinds";
import { conditionOf, type KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

test("a namespace that is deleted keeps the rest until its pods have ended", async () => {
  await using cluster = await startTestCluster({ namespaces: ["shop"] });
  const { client } = cluster;
  const spec = { containers: [{ name: "web", image: "nginx" }] };
  const metadata = { name: "x", namespace: "shop" };
  const held = { ...metadata, finalizers: ["example.dev/hold"] };
  await client.create({ apiVersion: "v1", kind: "Pod", metadata: held, spec } as KubernetesObject);
  await client.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
  const ref = { ...namespaces, namespace: "", name: "shop" };
  await client.delete(ref);
  const remaining = async () => conditionOf(await client.get(ref), "NamespaceContentRemaining")?.message;
  await expect.poll(remaining).toBe("Some resources are remaining: pods. has 1 resource instances");
  expect(await client.get({ ...configMaps, ...metadata })).toBeDefined();
  await client.patch({ ...pods, ...metadata }, [{ op: "remove", path: "/metadata/finalizers" }]);
  await expect.poll(() => client.get(ref), { timeout: 10_000 }).toBeUndefined();
});
