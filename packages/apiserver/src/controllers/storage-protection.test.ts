import { persistentVolumeClaims, persistentVolumes, pods } from "@slipway/controller/kinds";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../testing/testing.ts";

const namespace = "default";
const resources = { requests: { storage: "1Gi" } };

test("a claim stays until no pod on a node uses it, a volume until it is not bound", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  const { client } = cluster;
  const accessModes = ["ReadWriteOnce"];
  const spec = { accessModes, resources };
  const claim = { ...persistentVolumeClaims, namespace, name: "data" };
  const created = await client.create({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data", namespace },
    spec,
  });
  expect(created.metadata.finalizers).toEqual(["kubernetes.io/pvc-protection"]);
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const pod: KubernetesObject = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "reader", namespace },
    spec: { nodeName: "n", terminationGracePeriodSeconds: 0, containers: [{ name: "a", image: "a" }], volumes },
  };
  await client.create(pod);
  expect((await client.delete(claim))?.metadata.deletionTimestamp).toBeDefined();

  const volume = { ...persistentVolumes, namespace: "", name: "disk" };
  await client.create({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: "disk" },
    spec: { accessModes, capacity: { storage: "1Gi" }, hostPath: { path: "/data" } },
  });
  await client.delete(volume);
  await expect.poll(() => client.get(volume)).toBeUndefined();
  // By now the controllers have seen the claim too.
  expect(await client.get(claim)).toBeDefined();

  await client.delete({ ...pods, namespace, name: "reader" }, { gracePeriodSeconds: 0 });
  await expect.poll(() => client.get(claim)).toBeUndefined();
});
