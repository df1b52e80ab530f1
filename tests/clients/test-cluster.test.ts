import { AppsV1Api, CoreV1Api, KubeConfig, type V1DeploymentStatus } from "@kubernetes/client-node";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";

function configOf({ kubeconfig }: TestCluster): KubeConfig {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  return config;
}

const settings = (name: string) => ({ namespace: "default", body: { metadata: { name } } });

test("any client reads the kubeconfig, and several clusters have nothing in common", async () => {
  await using first = await startTestCluster({ definitions: ["tests/recordings/kube/crds"] });
  await using second = await startTestCluster();
  const clients = [first, second].map((cluster) => configOf(cluster).makeApiClient(CoreV1Api));
  await clients[0]?.createNamespacedConfigMap(settings("a"));
  const lists = await Promise.all(clients.map((client) => client.listNamespacedConfigMap({ namespace: "default" })));
  expect(lists.map(({ items }) => items.length)).toEqual([1, 0]);
  expect((await first.request("GET", "/apis/record.example.dev/v1/widgets")).status).toBe(200);
});

test("a reset brings back what was there, also for who watches", async () => {
  await using cluster = await startTestCluster();
  const core = configOf(cluster).makeApiClient(CoreV1Api);
  await core.createNamespacedConfigMap(settings("kept"));
  await cluster.snapshot();
  const watch = cluster.stream("/api/v1/namespaces/default/configmaps?watch=1")[Symbol.asyncIterator]();
  await watch.next();
  await core.deleteNamespacedConfigMap({ namespace: "default", name: "kept" });
  await core.createNamespacedConfigMap(settings("new"));
  await cluster.reset();
  const { items } = await core.listNamespacedConfigMap({ namespace: "default" });
  expect(items.map(({ metadata }) => metadata?.name)).toEqual(["kept"]);
  const changes = [await watch.next(), await watch.next(), await watch.next(), await watch.next()];
  expect(changes.map(({ value }) => (value as { type: string }).type)).toEqual([
    "DELETED",
    "ADDED",
    "DELETED",
    "ADDED",
  ]);
  await watch.return?.(undefined);
});

test("requests fail as the test asks, once or until it is enough", async () => {
  await using cluster = await startTestCluster();
  const core = configOf(cluster).makeApiClient(CoreV1Api);
  const list = () => core.listNamespacedConfigMap({ namespace: "default" });
  cluster.disturb({ fault: "too many requests", times: 1 });
  await expect(list()).rejects.toMatchObject({ code: 429 });
  cluster.disturb({ fault: "unavailable", times: 1 });
  await expect(list()).rejects.toMatchObject({ code: 503 });
  const reset = cluster.disturb({ fault: "reset", method: "GET", url: "/configmaps" });
  await expect(list()).rejects.toThrow();
  await expect(list()).rejects.toThrow();
  reset[Symbol.dispose]();
  await expect(list()).resolves.toMatchObject({ items: [] });
});

test("a webhook that hangs runs into its deadline", async () => {
  await using cluster = await startTestCluster();
  const webhook = {
    name: "hangs.example.dev",
    clientConfig: cluster.hangingWebhook,
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    timeoutSeconds: 1,
  };
  const path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
  await cluster.request("POST", path, { body: { metadata: { name: "hangs" }, webhooks: [webhook] } });
  const core = configOf(cluster).makeApiClient(CoreV1Api);
  await expect(core.createNamespacedConfigMap(settings("a"))).rejects.toThrow("failed calling webhook");
});

test("Deployments become available when the test moves the clock, or lets it run", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated" });
  const apps = configOf(cluster).makeApiClient(AppsV1Api);
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } };
  const body = { metadata: { name: "web" }, spec: { selector: { matchLabels: labels }, template } };
  await apps.createNamespacedDeployment({ namespace: "default", body });
  const ref = { group: "apps", version: "v1", kind: "Deployment", namespace: "default", name: "web" };
  const isAvailable = ({ status }: KubernetesObject) => (status as V1DeploymentStatus)?.availableReplicas === 1;
  await cluster.reach(ref, isAvailable);
  const before = cluster.clock.now();
  using _time = cluster.clock.run();
  await expect.poll(() => cluster.clock.now().getTime() - before.getTime()).toBeGreaterThan(0);
});

test("misspelled options are refused", async () => {
  await expect(startTestCluster({ controllers: "simulate" as never })).rejects.toThrow("controllers must be one of");
  await expect(startTestCluster({ definitions: ["nope"] })).rejects.toMatchObject({ code: "READ_FAILED" });
  await using cluster = await startTestCluster();
  expect(() => cluster.disturb({ fault: "429" as never })).toThrow("fault must be one of");
});
