import { expect, test } from "vitest";
import { PassCache, type PassInputs, RenderCache } from "./pass-cache.ts";

const object = (metadata = {}, status = {}) => ({ apiVersion: "v1", kind: "A", metadata, status });
const at = (resourceVersion: string) => object({ resourceVersion });
const inputs: PassInputs = {
  generation: 1,
  spec: "{}",
  revision: "a",
  definitionGeneration: 1,
  lookupChanges: 0,
  instance: object({}),
  objects: [at("1"), at("2")],
  watchFailure: undefined,
};

test.for([
  [{}, true],
  [{ objects: [at("2"), at("1")] }, true],
  [{ instance: object({ resourceVersion: "9" }) }, true],
  [{ instance: object({ labels: { a: "b" } }) }, false],
  [{ generation: 2 }, false],
  [{ spec: '{"port":1}' }, false],
  [{ revision: "b" }, false],
  [{ definitionGeneration: 2 }, false],
  [{ lookupChanges: 1 }, false],
  [{ objects: [at("1"), at("3")] }, false],
  [{ objects: [at("1")] }, false],
  [{ watchFailure: "lost" }, false],
  [{ instance: object({ annotations: { a: "b" } }) }, false],
  [{ instance: object({ finalizers: ["a"] }) }, false],
  [{ instance: object({ deletionTimestamp: "2030-01-01T00:00:00Z" }) }, false],
  [{ instance: object({}, { edited: true }) }, false],
] as const)("after the change %j, a pass can be skipped: %s", ([change, canSkip]) => {
  const cache = new PassCache();
  cache.save(inputs, 0, undefined);
  expect(cache.canSkip({ ...inputs, ...change }, 1e12)).toBe(canSkip);
});

test("a pass is not skipped at first, once it is due, or after one that did not finish", () => {
  const cache = new PassCache();
  expect(cache.canSkip(inputs, 0)).toBe(false);
  cache.save(inputs, 0, 1000);
  cache.update(inputs);
  expect([cache.canSkip(inputs, 499), cache.canSkip(inputs, 500)]).toEqual([true, false]);
  cache.clear();
  expect(cache.canSkip(inputs, 0)).toBe(false);
});

const child = (name: string, resourceVersion: string) => object({ name, resourceVersion });
const known = { secrets: {}, observed: [child("read", "1"), child("other", "2")] };
const reads = [
  { question: { sort: "observed", group: "", kind: "A", namespace: "", name: "read" }, digest: "1", bytes: 0 },
  { question: { sort: "labels" }, digest: "", bytes: 0 },
] as const;

test.for([
  ["nothing", {}, "2", "kept"],
  ["a child that it has not read", { observed: [child("read", "1"), child("other", "3")] }, "2", "kept"],
  ["a child that it has read", { observed: [child("read", "3"), child("other", "2")] }, "2", undefined],
  ["annotations that it has not read", { annotations: { a: "b" } }, "2", "kept"],
  ["labels that it has read", { labels: { a: "b" } }, "2", undefined],
  ["its Secret", {}, "3", undefined],
  ["the spec", { generation: 2 }, "2", undefined],
  ["the fields that the same generation shows", { spec: '{"port":1}' }, "2", undefined],
  ["a lookup", { lookupChanges: 1 }, "2", undefined],
] as const)("a render, after a change of %s", ([, change, secret, wanted]) => {
  const cache = new RenderCache<string>();
  cache.save(inputs, [at("2")], reads, "kept");
  expect(cache.get({ ...inputs, ...change }, [at(secret)], () => ({ ...known, ...change }))).toBe(wanted);
});
