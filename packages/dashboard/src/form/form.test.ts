import { type JsonObject, mergePatch } from "@slipway/objects";
import fc from "fast-check";
import { expect, test } from "vitest";
import { changesBetween, clashes, patchOf } from "./changes.ts";
import { fieldIdFor, idOf } from "./problems.ts";
import { type Schema, withDefaults, withoutDefaults } from "./schema.ts";
import { labelOf, masked, plainMessage } from "./wording.ts";
import { fromYaml, toYaml } from "./yaml-text.ts";

const schema: Schema = {
  properties: {
    replicas: { type: "integer", default: 2 },
    limits: {
      default: { cpu: "1", memory: "1Gi" },
      properties: { cpu: { type: "string" }, memory: { type: "string" } },
    },
    users: {
      default: {},
      additionalProperties: {
        properties: { roles: { type: "array", items: { type: "string" }, default: ["read"] }, extra: {} },
      },
    },
  },
};

test("an order leaves out the defaults, and the server fills in what the form showed", () => {
  const shown = { replicas: 2, limits: { cpu: "2", memory: "1Gi" }, users: { app: { roles: ["read"] } } };
  const sent = withoutDefaults(shown, schema);
  expect(sent).toEqual({ limits: { cpu: "2", memory: "1Gi" }, users: { app: {} } });
  expect(withDefaults(sent, schema)).toEqual(shown);
});

test("the patch of the changes turns one spec into the other", () => {
  const key = fc.constantFrom("a", "b", "a.b", "constructor");
  const leaf = fc.oneof(fc.nat(2), fc.array(fc.nat(1), { maxLength: 2 }));
  const spec = fc.dictionary(key, fc.oneof(leaf, fc.dictionary(key, leaf))) as fc.Arbitrary<JsonObject>;
  fc.assert(
    fc.property(spec, spec, (before, after) => {
      expect(changesBetween(mergePatch(before, patchOf(changesBetween(before, after))), after)).toEqual([]);
      expect(patchOf(changesBetween(before, structuredClone(before)))).toEqual({});
    }),
  );
});

test("only different changes to one field, or to a field and its parent, clash", () => {
  const saved = { a: 1, b: 1, c: 1, d: { e: 1 } };
  const mine = changesBetween(saved, { a: 2, b: 2, c: 2, d: { e: 2 } });
  const theirs = changesBetween(saved, { a: 1, b: 2, c: 3 });
  expect(clashes(mine, theirs).map(({ path }) => path.join("."))).toEqual(["c", "d.e"]);
});

test.for([
  ["spec.replicas", ["replicas"]],
  ["spec.users[a.b].roles[0]", ["users", "a.b", "roles", "0"]],
  ["spec.users.a.extra.deep", ["users", "a", "extra"]],
  ["spec.unknown", []],
] as const)("a problem with %s is shown at the nearest field", ([field, path]) => {
  expect(fieldIdFor(field, schema, { users: { a: {}, "a.b": { roles: ["x"] } } })).toBe(idOf(path));
});

test("YAML is read as kubectl reads it, and text stays text", () => {
  expect(fromYaml("a: yes\nb: 2026-01-01")).toEqual({ a: true, b: "2026-01-01" });
  const texts = { a: "yes", b: "010", c: "2026-01-01", d: "", e: "x\ny\n" };
  expect(fromYaml(toYaml(texts))).toEqual(texts);
});

test("labels are words, and credentials are dots", () => {
  expect(["storageClass", "externalIPs", "cpu"].map(labelOf)).toEqual(["Storage class", "External IPs", "CPU"]);
  expect(masked({ users: [{ name: "a", password: "b" }] })).toEqual({ users: [{ name: "a", password: "••••••••" }] });
});

test.for([
  ['Invalid value: "string": spec.replicas in body must be of type integer: "string"', "Must be a whole number."],
  ["Invalid value: 21: spec.replicas in body should be less than or equal to 20", "Must be less than or equal to 20."],
  ['Invalid value: "a: b": storageClass is immutable', "storageClass is immutable."],
  ["Required value", "This is required."],
  ['Unsupported value: "x": supported values: "y"', 'Unsupported value: "x": supported values: "y"'],
] as const)("%s is put plainly", ([message, plain]) => {
  expect(plainMessage(message)).toBe(plain);
});
