import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { JsonObject } from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import { describe, expect, test } from "vitest";
import { decodeMessage } from "../../packages/apiserver/src/generic/go/protobuf/decode-message.ts";
import { openEnvelope } from "../../packages/apiserver/src/generic/go/protobuf/envelope.ts";
import { printTypedObject, readTypedObject } from "../../packages/apiserver/src/generic/go/typed-object.ts";
import { findTestData, locateTestData } from "../support/test-data.ts";

/** An object with all fields of its type, in both of its forms. */
interface Example {
  readonly type: string;
  readonly object: JsonObject;
  /** Base64. */
  readonly protobuf: string;
}

/** Kubernetes' own test data; the generator in `tools` can write it. */
const name = "suites/kubernetes-objects.json.gz";
const file = locateTestData(name);
const all: readonly Example[] = file === undefined ? [] : JSON.parse(gunzipSync(readFileSync(file)).toString());
const examples = all.filter(({ type }) => findType(type) !== undefined);

test("there are examples of all kinds", (context) => {
  findTestData(name, context);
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
