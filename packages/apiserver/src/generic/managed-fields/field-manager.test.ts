import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { KindFieldManager } from "./field-manager.ts";
import { keepTimes } from "./managed-fields.ts";

const text = { type: "string" };
const rawSchema: JsonObject = {
  type: "object",
  properties: {
    spec: {
      type: "object",
      properties: {
        kept: text,
        a: text,
        b: text,
        map: { type: "object", additionalProperties: text },
        set: { type: "array", "x-kubernetes-list-type": "set", items: text },
        items: {
          type: "array",
          "x-kubernetes-list-type": "map",
          "x-kubernetes-list-map-keys": ["name"],
          items: { type: "object", required: ["name"], properties: { name: text, value: text, other: text } },
        },
        atomic: { type: "array", items: text },
      },
    },
  },
};

function managerOf(schema: JsonObject, time = "2026-01-01T00:00:00Z"): KindFieldManager {
  const { schema: parsed } = parseStructuralSchema(schema);
  const apiVersion = "example.dev/v1";
  const host = { now: () => new Date(time) };
  return new KindFieldManager({ host, kind: "Thing", apiVersion, versions: [{ apiVersion, schema: parsed }] });
}

const fields = managerOf(rawSchema);

function thing(spec: JsonObject): KubernetesObject {
  return { apiVersion: "example.dev/v1", kind: "Thing", metadata: { name: "a" }, spec };
}

function apply(live: KubernetesObject | undefined, spec: JsonObject, manager: string, force = false): KubernetesObject {
  return fields.apply(live, thing(spec), { manager, force }) as KubernetesObject;
}

/** Has a field that nobody gives up. */
const created = fields.update(undefined, thing({ kept: "x" }), "creator");

function ownersOf({ metadata }: KubernetesObject): Record<string, unknown> {
  const entries = (metadata.managedFields ?? []) as readonly JsonObject[];
  return Object.fromEntries(entries.map(({ manager, fieldsV1 }) => [manager, fieldsV1]));
}

describe("an item of a list", () => {
  const shared = apply(
    apply(created, { items: [{ name: "x", value: "1" }] }, "one"),
    { items: [{ name: "x" }] },
    "two",
  );

  test("stays as long as anybody applies it, without the fields that nobody applies", () => {
    expect(apply(shared, {}, "one").spec).toEqual({ kept: "x", items: [{ name: "x" }] });
  });

  test("goes with its last owner, and takes along what nobody owns in it", () => {
    const filled = { ...shared, spec: { kept: "x", items: [{ name: "x", value: "1", other: "default" }] } };
    expect(apply(apply(filled, {}, "two"), {}, "one").spec).toEqual({ kept: "x" });
  });
});

test("an object that loses all its fields becomes null, which is refused unless it may be null", () => {
  expect(apply(apply(undefined, { a: "1" }, "one"), {}, "one").spec).toBeNull();
});

test("a schema that makes a list atomic gives the whole list to whoever owned a part of it", () => {
  const { properties } = rawSchema as { properties: { spec: { properties: JsonObject } } };
  const spec = {
    ...properties.spec,
    properties: { ...properties.spec.properties, set: { type: "array", items: text } },
  };
  const atomic = managerOf({ type: "object", properties: { spec } });
  const live = apply(undefined, { set: ["x"] }, "one");
  expect(ownersOf(live)).toEqual({ one: { "f:spec": { "f:set": { 'v:"x"': {} } } } });
  const options = { manager: "two", force: false };
  expect(() => atomic.apply(live, thing({ set: ["y"] }), options)).toThrow('conflict with "one": .spec.set');
});

test("managers of versions that are gone are forgotten", () => {
  const live = apply(undefined, { a: "1" }, "old");
  const entries = (live.metadata.managedFields ?? []) as readonly JsonObject[];
  const managedFields = entries.map((entry) => ({ ...entry, apiVersion: "example.dev/v1beta1" }));
  const stored = { ...live, metadata: { ...live.metadata, managedFields } };
  expect(ownersOf(apply(stored, { a: "2" }, "new"))).toEqual({ new: { "f:spec": { "f:a": {} } } });
});

