import { AppsV1Api, CoreV1Api, KubeConfig, type V1DeploymentStatus } from "@kubernetes/client-node";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { expect, onTestFinished, test, vi } from "vitest";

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

const configMaps = { group: "", version: "v1", kind: "ConfigMap" };
const refA = { ...configMaps, namespace: "default", name: "a" };
const objectA = { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "default", name: "a" } };
const collection = "/api/v1/namespaces/default/configmaps";
const firstEvent = async (client: KubeClient) => {
  for await (const event of client.watch(configMaps, { namespace: "default" })) return event;
  return undefined;
};

test("every call of the in-process client meets the faults of the request that it stands for", async () => {
  await using cluster = await startTestCluster();
  const admin = cluster.client.as({ name: "admin", groups: ["system:masters"] });
  const calls: [string, string, (client: KubeClient) => Promise<unknown>][] = [
    ["POST", collection, (client) => client.create(objectA)],
    ["GET", `${collection}/a`, (client) => client.get(refA)],
    ["GET", collection, (client) => client.list(configMaps, { namespace: "default" })],
    ["GET", "/api/v1/configmaps", (client) => client.listMetadata(configMaps)],
    ["GET", `${collection}?watch=1`, firstEvent],
    ["GET", "/apis", (client) => client.kinds()],
    ["PUT", `${collection}/a`, (client) => client.update(objectA)],
    ["PATCH", `${collection}/a`, (client) => client.apply(objectA, { fieldManager: "test" })],
    ["PATCH", `${collection}/a`, (client) => client.patch(refA, [])],
    ["DELETE", `${collection}/a`, (client) => client.delete(refA)],
  ];
  cluster.disturb({ fault: "unavailable", url: "/secrets" });
  for (const [method, url, call] of calls) {
    cluster.disturb({ fault: "too many requests", method, url, times: 2 });
    for (const client of [cluster.client, admin])
      await expect(call(client), `${method} ${url}`).rejects.toMatchObject({ status: { code: 429 } });
    await call(cluster.client);
  }
});

test("the in-process client is refused, cut off and slowed down, while the test can still look", async () => {
  await using cluster = await startTestCluster();
  const down = cluster.disturb({ fault: "unavailable" });
  await expect(cluster.client.create(objectA)).rejects.toMatchObject({ status: { code: 503 } });
  expect((await cluster.request("GET", `${collection}/a`)).status).toBe(404);
  down.stop();
  cluster.disturb({ fault: "reset", times: 1 });
  await expect(cluster.client.create(objectA)).rejects.toThrow("the connection was reset");
  await cluster.client.create(objectA);

  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  cluster.disturb({ fault: "slow", delayMs: 500 });
  for (const call of [() => cluster.client.get(refA), () => firstEvent(cluster.client)]) {
    const answered = vi.fn();
    void call().then(answered);
    await vi.advanceTimersByTimeAsync(499);
    expect(answered).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(1);
    expect(answered).toHaveBeenCalled();
  }
  vi.useRealTimers();
});

test("stop frees the port and halts a running clock, however often it is called", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  await using cluster = await startTestCluster();
  cluster.clock.run();
  await Promise.all([cluster.stop(), cluster.stop()]);
  expect(vi.getTimerCount()).toBe(0);
  await expect(configOf(cluster).makeApiClient(CoreV1Api).listNamespace()).rejects.toThrow("ECONNREFUSED");
});
