import type { JsonObject } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import fc from "fast-check";
import { expect, test } from "vitest";
import { appliedFields } from "./applied-fields.ts";
import { objectType } from "./field-type.ts";
import { giveUpFields } from "./give-up-fields.ts";

const text = { type: "string" };
const fields = {
  size: text,
  tags: { type: "object", additionalProperties: text },
  limits: { type: "object", properties: { cpu: text, memory: text } },
  ports: {
    type: "array",
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["name"],
    items: { type: "object", required: ["name"], properties: { name: text, port: text, protocol: text } },
  },
};

/** In v2, every field of the spec has a longer name. */
function renamed(spec: object, apiVersion: string): JsonObject {
  const suffix = apiVersion === "test/v2" ? "Renamed" : "";
  return Object.fromEntries(Object.entries(spec).map(([name, value]) => [name.replace("Renamed", "") + suffix, value]));
}

const typeOf = (apiVersion: string) =>
  objectType(
    parseStructuralSchema({
      type: "object",
      properties: { spec: { type: "object", properties: renamed(fields, apiVersion) } },
    }).schema,
  );

const convert = ({ spec, ...object }: JsonObject, apiVersion: string): JsonObject => ({
  ...object,
  apiVersion,
  ...(spec === undefined ? {} : { spec: spec && renamed(spec as JsonObject, apiVersion) }),
});

const some = (members: Record<string, fc.Arbitrary<unknown>>) => fc.record(members, { requiredKeys: [] });
const [x, full] = [fc.constant("x"), (value: object) => Object.keys(value).length > 0];
const part = some({
  size: x,
  tags: some({ a: x, b: x }).filter(full),
  limits: some({ cpu: x, memory: x }).filter(full),
  ports: fc
    .tuple(fc.subarray(["http", "dns"], { minLength: 1 }), some({ port: x, protocol: x }))
    .map(([names, rest]) => names.map((name) => ({ name, ...rest }))),
}).filter(full);

const object = {
  apiVersion: "test/v1",
  kind: "Widget",
  metadata: { name: "w" },
  spec: {
    size: "x",
    tags: { a: "x", b: "x" },
    limits: { cpu: "x", memory: "x" },
    ports: ["http", "dns"].map((name) => ({ name, port: "x", protocol: "x" })),
  },
};

function owner(spec: object, apiVersion: string) {
  return { apiVersion, fields: appliedFields({ spec: renamed(spec, apiVersion) }, typeOf(apiVersion)) };
}

test("a field stays for an owner who knows it by another name", () => {
  const owners = [owner({ tags: { a: "x" } }, "test/v1"), owner({ limits: { cpu: "x" } }, "test/v2")];
  const { spec } = giveUpFields(object, owner(object.spec, "test/v1"), owners, { typeOf, convert });
  expect(spec).toEqual({ tags: { a: "x" }, limits: { cpu: "x" } });
});

test("what is given up does not depend on the versions in which the managers wrote", () => {
  const version = fc.constantFrom("test/v1", "test/v2");
  const manager = fc.tuple(part, version);
  fc.assert(
    fc.property(manager, fc.array(manager, { minLength: 1, maxLength: 3 }), ([last, lastVersion], others) => {
      const result = (inVersion: (own: string) => string) =>
        giveUpFields(
          object,
          owner(last, inVersion(lastVersion)),
          others.map(([spec, own]) => owner(spec, inVersion(own))),
          { typeOf, convert },
        );
      expect(result((own) => own)).toEqual(result(() => "test/v1"));
    }),
    { numRuns: 100 },
  );
});
