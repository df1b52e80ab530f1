import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  equalFields,
  type FieldSet,
  formatFields,
  hasField,
  includesFields,
  intersectFields,
  NO_FIELDS,
  orderFields,
  singleField,
  subtractFields,
  subtractTrees,
  unionFields,
} from "./field-set.ts";
import { parseFieldSet } from "./parse-field-set.ts";

/** Few elements, so that sets meet. */
const element = fc.constantFrom("f:a", "f:b", 'k:{"name":"x"}', 'v:"x"');
const path = fc.array(element, { minLength: 1, maxLength: 4 });
const paths = fc.array(path, { maxLength: 8 });

function setOf(list: readonly (readonly string[])[]): FieldSet {
  return list.reduce((set, item) => unionFields(set, singleField(item)), NO_FIELDS);
}

function keyOf(item: readonly string[]): string {
  return item.join("/");
}

/** Every path that the tests can build, to compare a set with what its definition says. */
function membersOf(set: FieldSet, candidates: readonly (readonly string[])[]): string[] {
  return candidates.filter((item) => hasField(set, item)).map(keyOf);
}

describe("the algebra of field sets is that of sets of paths", () => {
  test.for([
    { name: "union", combine: unionFields, holds: (a: boolean, b: boolean) => a || b },
    { name: "intersection", combine: intersectFields, holds: (a: boolean, b: boolean) => a && b },
    { name: "difference", combine: subtractFields, holds: (a: boolean, b: boolean) => a && !b },
  ])("$name", ({ combine, holds }) => {
    fc.assert(
      fc.property(paths, paths, (left, right) => {
        const all = [...left, ...right];
        const inLeft = new Set(left.map(keyOf));
        const inRight = new Set(right.map(keyOf));
        const expected = all.filter((item) => holds(inLeft.has(keyOf(item)), inRight.has(keyOf(item))));
        const result = combine(setOf(left), setOf(right));
        expect(membersOf(result, all)).toEqual(expected.map(keyOf));
        // Nothing else is in it: the same set comes from the expected paths.
        expect(equalFields(result, setOf(expected))).toBe(true);
      }),
    );
  });

  test("trees are subtracted with all that is below", () => {
    fc.assert(
      fc.property(paths, paths, (left, right) => {
        const isRemoved = (item: readonly string[]): boolean =>
          right.some((other) => other.every((part, index) => item[index] === part));
        const result = subtractTrees(setOf(left), setOf(right));
        expect(equalFields(result, setOf(left.filter((item) => !isRemoved(item))))).toBe(true);
      }),
    );
  });

  test("a set includes another if nothing is left of the other without it", () => {
    fc.assert(
      fc.property(paths, paths, (left, right) => {
        const [a, b] = [setOf(left), setOf(right)];
        expect(includesFields(a, b)).toBe(equalFields(subtractFields(b, a), NO_FIELDS));
      }),
    );
  });

  test("what changes nothing returns its argument", () => {
    fc.assert(
      fc.property(paths, (list) => {
        const set = setOf(list);
        expect(unionFields(set, set)).toBe(set);
        expect(subtractFields(set, NO_FIELDS)).toBe(set);
        expect(subtractTrees(set, singleField(["f:other"]))).toBe(set);
        expect(parseFieldSet(set)).toBe(set);
      }),
    );
  });
});

test("members stand in Kubernetes' order: the node, fields, keys by value, values by type", () => {
  const set = parseFieldSet({
    "v:true": {},
    'v:"b"': {},
    "v:10": {},
    "v:9": {},
    'k:{"port":443}': {},
    'k:{"port":80}': { "f:port": {}, ".": {} },
    "f:b": {},
    "f:a": {},
  });
  expect(JSON.stringify(orderFields(set ?? NO_FIELDS))).toBe(
    '{"f:a":{},"f:b":{},"k:{\\"port\\":80}":{".":{},"f:port":{}},"k:{\\"port\\":443}":{},"v:9":{},"v:10":{},' +
      '"v:\\"b\\"":{},"v:true":{}}',
  );
});

test("paths print as in conflicts, the fields of a node first", () => {
  const set = parseFieldSet({
    "f:spec": {
      "f:ports": { 'k:{"protocol":"TCP","port":80}': { ".": {}, "f:name": {} } },
      "f:size": {},
      "f:tags": { 'v:"a\\"b"': {} },
    },
  });
  expect(formatFields(set ?? NO_FIELDS).paths).toEqual([
    ".spec.size",
    '.spec.ports[port=80,protocol="TCP"]',
    '.spec.ports[port=80,protocol="TCP"].name',
    '.spec.tags[="a\\"b"]',
  ]);
});

test.for([
  { about: "a mark for the node alone is a leaf", tree: { "f:a": { ".": {} } }, expected: { "f:a": {} } },
  { about: "the root has no path", tree: { ".": {}, "f:a": {} }, expected: { "f:a": {} } },
  { about: "elements of later versions are skipped", tree: { "x:1": {}, "f:a": {} }, expected: { "f:a": {} } },
  { about: "keys are sorted", tree: { 'k:{"b":1,"a":2}': {} }, expected: { 'k:{"a":2,"b":1}': {} } },
  { about: "an element without a type", tree: { a: {} }, expected: undefined },
  { about: "a key that is no JSON", tree: { "k:{": {} }, expected: undefined },
  { about: "a node that is no object", tree: { "f:a": 1 }, expected: undefined },
])("reading FieldsV1: $about", ({ tree, expected }) => {
  expect(parseFieldSet(tree)).toEqual(expected);
});

test("a null in what clients send as fields is an empty set, and stays none", () => {
  expect(parseFieldSet({ "f:data": null })).toEqual({ "f:data": {} });
});
