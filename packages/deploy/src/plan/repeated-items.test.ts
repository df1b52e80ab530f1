import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { findRepeatedItems } from "./repeated-items.ts";

const service = (...ports: readonly JsonObject[]): KubernetesObject => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "a" },
  spec: { ports },
});

test("items that differ in their key only by what the server fills in are one", () => {
  expect(findRepeatedItems(service({ port: 80 }, { port: 81 }, { port: 80, protocol: "TCP", name: "b" }))).toEqual([
    'spec.ports[0] and [2]: both have port 80, protocol "TCP"',
  ]);
  expect(findRepeatedItems(service({ port: 53, protocol: "TCP" }, { port: 53, protocol: "UDP" }))).toEqual([]);
});

test("also deep inside, and in lists of plain values", () => {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "a", finalizers: ["x.io/f", "x.io/f"] },
    spec: { containers: [{ name: "a", env: [{ name: "B" }, { name: "B" }] }] },
  };
  expect(findRepeatedItems(pod)).toEqual([
    'metadata.finalizers[0] and [1]: both have the value "x.io/f"',
    'spec.containers[0].env[0] and [1]: both have name "B"',
  ]);
});
