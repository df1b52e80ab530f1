import { expect, test } from "vitest";
import { namespaceOfLookup, selectorOf, sortListedObjects } from "./lookup-rules.ts";

const fixedReads = [{ resource: "configmaps", namespace: "platform" }];
const list = (selector: unknown) => ({ resource: "secrets", name: "", selector: JSON.stringify(selector) });

test.each([
  ["shop", [], undefined, "platform"],
  ["shop", [], "platform", "platform"],
  ["shop", [], "shop", undefined],
  ["shop", ["configmaps"], undefined, "shop"],
  ["shop", ["configmaps"], "platform", "platform"],
  ["shop", ["configmaps"], "other", undefined],
  ["", [], "other", undefined],
  ["", ["configmaps"], "other", "other"],
  ["", ["configmaps"], undefined, undefined],
])("an instance in %j that also reads %j and names %j reads in %j", (own, reads, namespace, expected) => {
  const place = namespaceOfLookup({ resource: "configmaps", name: "a", namespace }, true, {
    namespace: own,
    reads,
    fixedReads,
  });
  expect("namespace" in place ? place.namespace : undefined).toBe(expected);
});

test("a fixed namespace opens no other resource, and only a cluster-scoped instance lists everywhere", () => {
  const bounds = { namespace: "shop", reads: ["secrets"], fixedReads };
  expect(namespaceOfLookup({ ...list(""), namespace: "platform" }, true, bounds)).toHaveProperty("refusal");
  expect(namespaceOfLookup(list(""), false, bounds)).toHaveProperty("refusal");
  expect(namespaceOfLookup(list(""), true, bounds)).toEqual({ namespace: "shop" });
  expect(namespaceOfLookup(list(""), true, { ...bounds, namespace: "" })).toEqual({ namespace: "" });
});

test.each([
  ["", ""],
  ["b=2,a", "a,b=2"],
  [{ a: "1" }, "a in (1)"],
  [{ matchLabels: { a: "1" }, matchExpressions: [{ key: "b", operator: "DoesNotExist" }] }, "a in (1),!b"],
])("the selector %j is %j", (selector, text) => {
  expect(selectorOf(list(selector))).toMatchObject({ text });
});

test.each([
  ["a in"],
  [7],
  [{ a: null }],
  [{ a: "1),b notin (2" }],
  [{ matchLabel: { a: "1" } }],
  [{ matchExpressions: [{ key: "a", operator: "In" }] }],
  [{ matchExpressions: [{ key: "a", operator: "Is", values: ["1"] }] }],
])("the selector %j is refused", (selector) => {
  expect(selectorOf(list(selector))).toContain('list("secrets"): the selector is invalid');
});

test("a list is ordered by namespace and name, and has a limit", () => {
  const at = (namespace: string, name: string) => ({ apiVersion: "v1", kind: "Secret", metadata: { namespace, name } });
  expect(sortListedObjects(list(""), [at("a-b", "a"), at("a", "z"), at("a", "b")])).toEqual([
    at("a", "b"),
    at("a", "z"),
    at("a-b", "a"),
  ]);
  expect(sortListedObjects(list(""), Array(1000).fill(at("a", "a")))).toHaveLength(1000);
  expect(() => sortListedObjects(list(""), Array(1001).fill(at("a", "a")))).toThrow("the limit is 1000");
});
