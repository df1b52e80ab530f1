import { expect, test } from "vitest";
import { decodeMessage } from "./decode-message.ts";
import { encodeMeta, encodeWatchFrame } from "./encode-meta.ts";
import { openEnvelope } from "./envelope.ts";
import { layoutOf, readText, readWire } from "./wire.ts";

function field(message: Uint8Array, number: number): Uint8Array {
  const [values] = readWire(message, layoutOf([["field", { numbers: [number], form: "always", type: "bytes" }]]));
  return values?.[0] as Uint8Array;
}

test("a watch frame has its length, the event type and all of the metadata", () => {
  const metadata = {
    name: "é",
    generation: 9_007_199_254_740_993n,
    deletionTimestamp: "2026-01-01T00:00:00Z",
    deletionGracePeriodSeconds: 0,
    labels: { b: "", a: "1" },
    finalizers: ["x", "y"],
    ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid: "u", controller: false }],
    managedFields: [{ manager: "m", fieldsV1: { "f:spec": {} } }],
  };
  const type = { apiVersion: "meta.k8s.io/v1", kind: "PartialObjectMetadata" };
  const frame = encodeWatchFrame("MODIFIED", { ...type, metadata });
  const event = frame.subarray(4);
  expect(Buffer.from(frame).readUInt32BE()).toBe(event.length);
  expect(readText(field(event, 1))).toBe("MODIFIED");
  const { raw, ...sentType } = openEnvelope(field(field(event, 2), 1));
  expect(sentType).toEqual(type);
  expect(decodeMessage(field(raw, 1), "meta.v1.ObjectMeta")).toEqual(metadata);
});

test("a Status keeps its causes", () => {
  const status = {
    metadata: {},
    status: "Failure",
    code: 422,
    details: { retryAfterSeconds: 1, causes: [{ field: "spec", message: "wrong" }] },
  };
  expect(
    decodeMessage(openEnvelope(encodeMeta({ apiVersion: "v1", kind: "Status", ...status })).raw, "meta.v1.Status"),
  ).toEqual(status);
});
