import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { exitsWithoutResult } from "./no-result.ts";

/** A code of `undefined` is a container that still runs. */
const statusOf = (name: string, exitCode?: number): JsonObject => ({
  name,
  state: exitCode === undefined ? { running: {} } : { terminated: { exitCode } },
});

const podOf = (codes: readonly (number | undefined)[], index: number): KubernetesObject => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: {
    creationTimestamp: `2030-01-01T00:0${index}:00Z`,
    ownerReferences: [{ apiVersion: "batch/v1", kind: "Job", name: "try", uid: "job" }],
  },
  spec: { restartPolicy: "Never", initContainers: [{ name: "proxy", restartPolicy: "Always" }] },
  status: {
    initContainerStatuses: [statusOf("proxy", 143)],
    containerStatuses: codes.map((code, position) => statusOf(`main-${position}`, code)),
  },
});

const jobWith = (failed: number): KubernetesObject => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "try", uid: "job" },
  status: { failed },
});

test.for([
  { title: "its only pod exits with 75", pods: [[75]], has: true },
  { title: "its retry exits with 75", pods: [[1], [75]], has: true },
  { title: "its retry exits with 1", pods: [[75], [1]], has: false },
  { title: "another container succeeds", pods: [[0, 75]], has: true },
  { title: "another container fails", pods: [[1, 75]], has: false },
  { title: "its pod is gone", pods: [], failed: 1, has: false },
  { title: "its retry is gone", pods: [[75]], failed: 2, has: false },
  { title: "its retry is being killed", pods: [[75], [undefined]], has: false },
  { title: "the release's deadline comes during a retry", pods: [[75], [undefined]], isRetrying: true, has: true },
  { title: "its first pod hangs", pods: [[undefined]], failed: 0, isRetrying: true, has: false },
])("a Job has no result if $title: $has", async ({ pods, failed = pods.length, isRetrying = false, has }) => {
  const client = { list: async () => ({ items: pods.map(podOf).reverse() }) } as never;
  expect(await exitsWithoutResult(jobWith(failed), isRetrying, { client })).toBe(has);
});

test("a Job whose pods may not be read has failed", async () => {
  const client = { list: () => Promise.reject(new Error("forbidden")) } as never;
  expect(await exitsWithoutResult(jobWith(1), false, { client })).toBe(false);
});
