import { type JsonPatchOperation, type KubernetesObject, withValueAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { object } from "../../../../../tests/support/fake-pass.ts";
import { pauseTimeToLivePatch, resumeTimeToLivePatch, withPausedTimeToLive } from "./time-to-live.ts";

const job = (seconds?: number) => object("Job/a", { spec: { ttlSecondsAfterFinished: seconds } });
const withSeconds = (live: KubernetesObject, seconds: number) => ({ ...live, spec: job(seconds).spec });
const patched = (live: KubernetesObject, patch: readonly JsonPatchOperation[] = []) =>
  patch.reduce<KubernetesObject>(
    (all, each) =>
      withValueAt(all, each.path.split("/").slice(1), "value" in each ? each.value : undefined) as KubernetesObject,
    live,
  );
const year = 365 * 24 * 3600;

test.for<[string, KubernetesObject, number | undefined, number | undefined]>([
  ["no time", withPausedTimeToLive(job()), undefined, undefined],
  ["a rendered time", withPausedTimeToLive(job(60)), undefined, 60],
  ["a rendered time of 0", withPausedTimeToLive(job(0)), undefined, 0],
  ["a time from admission", job(5), year, 5],
  ["a rendered time and one from admission", withSeconds(withPausedTimeToLive(job(60)), 5), year, 60],
])("a hook's Job with %s, before and after its success is recorded", ([, created, before, after]) => {
  const paused = patched(created, pauseTimeToLivePatch(created));
  const resumed = patched(paused, resumeTimeToLivePatch(paused));
  expect([paused.spec, resumed.spec]).toEqual([job(before).spec, job(after).spec]);
  expect(resumed.metadata.annotations ?? {}).toEqual({});
});

test("a time that a webhook sets back is not lengthened again", () => {
  expect(pauseTimeToLivePatch(withSeconds(patched(job(5), pauseTimeToLivePatch(job(5))), 5))).toBeUndefined();
});
