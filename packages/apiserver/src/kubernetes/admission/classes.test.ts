import type { JsonObject, JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

async function create(cluster: TestCluster, path: string, body: JsonValue): Promise<JsonObject> {
  return (await cluster.request("POST", path, { body })).json() as JsonObject;
}

const pods = "/api/v1/namespaces/default/pods";
const containers = [{ name: "web", image: "nginx" }];

test("claims and ingresses without a class get the one that is marked", async () => {
  await using cluster = await startTestCluster();
  const annotations = {
    "storageclass.kubernetes.io/is-default-class": "true",
    "ingressclass.kubernetes.io/is-default-class": "true",
  };
  await create(cluster, "/apis/storage.k8s.io/v1/storageclasses", {
    metadata: { name: "fast", annotations },
    provisioner: "example.dev/disk",
  });
  await create(cluster, "/apis/networking.k8s.io/v1/ingressclasses", {
    metadata: { name: "web", annotations },
    spec: { controller: "example.dev/web" },
  });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claims = "/api/v1/namespaces/default/persistentvolumeclaims";
  expect(await create(cluster, claims, { metadata: { name: "a" }, spec: claim })).toMatchObject({
    spec: { storageClassName: "fast" },
  });
  expect(
    await create(cluster, claims, { metadata: { name: "b" }, spec: { ...claim, storageClassName: "" } }),
  ).toMatchObject({ spec: { storageClassName: "" } });
  const defaultBackend = { service: { name: "shop", port: { number: 80 } } };
  const ingresses = "/apis/networking.k8s.io/v1/namespaces/default/ingresses";
  expect(await create(cluster, ingresses, { metadata: { name: "a" }, spec: { defaultBackend } })).toMatchObject({
    spec: { ingressClassName: "web" },
  });
});

test("a pod has the priority of its class, and no other", async () => {
  await using cluster = await startTestCluster();
  await create(cluster, "/apis/scheduling.k8s.io/v1/priorityclasses", { metadata: { name: "night" }, value: -5 });
  const pod = (name: string, spec: JsonObject): Promise<JsonObject> =>
    create(cluster, pods, { metadata: { name }, spec: { containers, ...spec } });
  expect(await pod("a", { priorityClassName: "night" })).toMatchObject({ spec: { priority: -5 } });
  expect(await pod("b", { priorityClassName: "system-node-critical" })).toMatchObject({
    spec: { priority: 2000001000 },
  });
  expect(await pod("c", { priorityClassName: "day" })).toMatchObject({
    message: 'pods "c" is forbidden: no PriorityClass with name day was found',
  });
  expect(await pod("d", { priority: 7 })).toMatchObject({ code: 403 });
});
