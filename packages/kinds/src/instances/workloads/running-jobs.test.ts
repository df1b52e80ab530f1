import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { fakePass, object, ownedBy, secondsAgo } from "../../../../../tests/support/fake-pass.ts";
import { isStuckJob, waitForPredecessor } from "./running-jobs.ts";

const job = (status = {}) =>
  object("Job/a", { spec: {}, status: { startTime: secondsAgo(100), active: 1, ...status } });
const pod = (age: number, state: object) =>
  ownedBy(
    job(),
    object("Pod/a", { status: { containerStatuses: [{ state }] } }, { creationTimestamp: secondsAgo(age) }),
  );
const running = pod(100, { running: { startedAt: secondsAgo(90) } });
const waiting = (age: number, reason: string) => pod(age, { waiting: { reason } });

test.for<[string, KubernetesObject, KubernetesObject[], boolean]>([
  ["is running", job(), [running], true],
  ["has a pod that is not listed yet", job(), [], true],
  ["is between two of its completions", job({ active: 0, succeeded: 1 }), [], true],
  ["has run until the deadline", job({ startTime: secondsAgo(600) }), [running], false],
  ["has completed", job({ active: 0, succeeded: 1, conditions: [{ type: "Complete", status: "True" }] }), [], false],
  ["waits to retry", job({ active: 0, failed: 1 }), [], false],
  ["cannot pull its image", job(), [waiting(1, "ImagePullBackOff")], false],
  ["has not started for 29 seconds, without an error", job(), [waiting(29, "ContainerCreating")], true],
  ["has not started for 30 seconds, as when its volume is missing", job(), [waiting(30, "ContainerCreating")], false],
  ["has one pod that runs and one that cannot", job({ active: 2 }), [running, waiting(1, "ErrImagePull")], true],
])("whether a successor waits for a Job that %s", async ([, live, pods, waits]) => {
  const wait = await waitForPredecessor(live, fakePass({ cluster: pods }));
  const message = expect.stringMatching(/it is still running.*kubectl delete job\S* a -n n$/);
  expect(wait).toEqual(waits ? { message, hasFailed: false, live, recheckMs: 500_000 } : undefined);
});

test.for<[string, KubernetesObject, KubernetesObject[], boolean]>([
  ["cannot pull its image", job(), [waiting(1, "ImagePullBackOff")], true],
  ["is running", job(), [running], false],
  ["has not begun", object("Job/a"), [], false],
  ["has yet to count a success", job({ active: 0, uncountedTerminatedPods: { succeeded: ["a"] } }), [], false],
])("whether a Job is stuck that %s", async ([, live, pods, isStuck]) => {
  expect(await isStuckJob(live, fakePass({ cluster: pods }))).toBe(isStuck);
});
