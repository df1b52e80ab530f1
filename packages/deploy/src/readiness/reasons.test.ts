import { expect, test } from "vitest";
import { findReason } from "./reasons.ts";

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
