import { diffObjects, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import type { Change } from "../model/change.ts";
import { createTarget } from "../model/target.ts";
import { findRequestChanges } from "./requests.ts";

const container = (cpu: string, more = {}) => ({ name: cpu, resources: { requests: { cpu } }, ...more });

function workload(kind: string, more: JsonObject = {}, pod: JsonObject = {}): KubernetesObject {
  const spec = { ...more, template: { spec: { containers: [container("100m")], ...pod } } };
  const metadata = { name: "a", namespace: "n" };
  return kind === "CronJob"
    ? { apiVersion: "batch/v1", kind, metadata, spec: { jobTemplate: { spec } } }
    : { apiVersion: "apps/v1", kind, metadata, spec };
}

const set = (replicas: number, whenScaled = "Retain") =>
  workload("StatefulSet", {
    replicas,
    persistentVolumeClaimRetentionPolicy: { whenScaled },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { resources: { requests: { storage: "1k" } } } }],
  });
const web = (pod?: JsonObject) => workload("Deployment", {}, pod);

test.for<[string, KubernetesObject | undefined, KubernetesObject | undefined, object]>([
  ["more replicas", set(1), set(3), { cpuMillis: 200, storageBytes: 2000 }],
  ["fewer replicas", set(3), set(1), { cpuMillis: -200 }],
  ["fewer replicas whose claims go", set(3, "Delete"), set(1, "Delete"), { cpuMillis: -200, storageBytes: -2000 }],
  ["a deletion", set(2), undefined, { cpuMillis: -200 }],
  ["a DaemonSet", undefined, workload("DaemonSet"), { per: "node", cpuMillis: 100 }],
  ["a CronJob", undefined, workload("CronJob", { parallelism: 2 }), { per: "run", cpuMillis: 200 }],
  ["an init container", web(), web({ initContainers: [container("1")] }), { cpuMillis: 900 }],
  ["a sidecar", web(), web({ initContainers: [container("1", { restartPolicy: "Always" })] }), { cpuMillis: 1000 }],
  [
    "a limit alone",
    undefined,
    web({ containers: [{ resources: { limits: { memory: "1Ki" } } }] }),
    { memoryBytes: 1024 },
  ],
])("the requests of %s", ([, live, body, expected]) => {
  const differences = live && body ? diffObjects(live, body) : [];
  const changes = body
    ? [{ action: live ? "change" : "create", target: createTarget(body), differences } as Change]
    : [];
  expect(findRequestChanges(changes, new Map(live && [[keyOf(live), live]]), live && !body ? [live] : [])).toEqual([
    { cpuMillis: 0, memoryBytes: 0, storageBytes: 0, ...expected },
  ]);
});
