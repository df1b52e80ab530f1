import type { JsonObject } from "@slipway/objects";
import { findKind } from "@slipway/objects/kubernetes";
import { expect, test } from "vitest";
import { findBuiltInErrors } from "./find-errors.ts";

const service = (ports: readonly JsonObject[], metadata: JsonObject = { name: "web" }): JsonObject => ({
  apiVersion: "v1",
  kind: "Service",
  metadata,
  spec: { ports },
});

test.for<[rule: string, object: JsonObject, fields: string[]]>([
  ["nothing is wrong without a namespace", service([{ port: 80 }]), []],
  ["a generated name is not there yet", service([{ port: 80 }], { generateName: "web-" }), []],
  ["a default taken from a wrong value is not told", service([{ port: 80_000 }]), ["spec.ports[0].port"]],
  [
    "each wrong value is told",
    service([
      { name: "a", port: 80_000 },
      { name: "b", port: 80_001 },
    ]),
    ["spec.ports[0].port", "spec.ports[1].port"],
  ],
])("%s", ([, object, fields]) => {
  const kind = findKind("", "v1", "Service");
  expect(kind && findBuiltInErrors(object, kind).map(({ field }) => field)).toEqual(fields);
});
