import { isTrue } from "@slipway/controller";
import { nodes, pods } from "@slipway/controller/kinds";
import { conditionOf, type JsonObject, type KubernetesObject, type ObjectRef, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { failureAnnotation } from "../simulator/pod.ts";
import { startTestCluster } from "../testing/testing.ts";

const nodeAt = (name: string): ObjectRef => ({ ...nodes, namespace: "", name });
const podAt = (name: string): ObjectRef => ({ ...pods, namespace: "default", name });
const taintsOf = (node: KubernetesObject): string[] =>
  objectsAt(node, "spec", "taints").map(({ key, effect }) => `${key}:${effect}`);

function pod(name: string, tolerations: readonly JsonObject[]): KubernetesObject {
  const spec = { terminationGracePeriodSeconds: 0, tolerations, containers: [{ name: "web", image: "nginx" }] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "default" }, spec } as KubernetesObject;
}

test("a node that says nothing any more is tainted, and comes back when it speaks", async () => {
  await using cluster = await startTestCluster({ controllers: "workloads" });
  const { client, reach } = cluster;
  const ready = { type: "Ready", status: "True", reason: "KubeletReady", message: "kubelet is posting ready status" };
  const node = (name: string) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name },
    status: { conditions: [ready] },
  });
  await client.create(node("a") as KubernetesObject);
  const fresh = await reach(nodeAt("a"), (object) => taintsOf(object).length === 0);
  expect(fresh.metadata.annotations).toEqual({ "node.alpha.kubernetes.io/ttl": "0" });
  const lost = await reach(nodeAt("a"), (object) => taintsOf(object).length > 0);
  expect(conditionOf(lost, "Ready")).toMatchObject({ status: "Unknown", reason: "NodeStatusUnknown" });
  expect(taintsOf(lost)).toEqual(["node.kubernetes.io/unreachable:NoSchedule"]); // all are lost
  await client.create(node("b") as KubernetesObject);
  await reach(nodeAt("a"), (object) => taintsOf(object).includes("node.kubernetes.io/unreachable:NoExecute"));
  await client.patch({ ...nodeAt("a"), subresource: "status" }, [
    { op: "replace", path: "/status/conditions", value: [ready] },
  ]);
  await reach(nodeAt("a"), (object) => taintsOf(object).length === 0);
});

test("pods leave a node when they do not tolerate its taint, or not any longer", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated" });
  const { client, reach, clock } = cluster;
  const toleration = { key: "maintenance", operator: "Exists", effect: "NoExecute" };
  await client.create(pod("leaves", []));
  await client.create(pod("waits", [{ ...toleration, tolerationSeconds: 60 }]));
  await client.create(pod("stays", [toleration]));
  for (const name of ["leaves", "waits", "stays"]) await reach(podAt(name), (object) => isTrue(object, "Ready"));
  const taint = { key: "maintenance", effect: "NoExecute" };
  await client.patch(nodeAt("simulated"), [{ op: "add", path: "/spec/taints", value: [taint] }]);
  const left = async (): Promise<string[]> =>
    (await client.list(pods)).items.map(({ metadata }) => metadata.name ?? "");
  await expect.poll(left).toEqual(["stays", "waits"]);
  clock.advance(60_000);
  await expect.poll(left).toEqual(["stays"]);
});

test("the simulated node is not ready when its annotation says so, and neither are its pods", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated" });
  const { client, reach } = cluster;
  await client.create(pod("p", []));
  await reach(podAt("p"), (object) => isTrue(object, "Ready"));
  const annotation = `/metadata/annotations/${failureAnnotation.replace("/", "~1")}`;
  await client.patch(nodeAt("simulated"), [{ op: "add", path: annotation, value: "NotReady" }]);
  await reach(podAt("p"), (object) => !isTrue(object, "Ready"));
  await client.patch(nodeAt("simulated"), [{ op: "remove", path: annotation }]);
  await reach(nodeAt("simulated"), (object) => isTrue(object, "Ready") && taintsOf(object).length === 0);
  await reach(podAt("p"), (object) => isTrue(object, "Ready"));
});
