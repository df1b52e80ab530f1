import { expect, test } from "vitest";
import { findPodTrouble, findReason } from "./reasons.ts";

const readerOf = (...objects: { kind: string }[]) =>
  ({ list: async ({ kind }: { kind: string }) => ({ items: objects.filter((each) => each.kind === kind) }) }) as never;

test.for([
  [["slipway-controller"], undefined],
  [["operator", "slipway-controller"], "Failed: operator"],
] as const)("a nested instance with old Events of %j has the reason %s", async ([components, reason]) => {
  const events = components.map((component) => ({
    kind: "Event",
    involvedObject: { uid: "1" },
    source: { component },
    reason: "Failed",
    message: component,
  }));
  expect(await findReason({ apiVersion: "a/v1", kind: "Inner", metadata: { uid: "1" } }, readerOf(...events))).toBe(
    reason,
  );
});

test.for([
  [0, true],
  [1, true],
  [2, false],
] as const)("with the partition %i, deleting the broken pod db-1 is advised: %s", async ([partition, isAdvised]) => {
  const spec = { updateStrategy: { rollingUpdate: { partition } } };
  const set = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { uid: "1" },
    spec,
    status: { updateRevision: "C" },
  };
  const metadata = { name: "db-1", labels: { "controller-revision-hash": "B" }, ownerReferences: [{ uid: "1" }] };
  const pod = { apiVersion: "v1", kind: "Pod", metadata, status: { phase: "Pending" } };
  expect(((await findReason(set, readerOf(pod))) ?? "").includes("kubectl delete pod db-1")).toBe(isAdvised);
});

/** As a server selects them, with the texts of kube-controller-manager and the kubelet. */
function withEvents(events: readonly (readonly string[])[], ...others: { kind: string }[]): never {
  const all = events.map(([uid, type, reason, lastTimestamp]) => ({
    involvedObject: { uid },
    type,
    reason,
    lastTimestamp,
  }));
  return {
    list: async ({ kind }: { kind: string }, { fieldSelector = "" }) => ({
      items:
        kind === "Event"
          ? all.filter(({ type }) => fieldSelector.startsWith(`type=${type}`))
          : others.filter((each) => each.kind === kind),
    }),
  } as never;
}

const pending = { apiVersion: "v1", status: { phase: "Pending" } };
const claim = { ...pending, kind: "PersistentVolumeClaim", metadata: { name: "data", uid: "claim" } };

test.for([
  [claim, ["FailedBinding"], "FailedBinding"],
  [{ ...pending, kind: "Pod" }, ["Scheduled", "Pulling"], "Pulling"],
  [{ ...pending, kind: "Pod" }, ["Pulling", "Pulled"], undefined],
  [{ apiVersion: "v1", kind: "Service" }, ["EnsuringLoadBalancer"], "EnsuringLoadBalancer"],
  [{ apiVersion: "a.example/v1", kind: "Order" }, ["AwaitingApproval"], "AwaitingApproval"],
  [{ apiVersion: "apps/v1", kind: "DaemonSet" }, ["SuccessfulCreate"], undefined],
] as const)("%j with the Normal events %j has the reason %s", async ([object, reasons, expected]) => {
  const reader = withEvents(reasons.map((reason) => ["1", "Normal", reason]));
  expect(await findReason({ ...object, metadata: { uid: "1" } }, reader)).toBe(expected);
});

test.for([
  [[["claim", "Normal", "FailedBinding"]], true, "db-0: its claim data is not bound: FailedBinding"],
  [
    [
      ["claim", "Normal", "ExternalProvisioning", "2026-01-01T00:00:30Z"],
      ["claim", "Normal", "WaitForFirstConsumer", "2026-01-01T00:00:00Z"],
    ],
    false,
    "db-0: its claim data is not bound: ExternalProvisioning",
  ],
  [[["claim", "Normal", "WaitForFirstConsumer"]], true, "db-0: Unschedulable"],
] as const)("a workload whose claim has the events %j", async ([events, isRefused, expected]) => {
  const conditions = isRefused ? [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] : [];
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "db-0", ownerReferences: [{ uid: "set" }] },
    spec: { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] },
    status: { phase: "Pending", conditions },
  };
  for (const owner of [
    { apiVersion: "apps/v1", kind: "StatefulSet" },
    { apiVersion: "a.example/v1", kind: "Cluster" },
  ]) {
    const metadata = { uid: "set", namespace: "shop" };
    expect(await findReason({ ...owner, metadata }, withEvents(events, pod, claim))).toBe(expected);
  }
});

const lost = "web: its node b is lost or not ready (if the machine is gone for good, delete the Node)";

test.for([
  [{ Ready: "False", ContainersReady: "True" }, {}, lost],
  [{ Ready: "False", ContainersReady: "True" }, { readinessGates: [{ conditionType: "balancer" }] }, undefined],
  [{ Ready: "False", ContainersReady: "False" }, {}, undefined],
  [{ DisruptionTarget: "True" }, {}, lost],
] as const)("a pod with the conditions %j and %j has the reason %s", async ([given, spec, expected]) => {
  const conditions = Object.entries(given).map(([type, status]) => ({
    type,
    status,
    reason: "DeletionByTaintManager",
  }));
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web" },
    spec: { nodeName: "b", ...spec },
    status: { conditions },
  };
  expect(await findReason(pod, readerOf())).toBe(expected);
  const evicted = { ...pod, metadata: { name: "web", deletionTimestamp: "2030-01-01T00:00:00Z" } };
  expect((await findPodTrouble(evicted, readerOf(), {}))?.message).toBe(expected);
});
