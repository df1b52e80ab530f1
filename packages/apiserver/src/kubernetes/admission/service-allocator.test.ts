import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

const services = "/api/v1/namespaces/default/services";

async function send(cluster: TestCluster, method: string, name: string, spec: JsonObject): Promise<JsonObject> {
  const path = method === "POST" ? services : `${services}/${name}`;
  const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
  return (await cluster.request(method, path, { body: { metadata: { name }, spec }, headers })).json() as JsonObject;
}

const ports = [{ port: 80 }];

test("each service has an address of its own, which stays when an update leaves it out", async () => {
  await using cluster = await startTestCluster();
  const [a, b] = [await send(cluster, "POST", "a", { ports }), await send(cluster, "POST", "b", { ports })];
  const addresses = [a, b].map(({ spec }) => (spec as JsonObject).clusterIP);
  expect(new Set(addresses).size).toBe(2);
  for (const address of addresses) expect(address).toMatch(/^10\.96\.\d+\.\d+$/);
  expect(await send(cluster, "PUT", "a", { ports: [{ port: 81 }] })).toMatchObject({
    spec: { clusterIP: addresses[0], clusterIPs: [addresses[0]], ipFamilies: ["IPv4"] },
  });
});

test("node ports come with the type and go with it", async () => {
  await using cluster = await startTestCluster();
  await send(cluster, "POST", "a", { ports });
  const open = await send(cluster, "PATCH", "a", { type: "NodePort" });
  expect(open).toMatchObject({ spec: { ports: [{ port: 80, nodePort: expect.any(Number) }] } });
  const closed = await send(cluster, "PATCH", "a", { type: "ClusterIP" });
  expect((closed.spec as { ports: unknown }).ports).toEqual([{ port: 80, protocol: "TCP", targetPort: 80 }]);
});

test.for([
  {
    rule: "an address of another",
    spec: { clusterIP: "10.96.0.7", ports },
    message:
      'spec.clusterIPs: Invalid value: ["10.96.0.7"]: failed to allocate IP 10.96.0.7: provided IP is already allocated',
  },
  {
    rule: "an address from elsewhere",
    spec: { clusterIP: "192.0.2.1", ports },
    message:
      'spec.clusterIPs: Invalid value: ["192.0.2.1"]: failed to allocate IP 192.0.2.1: the provided network does not match the current range',
  },
  {
    rule: "a node port of another",
    spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30007 }] },
    message: "spec.ports[0].nodePort: Invalid value: 30007: provided port is already allocated",
  },
])("$rule is refused", async ({ spec, message }) => {
  await using cluster = await startTestCluster();
  await send(cluster, "POST", "a", {
    type: "NodePort",
    clusterIP: "10.96.0.7",
    ports: [{ port: 80, nodePort: 30007 }],
  });
  expect(await send(cluster, "POST", "b", spec)).toMatchObject({ message: `Service "b" is invalid: ${message}` });
});

test("Services that are created at the same time get different addresses", async () => {
  await using cluster = await startTestCluster();
  const body = { metadata: { generateName: "web-" }, spec: { type: "NodePort", ports: [{ port: 80 }] } };
  const answers = await Promise.all(
    [1, 2, 3].map(() => cluster.request("POST", "/api/v1/namespaces/default/services", { body })),
  );
  expect(new Set(answers.flatMap(({ text }) => text.match(/"(?:clusterIP|nodePort)":[^,}]+/g))).size).toBe(6);
});
