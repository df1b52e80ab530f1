import { expect, test } from "vitest";
import { findFailedPod } from "./failed-pod.ts";

const at = (seconds: number) => new Date(seconds * 1000).toISOString();

/** A pod is its template and a sign: ready `+`, down `-`, just unready `~`, terminating `x`, or down and newer than the spec `*`. */
function podOf([revision = "", state]: string, ordinal: number) {
  const labels = { "controller-revision-hash": revision };
  const times = { creationTimestamp: at(state === "*" ? 60 : 0), ...(state === "x" && { deletionTimestamp: at(99) }) };
  const ready = {
    type: "Ready",
    status: state === "+" ? "True" : "False",
    lastTransitionTime: at(state === "~" ? 99 : 0),
  };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `db-${ordinal}`, labels, ...times },
    status: { conditions: [ready] },
  };
}

test.for<[string, string, string, number | undefined, object?, number?]>([
  ["a fix", "A+ A+ B-", "C", 2],
  ["an undo", "A+ A+ B-", "A", 2],
  ["the lowest first", "A+ B- B-", "C", 1],
  ["a good pod that is down too", "A- A+ B-", "C", 2],
  ["the last good pod while the update fails", "A- B-", "B", undefined],
  ["a good pod during an update", "A- B+", "B", undefined],
  ["one pod of a template that works", "A- A+", "B", undefined],
  ["a template that has failed late", "A- A-", "B", 0],
  ["its next pod", "B+ A-", "B", 1],
  ["a fix that fails too", "B- A-", "B", undefined],
  ["a pod that is starting", "A~", "B", undefined],
  ["a pod that came back with its old template", "A* A-", "B", undefined],
  ["a pod that is leaving", "A+ Bx B-", "C", undefined],
  ["a ready pod", "A+ B+", "C", undefined],
  ["OnDelete", "B-", "C", undefined, { updateStrategy: { type: "OnDelete" } }],
  ["Parallel", "B-", "C", undefined, { podManagementPolicy: "Parallel" }],
  ["a partition", "B- B-", "C", 1, { updateStrategy: { rollingUpdate: { partition: 1 } } }],
  ["a spec that is not observed yet", "B-", "C", undefined, {}, 1],
])(
  "%s: with %s on the way from A to %s, pod %s is deleted",
  ([, pods, updateRevision, ordinal, spec = {}, observedGeneration = 2]) => {
    const metadata = { generation: 2, managedFields: [{ operation: "Apply", time: at(50) }] };
    const status = { observedGeneration, replicas: 3, currentRevision: "A", updateRevision };
    const set = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec, status };
    const all = pods.split(" ").map(podOf);
    expect(findFailedPod(set as never, all.toReversed(), 100_000)).toBe(all[ordinal ?? -1]);
  },
);

test.for([
  ["is in its first run", 0, {}, false],
  ["has been restarted", 1, {}, true],
  ["is a sidecar", 0, { restartPolicy: "Always" }, true],
] as const)("a pod whose init container %s", ([, restartCount, container, isDeleted]) => {
  const metadata = { generation: 2, managedFields: [{ operation: "Apply", time: at(50) }] };
  const status = { observedGeneration: 2, replicas: 1, currentRevision: "A", updateRevision: "B" };
  const down = podOf("A-", 0);
  const initContainerStatuses = [{ name: "restore", restartCount, state: { running: { startedAt: at(1) } } }];
  const pod = {
    ...down,
    spec: { initContainers: [{ name: "restore", ...container }] },
    status: { ...down.status, initContainerStatuses },
  };
  const set = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, status };
  expect(findFailedPod(set as never, [pod], 100_000)).toBe(isDeleted ? pod : undefined);
});
