import { startTestCluster } from "@slipway/apiserver/testing";
import { conditionOf } from "@slipway/objects";
import { expect, test } from "vitest";

test("a workload stops at 1,000 pods, and says so", async () => {
  await using cluster = await startTestCluster({ controllers: "workloads" });
  const labels = { app: "crowd" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web:1" }] } };
  const metadata = { name: "crowd", namespace: "default" };
  const spec = { replicas: 1_000_000, selector: { matchLabels: labels }, template };
  await cluster.client.create({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec });
  const ref = { group: "apps", version: "v1", kind: "Deployment", ...metadata };
  await expect
    .poll(async () => conditionOf(await cluster.client.get(ref), "ReplicaFailure")?.message, { timeout: 280_000 })
    .toBe("pods is forbidden: this simulated cluster stops at 1000 pods for one workload");
  expect((await cluster.client.list({ group: "", version: "v1", kind: "Pod" })).items).toHaveLength(1000);
});
