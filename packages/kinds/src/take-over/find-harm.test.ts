import type { Difference } from "@slipway/objects";
import { expect, test } from "vitest";
import { findHarm } from "./find-harm.ts";

const removed = (path: string): Difference => ({ change: "removed", path, before: "a" });
const added = (path: string): Difference => ({ change: "added", path, after: "a" });

test.for([
  ["", "ConfigMap", removed("data.MODE"), true],
  ["", "ConfigMap", added("data.MODE"), false],
  ["", "Service", added("spec.selector.tier"), true],
  ["", "Service", removed('metadata.annotations["cloud.example/scheme"]'), true],
  ["", "Service", removed('metadata.annotations["acme.example/last-applied"]'), false],
  ["acme.example", "Bucket", added("spec.region"), true],
  ["acme.example", "Bucket", removed("metadata.labels.team"), false],
] as const)("%s %s with %j is refused: %s", ([group, kind, difference, isRefused]) => {
  const ref = { group, version: "v1", kind, namespace: "team", name: "shop" };
  const change = {
    action: "adopt",
    ref,
    differences: [difference],
    restarts: false,
    lostValues: [],
    losesKeepMark: false,
  } as const;
  expect(findHarm([change], []) !== undefined).toBe(isRefused);
});
