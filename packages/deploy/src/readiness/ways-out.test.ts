import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { expect, test } from "vitest";
import { withWayOut } from "./ways-out.ts";

const template = (image: string, claimName: string) => ({
  spec: { containers: [{ image }], volumes: [{ persistentVolumeClaim: { claimName } }] },
});
const deployment = (replicas: number, updatedReplicas: number): KubernetesObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { namespace: "shop", name: "front" },
  spec: {
    replicas,
    template: template("hub:5000/web:2", "data"),
    strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "25%" } },
  },
  status: { replicas, updatedReplicas },
});
const ref = (kind: string, namespace = "shop"): ObjectRef => ({
  ...{ group: kind === "Service" ? "" : "apps", version: "v1" },
  ...{ kind, namespace, name: "web" },
});

async function advice(message: string, { object = deployment(1, 1), leaving = [] as ObjectRef[], isDev = false } = {}) {
  const get = async ({ name }: ObjectRef) => {
    if (name === "web") return { spec: { template: template("hub:5000/web:1", "data") } };
    if (name === "mail") return { spec: { template: template("hub:5000/mail:1", "spool") } };
    return isDev ? { provisioner: "simulated.slipway.dev" } : Promise.reject(new Error("forbidden"));
  };
  return (await withWayOut({ message }, object, { get } as never, { leaving })).slice(message.length);
}

// The messages are those of kube-controller-manager and kube-scheduler.
const quota = (resource: string) => `is forbidden: exceeded quota: room, requested: ${resource}=1, used: ${resource}=1`;
const refused = (reason: string) => `Unschedulable: 0/2 nodes are available: ${reason}`;

test.for([
  quota("pods"),
  refused("2 Insufficient cpu"),
  refused("2 node(s) didn't have free ports for the requested pod ports"),
  refused("2 node(s) didn't match pod anti-affinity rules"),
  'Multi-Attach error for volume "pvc-1" Volume is already used by pod(s) web-1',
])("%s leads to the pods that wait for these", async (message) => {
  const unrelated = { ...ref("Deployment"), name: "mail" };
  const leaving = [ref("Service"), ref("StatefulSet", "other"), ref("Deployment"), unrelated];
  expect(await advice(message, { leaving })).toMatch(/downtime.*are ready: kubectl delete deployment\/web -n shop$/);
  expect(await advice(message, { leaving: [unrelated] })).not.toContain("kubectl");
  expect(await advice(message, { object: deployment(3, 0) })).toContain("maxUnavailable to 1");
  expect(await advice(message, { object: deployment(4, 0) })).toMatch(/or stop other pods$/);
});

test("a new claim is said to be empty", async () => {
  expect(await advice("Multi-Attach error")).toContain("whose volume starts empty");
});

test("deleting a workload is no way out of a quota for claims", async () => {
  expect(await advice(quota("requests.storage"), { leaving: [ref("StatefulSet")] })).toContain("delete claims");
});

test.for([
  ['storageclass.storage.k8s.io "fast" not found', "StorageClass"],
  ["no PriorityClass with name fast was found", "PriorityClass"],
  ['pod rejected: RuntimeClass "fast" not found', "RuntimeClass"],
] as const)("%s has a stand-in only where pods are simulated", async ([message, kind]) => {
  expect(await advice(message)).toBe(`. Create the ${kind}`);
  expect(await advice(message, { isDev: true })).toContain(`"kind":"${kind}","metadata":{"name":"fast"}`);
});

test("a provisioner is missed only where pods are simulated", async () => {
  const message = "Waiting for a volume to be created either by the external provisioner 'ebs.csi.aws.com' or manually";
  expect(await advice(message)).toBe("");
  expect(await advice(message, { isDev: true })).toContain("provisioner: simulated.slipway.dev");
});

test.for([
  ["no persistent volumes available for this claim and no storage class is set", "storageClassName"],
  ['CreateContainerConfigError: secret "a" not found', "create it"],
  [refused("2 node(s) had untolerated taint(s)"), "toleration"],
  ["the load balancer has no address yet", "NodePort"],
] as const)("%s has a way out", async ([message, text]) => {
  expect(await advice(message)).toContain(text);
});

test.for([
  "0 of 1 pods ready, web-1: CrashLoopBackOff",
  "the load balancer has no address yet, EnsuringLoadBalancer",
  refused("1 node(s) had untolerated taint(s), 1 node(s) had volume node affinity conflict"),
])("%s gets no advice, and nothing is deleted for it", async (message) => {
  expect(await advice(message, { leaving: [ref("Deployment")] })).toBe("");
});
