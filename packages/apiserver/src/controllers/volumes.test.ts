import { persistentVolumeClaims, persistentVolumes, pods, storageClasses } from "@slipway/controller/kinds";
import type { GroupVersionKind, JsonObject, KubernetesObject, ObjectRef } from "@slipway/objects";
import { textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../testing/testing.ts";

const at = (kind: GroupVersionKind, name: string, namespace = "default"): ObjectRef => ({ ...kind, namespace, name });

function claim(name: string, spec: JsonObject): KubernetesObject {
  const common = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const metadata = { name, namespace: "default" };
  return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: { ...common, ...spec } };
}

function volume(name: string, storage: string): KubernetesObject {
  const hostPath = { path: "/x" };
  const spec = { capacity: { storage }, accessModes: ["ReadWriteOnce"], storageClassName: "manual", hostPath };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
}

function podWith(name: string, volume: JsonObject): KubernetesObject {
  const spec = { containers: [{ name: "web", image: "nginx" }], volumes: [{ name: "data", ...volume }] };
  return { apiVersion: "v1", kind: "Pod", metadata: { name, namespace: "default" }, spec };
}

const isIn =
  (phase: string) =>
  (object: KubernetesObject): boolean =>
    textAt(object, "status", "phase") === phase;

async function said({ client }: TestCluster, name: string): Promise<string[]> {
  const { items } = await client.list({ group: "", version: "v1", kind: "Event" });
  return items
    .filter((event) => textAt(event, "involvedObject", "name") === name)
    .map(({ message }) => String(message));
}

test("a claim gets the smallest volume that is large enough, which is released with it", async () => {
  await using cluster = await startTestCluster({ controllers: "workloads" });
  const { client, reach } = cluster;
  for (const [name, size] of [
    ["large", "10Gi"],
    ["small", "500Mi"],
    ["fits", "2Gi"],
  ] as const)
    await client.create(volume(name, size));
  await client.create(claim("c", { storageClassName: "manual" }));
  const bound = await reach(at(persistentVolumeClaims, "c"), isIn("Bound"));
  expect(bound).toMatchObject({
    metadata: {
      annotations: { "pv.kubernetes.io/bind-completed": "yes", "pv.kubernetes.io/bound-by-controller": "yes" },
    },
    spec: { volumeName: "fits" },
    status: { accessModes: ["ReadWriteOnce"], capacity: { storage: "2Gi" } },
  });
  await reach(at(persistentVolumes, "fits", ""), isIn("Bound"));
  await reach(at(persistentVolumes, "large", ""), isIn("Available"));
  await client.delete(at(persistentVolumeClaims, "c"));
  await reach(at(persistentVolumes, "fits", ""), isIn("Released"));
});

test("a claim without a volume says what it waits for", async () => {
  await using cluster = await startTestCluster({ controllers: "workloads" });
  await cluster.client.create(claim("none", { storageClassName: "" }));
  await cluster.client.create(claim("unknown", { storageClassName: "x" }));
  await expect
    .poll(() => said(cluster, "none"))
    .toEqual(["no persistent volumes available for this claim and no storage class is set"]);
  await expect.poll(() => said(cluster, "unknown")).toEqual(['storageclass.storage.k8s.io "x" not found']);
});

test("the simulated node makes volumes, when their pod has a place where the class says so, and takes them back", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated" });
  const { client, reach } = cluster;
  const simulated = await reach(at(storageClasses, "simulated", ""), () => true);
  const { provisioner } = simulated;
  const metadata = { name: "late" };
  const late = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, provisioner };
  await client.create({ ...late, volumeBindingMode: "WaitForFirstConsumer" } as KubernetesObject);
  await client.create(claim("c", { storageClassName: "late" }));
  await expect.poll(() => said(cluster, "c")).toEqual(["waiting for first consumer to be created before binding"]);
  await client.create(podWith("p", { persistentVolumeClaim: { claimName: "c" } }));
  const template = { spec: claim("", {}).spec as JsonObject };
  await client.create(podWith("q", { ephemeral: { volumeClaimTemplate: template } }));
  await reach(at(pods, "p"), isIn("Running"));
  await reach(at(pods, "q"), isIn("Running"));
  const { spec } = await reach(at(persistentVolumeClaims, "q-data"), isIn("Bound"));
  await client.delete(at(pods, "q"));
  await expect
    .poll(async () => {
      cluster.clock.advance(1000);
      return client.get(at(persistentVolumes, textAt(spec, "volumeName"), ""));
    })
    .toBeUndefined();
});
