import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

const template = { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "web", image: "nginx" }] } };
const deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "a" },
  spec: { replicas: 1, selector: { matchLabels: { app: "a" } }, template },
};
const path = "/apis/apps/v1/namespaces/default/deployments/a";

async function startWithDeployment() {
  const cluster = await startTestCluster();
  const send = async (type: string, to: string, body: JsonObject): Promise<KubernetesObject> => {
    const headers = { "content-type": `application/${type}` };
    const { status, text } = await cluster.request("PATCH", to, { headers, body });
    expect(status, text).toBeLessThan(300);
    return JSON.parse(text) as KubernetesObject;
  };
  await send("apply-patch+yaml", `${path}?fieldManager=one`, deployment);
  return { cluster, send, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
}

function owners({ metadata }: KubernetesObject): JsonObject {
  const entries = (metadata.managedFields ?? []) as readonly JsonObject[];
  return Object.fromEntries(
    entries.map(({ manager, subresource, fieldsV1 }) => [`${manager}/${subresource}`, fieldsV1]),
  );
}

test("whoever scales a workload owns its replicas", async () => {
  await using server = await startWithDeployment();
  await server.send("merge-patch+json", `${path}/scale?fieldManager=two`, { spec: { replicas: 3 } });
  const scaled = JSON.parse((await server.cluster.request("GET", path)).text) as KubernetesObject;
  const { "one/undefined": one, "two/scale": two } = owners(scaled);
  expect(two).toEqual({ "f:spec": { "f:replicas": {} } });
  expect(one).toMatchObject({ "f:spec": { "f:selector": {}, "f:template": {} } });
  expect(one).not.toHaveProperty(["f:spec", "f:replicas"]);
});

test("nobody owns what an address does not write", async () => {
  await using server = await startWithDeployment();
  const applied = { ...deployment, status: { replicas: 4 }, spec: { ...deployment.spec, replicas: 2 } };
  const written = await server.send("apply-patch+yaml", `${path}/status?fieldManager=two`, applied);
  expect(owners(written)["two/status"]).toEqual({ "f:status": { "f:replicas": {} } });
  expect(written).toMatchObject({ spec: { replicas: 1 }, status: { replicas: 4 } });
});

test("an empty list forgets the managers", async () => {
  await using server = await startWithDeployment();
  const { metadata } = await server.send("merge-patch+json", path, { metadata: { managedFields: [] } });
  expect(metadata.managedFields).toBeUndefined();
});
