import type { JsonObject, KubeClient, KubernetesObject, ObjectRef } from "@slipway/objects";
import { expect, test } from "vitest";
import { findUnready } from "./unready-objects.ts";

function object(apiVersion: string, kind: string, status: JsonObject, spec: JsonObject = {}): KubernetesObject {
  return { apiVersion, kind, metadata: { namespace: "shop", name: "a", generation: 1 }, spec, status };
}

function judge(
  objects: readonly KubernetesObject[],
  { waitsForJobs = true, isLegacy = false, live = objects } = {},
): ReturnType<typeof findUnready> {
  const client = {
    get: async (ref: ObjectRef) => live.find(({ kind }) => kind === ref.kind),
    list: async (ref: ObjectRef) => ({ items: live.filter(({ kind }) => kind === ref.kind) }),
  } as unknown as KubeClient; // only these methods are called
  return findUnready(objects, { waitsForJobs, isLegacy }, { client, signal: new AbortController().signal });
}

const claim = (phase: string): KubernetesObject => object("v1", "PersistentVolumeClaim", { phase });
const reporting = (type: string, status: string): JsonObject => ({ conditions: [{ type, status }] });

test.for([
  claim("Pending"),
  object("apiextensions.k8s.io/v1", "CustomResourceDefinition", {}),
  object("helm.toolkit.fluxcd.io/v2", "HelmRelease", { observedGeneration: -1 }),
  object("example.com/v1", "Queue", reporting("Ready", "False")),
])("a release waits for a $kind that is not ready", async (live) => {
  expect(await judge([live])).toEqual({ message: expect.stringContaining(live.kind), hasFailed: false });
});

test.for([
  claim("Bound"),
  object("example.com/v1", "Queue", { conditions: ["Ready", "Degraded"].map((type) => ({ type, status: "True" })) }),
  object("v1", "Service", {}, { type: "LoadBalancer", clusterIP: "10.96.0.9" }),
  object("cert-manager.io/v1", "Certificate", {}),
  object("source.toolkit.fluxcd.io/v1", "GitRepository", { observedGeneration: -1 }),
])("a release does not wait for a $kind with the status $status", async (live) => {
  expect(await judge([live])).toBeUndefined();
});

test("a deleted claim is not ready, whereas a Job may be gone", async () => {
  const unready = await judge([object("batch/v1", "Job", {}), claim("Bound")], { live: [] });
  expect(unready).toEqual({ message: "PersistentVolumeClaim/shop/a: it has been deleted", hasFailed: false });
});

test("the legacy strategy waits for claims, but for no custom resource", async () => {
  const objects = [object("example.com/v1", "Queue", reporting("Stalled", "True")), claim("Pending")];
  expect(await judge(objects)).toMatchObject({ hasFailed: true });
  expect((await judge(objects, { isLegacy: true }))?.message).toContain("PersistentVolumeClaim");
});

test("a claim names the class that it lacks", async () => {
  const unready = await judge([{ ...claim("Pending"), spec: { storageClassName: "replicated" } }]);
  expect(unready?.message).toContain("the StorageClass replicated does not exist");
});

test("a claim that waits does not hide a failed Job, unless Jobs are left out", async () => {
  const objects = [claim("Pending"), object("batch/v1", "Job", reporting("Failed", "True"))];
  expect(await judge(objects)).toMatchObject({ hasFailed: true });
  expect(await judge(objects, { waitsForJobs: false })).toMatchObject({ hasFailed: false });
});
