import {
  disruptionBudgets,
  endpointSlices,
  endpoints,
  pods,
  resourceQuotas,
  services,
} from "@slipway/controller/kinds";
import type { KubernetesObject } from "@slipway/objects";
import { listAt, numberAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../testing/testing.ts";

const metadata = { name: "shop", namespace: "default" };
const labels = { app: "shop" };

async function startShop(): Promise<TestCluster> {
  const cluster = await startTestCluster({ controllers: "simulated" });
  const resources = { requests: { cpu: "400m" } };
  const containers = [{ name: "web", image: "nginx", resources, ports: [{ name: "web", containerPort: 8080 }] }];
  await cluster.client.create({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  });
  return cluster;
}

test("a Service has the addresses of its ready pods, in slices and in Endpoints", async () => {
  await using cluster = await startShop();
  const ports = [{ name: "http", port: 80, targetPort: "web" }];
  await cluster.client.create({ apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports } });
  const older = await cluster.reach({ ...endpoints, namespace: "default", name: "shop" }, (each) => {
    return listAt(listAt(each, "subsets")[0], "addresses").length === 2;
  });
  expect(older.subsets).toMatchObject([{ ports: [{ name: "http", port: 8080, protocol: "TCP" }] }]);
  const slices = async (): Promise<readonly KubernetesObject[]> => {
    const { items } = await cluster.client.list(endpointSlices);
    return items.filter((slice) => slice.metadata.labels?.["kubernetes.io/service-name"] === "shop");
  };
  const conditions = { ready: true, serving: true, terminating: false };
  await expect
    .poll(slices)
    .toMatchObject([
      { endpoints: [{ conditions, nodeName: "simulated" }, { conditions }], ports: [{ name: "http", port: 8080 }] },
    ]);
  await cluster.client.delete({ ...services, namespace: "default", name: "shop" });
  await expect.poll(slices).toEqual([]);
});

test("a budget counts healthy pods, and allows no more evictions than it says", async () => {
  await using cluster = await startShop();
  const spec = { minAvailable: 1, selector: { matchLabels: labels } };
  await cluster.client.create({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec });
  const ref = { ...disruptionBudgets, namespace: "default", name: "shop" };
  const budget = await cluster.reach(ref, (each) => numberAt(each, "status", "disruptionsAllowed") === 1);
  expect(budget.status).toMatchObject({ currentHealthy: 2, desiredHealthy: 1, expectedPods: 2 });
  const [first, second] = (await cluster.client.list(pods)).items.map((pod) => pod.metadata.name ?? "");
  const evict = async (name = ""): Promise<number> => {
    const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace: "default" } };
    return (await cluster.request("POST", `/api/v1/namespaces/default/pods/${name}/eviction`, { body })).status;
  };
  expect([await evict(first), await evict(second)]).toEqual([201, 429]);
});

test("a quota says what is used", async () => {
  await using cluster = await startShop();
  const hard = { pods: "5", "requests.cpu": "1", "count/deployments.apps": "2", "services.nodeports": "1" };
  await cluster.client.create({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard } });
  const ref = { ...resourceQuotas, namespace: "default", name: "shop" };
  const quota = await cluster.reach(ref, (each) => textAt(each, "status", "used", "pods") === "2");
  expect(quota.status).toEqual({
    hard,
    used: { "count/deployments.apps": "1", pods: "2", "requests.cpu": "800m", "services.nodeports": "0" },
  });
});
