import { podCauseOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { limitVerification } from "./verification-limits.ts";

const now = new Date("2030-01-01T00:00:05Z");

test.for([
  ["FailedCreate", 'pods "t-x" is forbidden: violates PodSecurity', {}, "fault"],
  ["FailedCreate", 'pods "t-x" is forbidden: exceeded quota: small', {}, "room"],
  ["FailedCreate", "an earlier attempt", { active: 1 }, undefined],
  ["ImagePullBackOff", "Back-off pulling image", { active: 1 }, "fault"],
  ["CreateContainerConfigError", 'secret "s" not found', { active: 1 }, "fault"],
  ["FailedMount", 'MountVolume.SetUp failed for volume "v" : secret "s" not found', { active: 1 }, "fault"],
  ["FailedMount", "failed to sync secret cache", { active: 1 }, undefined],
  ["Unschedulable", "0/3 nodes are available", { active: 1 }, "room"],
  ["Error", "its output says, web: ErrImagePull: exceeded quota: small", { failed: 1 }, undefined],
] as const)("the obstacle of a Job with %s: %s", ([reason, message, counts, obstacle]) => {
  const status = { startTime: "2030-01-01T00:00:00Z", ...counts };
  const live = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "t" }, status };
  const wait = limitVerification(
    { live, message, cause: podCauseOf(reason, message), hasFailed: false },
    5_000,
    600_000,
    now,
  );
  expect([wait.obstacle, wait.hasFailed]).toEqual([obstacle, obstacle === "fault"]);
});

test.for([
  ["FailedCreatePodSandBox", { active: 1 }, true],
  ["FailedAttachVolume", { active: 1 }, true],
  ["FailedMount", { active: 1 }, true],
  ["FailedMount", { active: 1, ready: 1 }, false],
  ["Unhealthy", { active: 1 }, false],
] as const)("at the deadline, a Job with %s and %o has no result: %s", ([reason, counts, isRepeated]) => {
  const status = { startTime: "2030-01-01T00:00:00Z", ...counts };
  const live = { apiVersion: "batch/v1", kind: "Job", metadata: { name: "t" }, status };
  const wait = limitVerification({ live, message: "", cause: podCauseOf(reason), hasFailed: false }, 5_000, 5_000, now);
  expect([wait.hasFailed, wait.repeatInMs !== undefined]).toEqual([true, isRepeated]);
});
