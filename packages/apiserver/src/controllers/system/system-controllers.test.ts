import { hostWithTimers } from "@slipway/controller";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";
import { startSystemControllers } from "./system-controllers.ts";

// The recording access-bootstrap compares the objects themselves with those of kube-apiserver.

test("system objects follow Services and definitions, and come back when they are deleted", async () => {
  await using cluster = await startTestCluster();
  const failures: unknown[] = [];
  await using _controllers = startSystemControllers({
    client: cluster.client,
    host: hostWithTimers({ now: () => new Date(), logError: (_message, error) => void failures.push(error) }),
    certificate: "PEM",
    server: { hostname: "here", port: 1 },
  });
  const statusOf = (path: string) =>
    expect.poll(async () => (await cluster.request("GET", path)).status, { timeout: 20_000, interval: 10 });
  const versions = [{ name: "v3", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  for (const [collection, name, spec, follower] of [
    [
      "/api/v1/namespaces/default/services",
      "web",
      { clusterIP: "10.96.0.9", ports: [{ port: 80 }] },
      "/apis/networking.k8s.io/v1/ipaddresses/10.96.0.9",
    ],
    [
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      "toys.example.dev",
      { group: "example.dev", scope: "Cluster", names: { kind: "Toy", plural: "toys" }, versions },
      "/apis/apiregistration.k8s.io/v1/apiservices/v3.example.dev",
    ],
  ] as const) {
    await cluster.request("POST", collection, { body: { metadata: { name }, spec } });
    await statusOf(follower).toBe(200);
    await cluster.request("DELETE", `${collection}/${name}`);
    await statusOf(follower).toBe(404);
  }
  for (const path of [
    "/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/probes",
    "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication",
  ]) {
    await statusOf(path).toBe(200);
    expect((await cluster.request("DELETE", path)).status).toBe(200);
    await statusOf(path).toBe(200);
  }
  const remotes = "/apis/apiregistration.k8s.io/v1/apiservices";
  const spec = {
    group: "a.dev",
    version: "v1",
    groupPriorityMinimum: 1,
    versionPriority: 1,
    service: { namespace: "default", name: "gone" },
  };
  await cluster.request("POST", remotes, { body: { metadata: { name: "v1.a.dev" }, spec } });
  const remote = async () => (await cluster.request("GET", `${remotes}/v1.a.dev`)).text;
  await expect.poll(remote, { timeout: 20_000 }).toContain("ServiceNotFound");
  expect(failures).toEqual([]);
});
