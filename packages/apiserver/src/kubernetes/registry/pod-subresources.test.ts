import type { JsonObject, JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

const pods = "/api/v1/namespaces/default/pods";
const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";

async function createPod(cluster: TestCluster, name: string, spec: JsonObject = {}): Promise<void> {
  const body = {
    metadata: { name, labels: { app: "shop" } },
    spec: { containers: [{ name: "web", image: "nginx" }], ...spec },
  };
  expect((await cluster.request("POST", pods, { body })).status).toBe(201);
}

async function ask(cluster: TestCluster, path: string, body: JsonValue): Promise<[status: number, message: unknown]> {
  const answer = await cluster.request("POST", `${pods}/${path}`, { body });
  return [answer.status, (answer.json() as JsonObject).message];
}

const bindingTo = (name: string, node: string): JsonObject => ({
  metadata: { name },
  target: { kind: "Node", name: node },
});

test("a pod is bound once, and then selected by its node", async () => {
  await using cluster = await startTestCluster();
  await createPod(cluster, "a");
  expect(await ask(cluster, "a/binding", bindingTo("a", "n1"))).toEqual([201, undefined]);
  expect(await ask(cluster, "a/binding", bindingTo("a", "n2"))).toEqual([
    409,
    'Operation cannot be fulfilled on pods/binding "a": pod a is already assigned to node "n1"',
  ]);
  const { items } = (await cluster.request("GET", `${pods}?fieldSelector=spec.nodeName%3Dn1`)).json() as JsonObject;
  expect(items).toMatchObject([{ metadata: { name: "a" }, status: { conditions: [{ type: "PodScheduled" }] } }]);
});

test("a pod that nobody runs is gone at once, one on a node has its grace, and a second deletion can shorten it", async () => {
  await using cluster = await startTestCluster();
  await createPod(cluster, "idle");
  await createPod(cluster, "busy", { nodeName: "n1", terminationGracePeriodSeconds: 60 });
  await cluster.request("DELETE", `${pods}/idle`);
  expect((await cluster.request("GET", `${pods}/idle`)).status).toBe(404);
  const ending = (await cluster.request("DELETE", `${pods}/busy`)).json();
  expect(ending).toMatchObject({
    metadata: { deletionTimestamp: "2026-01-01T00:01:00Z", deletionGracePeriodSeconds: 60, generation: 2 },
  });
  const sooner = (await cluster.request("DELETE", `${pods}/busy?gracePeriodSeconds=10`)).json();
  expect(sooner).toMatchObject({
    metadata: { deletionTimestamp: "2026-01-01T00:00:10Z", deletionGracePeriodSeconds: 10 },
  });
  await cluster.request("DELETE", `${pods}/busy?gracePeriodSeconds=0`);
  expect((await cluster.request("GET", `${pods}/busy`)).status).toBe(404);
});

test("an eviction takes from the budget of the pod, and is refused when that is used up", async () => {
  await using cluster = await startTestCluster();
  for (const name of ["a", "b"]) {
    await createPod(cluster, name);
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    const headers = { "content-type": "application/merge-patch+json" };
    await cluster.request("PATCH", `${pods}/${name}/status`, { body: { status }, headers });
  }
  const spec = { minAvailable: 1, selector: { matchLabels: { app: "shop" } } };
  await cluster.request("POST", budgets, { body: { metadata: { name: "one" }, spec } });
  const counts = {
    observedGeneration: 1,
    disruptionsAllowed: 1,
    currentHealthy: 2,
    desiredHealthy: 1,
    expectedPods: 2,
  };
  const budget = (await cluster.request("GET", `${budgets}/one`)).json() as JsonObject;
  await cluster.request("PUT", `${budgets}/one/status`, { body: { ...budget, status: counts } });
  expect(await ask(cluster, "a/eviction", { metadata: { name: "a" } })).toEqual([201, undefined]);
  expect((await cluster.request("GET", `${pods}/a`)).status).toBe(404);
  expect(await ask(cluster, "b/eviction", { metadata: { name: "b" } })).toEqual([
    429,
    "Cannot evict pod as it would violate the pod's disruption budget.",
  ]);
});

test("logs and the like are up to a pod's node, and no node runs containers here", async () => {
  await using cluster = await startTestCluster();
  await createPod(cluster, "a");
  const ask = async (path: string): Promise<readonly [status: number, said: unknown]> => {
    const { status, text, json } = await cluster.request("GET", `${pods}/${path}`);
    return [status, status === 200 ? text : (json() as JsonObject).message];
  };
  expect(await ask("a/log")).toEqual([200, ""]);
  expect(await ask("a/exec")).toEqual([400, "pod a does not have a host assigned"]);
  expect(await ask("a/attach?container=x")).toEqual([400, "container x is not valid for pod a"]);
  const binding = { metadata: { name: "a" }, target: { kind: "Node", name: "n" } };
  await cluster.request("POST", `${pods}/a/binding`, { body: binding });
  for (const name of ["log", "exec", "attach", "portforward"]) {
    const nowhere = "pod a is simulated: this server has no node that runs containers";
    expect(await ask(`a/${name}`)).toEqual([400, nowhere]);
  }
  expect((await ask("b/log"))[0]).toBe(404);
});
