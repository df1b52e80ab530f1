import { createTarget, stepsOf } from "@slipway/deploy/engine";
import type { HookEvent } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { withRunIds } from "./hook-ids.ts";

const usual = { run: 1, image: "1", siblingImage: "1", uid: "a", namespace: "shop" };

function runOfHook(kind: string, event: HookEvent, { run, image, siblingImage, uid, namespace }: typeof usual) {
  const steps = [image, siblingImage].flatMap((each, index) => {
    const metadata = { namespace, name: `hook-${index}`, annotations: { "helm.sh/hook": event } };
    const apiVersion = kind === "Job" ? "batch/v1" : "v1";
    return stepsOf(event, [createTarget({ apiVersion, kind, metadata, spec: { image: each } })]);
  });
  const object = { apiVersion: "acme.example/v1", kind: "Site", metadata: { namespace, uid } };
  return withRunIds(steps, { run }, { object, labels: {}, fieldManager: "site" })[0];
}

test.for<[string, HookEvent, Partial<typeof usual>, string]>([
  ["Job", "pre-upgrade", {}, "never"],
  ["Job", "pre-upgrade", { run: 2 }, "always"],
  ["Job", "pre-upgrade", { image: "2" }, "always"],
  ["Job", "pre-upgrade", { siblingImage: "2" }, "after a failure"],
  ["Job", "pre-upgrade", { uid: "b" }, "after a failure"],
  ["Job", "pre-install", { run: 2, image: "2" }, "after a failure"],
  ["Job", "post-install", { uid: "b", namespace: "restored" }, "after a failure"],
  ["Job", "pre-delete", {}, "never"],
  ["Job", "pre-delete", { image: "2" }, "after a failure"],
  ["ConfigMap", "pre-install", {}, "never"],
  ["ConfigMap", "pre-install", { siblingImage: "2" }, "always"],
])("a %s for %s is due again with %j: %s", ([kind, event, change, expected]) => {
  const [before, after] = [usual, { ...usual, ...change }].map((each) => runOfHook(kind, event, each));
  const ifSameId = before?.attempt === after?.attempt ? "never" : "after a failure";
  expect(before?.id === after?.id ? ifSameId : "always").toBe(expected);
});
