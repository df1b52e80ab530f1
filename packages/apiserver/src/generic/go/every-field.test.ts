import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { gunzipSync } from "node:zlib";
import type { JsonObject } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import { describe, expect, test } from "vitest";
import { decodeMessage } from "./protobuf/decode-message.ts";
import { openEnvelope } from "./protobuf/envelope.ts";
import { printTypedObject, readTypedObject } from "./typed-object.ts";

/** An object with all fields of its type, in both of its forms. */
interface Example {
  readonly type: string;
  readonly object: JsonObject;
  /** Base64. */
  readonly protobuf: string;
}

/** Kubernetes' own test data; the generator in `tools` writes it. */
const file = resolve(import.meta.dirname, "testdata/kubernetes-objects.json.gz");
const examples = (JSON.parse(gunzipSync(readFileSync(file)).toString()) as readonly Example[]).filter(
  ({ type }) => findType(type) !== undefined,
);

test("there are examples of all kinds", () => {
  expect(examples.length).toBeGreaterThan(60);
});

describe.for(examples)("every field of $type", ({ type, object, protobuf }) => {
  const { kind, apiVersion, ...members } = object;

  test("is read from protobuf", () => {
    const envelope = openEnvelope(Buffer.from(protobuf, "base64"));
    expect(envelope).toMatchObject({ kind, apiVersion });
    expect(JSON.stringify(decodeMessage(envelope.raw, type))).toBe(JSON.stringify(members));
  });

  test("is read from JSON, and printed in its place", () => {
    expect(readTypedObject(object, type, "body").unknown).toEqual([]);
    expect(JSON.stringify(printTypedObject(members, type))).toBe(JSON.stringify(members));
  });
});
