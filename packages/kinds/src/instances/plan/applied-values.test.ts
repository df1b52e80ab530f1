import { createTarget } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { object, withMetadata } from "../../../../../tests/support/fake-pass.ts";
import { childEntryAfterApply, withValidFingerprint } from "./applied-values.ts";

const managedFields = [{ manager: "own", apiVersion: "v1", operation: "Apply", fieldsV1: { "f:data": { "f:a": {} } } }];
const settings = (data: object) => object("ConfigMap/a", { data }, { managedFields });
const entryOf = (body: KubernetesObject, live: KubernetesObject, more = {}, previous?: object) =>
  childEntryAfterApply({ action: "create", target: createTarget(body), ...more }, live, previous as never, "own");

test.for<[string, KubernetesObject | undefined, boolean]>([
  ["is as it was applied", settings({ a: "1" }), true],
  ["has a field of somebody else", settings({ a: "1", b: "2" }), true],
  ["has another value from a pass that was not recorded", settings({ a: "2" }), false],
  ["was created anew", withMetadata(settings({ a: "1" }), { uid: "other" }), false],
  ["is gone", undefined, false],
])("whether the fingerprint counts for a child that %s", ([, live, counts]) => {
  const entry = entryOf(settings({ a: "1" }), settings({ a: "1" }));
  expect(withValidFingerprint(entry, live, "own").fingerprint !== undefined).toBe(counts);
});

test.for([
  ["is running", {}, [], []],
  ["has completed", {}, ["Complete"], ["completedSpec"]],
  ["is running, with a time to live", { ttlSecondsAfterFinished: 1 }, [], ["jobSpec"]],
  ["has completed, with a time to live", { ttlSecondsAfterFinished: 1 }, ["Complete"], ["jobSpec", "isComplete"]],
] as const)("the record of a Job that %s", ([, spec, types, fields]) => {
  const job = object("Job/a", { spec, status: { conditions: types.map((type) => ({ type, status: "True" })) } });
  const entry = entryOf(job, job);
  expect((["jobSpec", "isComplete", "completedSpec"] as const).filter((name) => entry[name])).toEqual(fields);
});

test.for([
  ["stays for another manager", { a: "1" }, { a: "1", b: "2" }, true],
  ["is gone", { a: "1" }, { a: "1" }, false],
  ["is rendered again", { a: "1", b: "2" }, { a: "1", b: "2" }, false],
] as const)("whether the record keeps a dropped field that %s", ([, wanted, live, isKept]) => {
  const sharedFields = [{ path: ["f:data", "f:b"] }];
  const entry = entryOf(settings(wanted), settings(live), {}, { sharedFields });
  expect(entry.sharedFields).toEqual(isKept ? sharedFields : undefined);
});