test("kubectl takes over what it applied on the client side, and nothing that has changed since", () => {
  const lastApplied = JSON.stringify(thing({ a: "1", b: "1" }));
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": lastApplied };
  const sent = { ...thing({ a: "1", b: "1" }), metadata: { name: "a", uid: "u", annotations } };
  const live = fields.update(undefined, sent, "kubectl-client-side-apply");
  expect(() => apply(live, { a: "2" }, "somebody")).toThrow("Apply failed with 1 conflict");
  const applied = apply(live, { a: "2" }, "kubectl");
  expect(applied.spec).toEqual({ a: "2", b: "1" });
  expect(applied.metadata.annotations).toEqual({
    "kubectl.kubernetes.io/last-applied-configuration": `${JSON.stringify(thing({ a: "2" }))}\n`,
  });
  const changed = fields.update(live, { ...live, spec: { a: "3", b: "1" } }, "editor");
  expect(() => apply(changed, { a: "2", b: "2" }, "kubectl")).toThrow(
    'conflict with "editor" using example.dev/v1: .spec.a',
  );
});

/**
 * Few values, so that managers agree and disagree. No collection is empty: if an apply empties a list, Kubernetes removes
 * it, and the same apply then adds it again.
 */
const value = fc.constantFrom("x", "y");
const name = fc.constantFrom("p", "q", "r");
const anySpec: fc.Arbitrary<JsonObject> = fc.record(
  {
    a: value,
    b: value,
    map: fc.dictionary(name, value, { minKeys: 1, maxKeys: 3, noNullPrototype: true }),
    set: fc.uniqueArray(name, { minLength: 1 }),
    items: fc.uniqueArray(fc.record({ name, value, other: value }, { requiredKeys: ["name"] }), {
      minLength: 1,
      selector: (item) => item.name,
    }),
    atomic: fc.array(value, { maxLength: 2 }),
  },
  { requiredKeys: [] },
);
/** Whether the object passes validation: no map or list has become null. */
function isValid({ spec }: KubernetesObject): boolean {
  return !JSON.stringify(spec).includes("null");
}

const anyLive = fc
  .array(fc.tuple(anySpec, fc.constantFrom("one", "two")), { minLength: 1, maxLength: 4 })
  .map((applies) => applies.reduce<KubernetesObject>((live, [spec, by]) => apply(live, spec, by, true), created))
  .filter(isValid);

describe("whatever was applied before", () => {
  test("applying the same again changes nothing, not even times", () => {
    const later = managerOf(rawSchema, "2027-01-01T00:00:00Z");
    fc.assert(
      fc.property(anyLive, anySpec, (live, spec) => {
        const once = apply(live, spec, "one", true);
        fc.pre(isValid(once));
        const again = later.apply(once, thing(spec), { manager: "one", force: false }) as KubernetesObject;
        expect(keepTimes(again, once)).toEqual(once);
      }),
    );
  });

  test("what is applied is in the object, and a merge of it changes nothing more", () => {
    fc.assert(
      fc.property(anyLive, anySpec, (live, spec) => {
        const { spec: result = {} } = apply(live, spec, "one", true);
        const { items = [], set = [], ...plain } = spec as { items?: { name: string }[]; set?: string[] };
        expect(result).toMatchObject(plain);
        expect((result as { set?: string[] }).set ?? []).toEqual(expect.arrayContaining(set));
        const found = (result as { items?: { name: string }[] }).items ?? [];
        for (const item of items) expect(found.find((other) => other.name === item.name)).toMatchObject(item);
      }),
    );
  });

  test("only what conflicts needs force, and force takes exactly that away from others", () => {
    fc.assert(
      fc.property(anyLive, anySpec, (live, spec) => {
        const forced = apply(live, spec, "three", true);
        try {
          expect(apply(live, spec, "three")).toEqual(forced);
        } catch (error) {
          expect(error).toMatchObject({ status: { reason: "Conflict" } });
          expect(ownersOf(forced)).not.toMatchObject(ownersOf(live));
        }
      }),
    );
  });
});
