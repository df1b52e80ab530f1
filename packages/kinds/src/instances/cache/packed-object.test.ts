import { expect, test } from "vitest";
import { packedMayContain, packObject, packObjectBriefly, unpackObject } from "./packed-object.ts";

const object = (rest: object) => ({ apiVersion: "v1", kind: "Thing", metadata: { name: "a", labels: {} }, ...rest });

test.each([
  ["no further member", {}],
  ["an integer beyond 2^53", { spec: { size: 2n ** 60n + 1n } }],
  ["a text that looks like a cut", { data: { a: ',"spec":', "😀": "\ud800é" } }],
  ["more cuts than pieces", { spec: Array.from({ length: 50 }, (_, status) => ({ a: 1, status })) }],
  ["a piece too large to share", { data: { a: "x".repeat(2 ** 20) } }],
])("an object with %s comes back whole", (_, rest) => {
  expect(unpackObject(packObject(object(rest), undefined))).toEqual(object(rest));
  expect(unpackObject(packObjectBriefly(object(rest), undefined))).toEqual(object(rest));
});

test("a text is found in any piece", () => {
  const packed = packObject(object({ spec: { "slipway/unique": "" }, status: { last: "end" } }), undefined);
  expect(["slipway/unique", "end", "absent"].map((text) => packedMayContain(packed, text))).toEqual([
    true,
    true,
    false,
  ]);
});
