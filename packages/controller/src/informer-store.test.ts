import { ApiStatusError } from "@slipway/objects";
import { expect, test } from "vitest";
import { InformerStore } from "./informer-store.ts";

const object = (name: string, version: number) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, uid: name, resourceVersion: `${version}` },
});
const versions = (store: InformerStore) =>
  store.all().map(({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`);

test("a fresh list replaces the cache, although its versions are lower", () => {
  const store = new InformerStore();
  for (const name of ["changed", "deleted", "newer"]) store.changed(object(name, 90));
  store.complete();
  store.wrote(object("written", 91));
  store.removed(object("deleted", 90));

  store.listing?.();
  store.changed(object("changed", 5));
  store.changed(object("deleted", 6));
  store.deleted(object("newer", 90));
  store.complete();
  store.wrote(object("next", 7));
  expect(versions(store)).toEqual(["changed@5", "deleted@6", "next@7"]);
});

test("a write that overtakes the list stays", () => {
  const store = new InformerStore();
  store.changed(object("a", 1));
  store.listing?.();
  store.wrote(object("a", 3));
  store.changed(object("a", 2));
  store.complete();
  expect(versions(store)).toEqual(["a@3"]);
});

test("a write that the list is newer than stays only if the list has it", () => {
  const store = new InformerStore();
  store.listing?.();
  store.wrote(object("deleted", 2));
  store.wrote(object("listed", 3));
  store.wrote(object("later", 9));
  store.changed(object("listed", 3));
  store.listed?.("5");
  store.complete();
  store.wrote(object("answered late", 4));
  expect(versions(store)).toEqual(["listed@3", "later@9"]);
});

test("a fresh list reports what has changed and what was written meanwhile, but nothing else", () => {
  const store = new InformerStore();
  for (const name of ["same", "newer", "restored", "written"]) store.changed(object(name, 1));
  store.complete();
  store.wrote(object("written", 2));
  const told: unknown[] = [];
  store.onChange(({ metadata }) => told.push(metadata.name));

  store.listing?.();
  store.changed(object("same", 1));
  store.changed(object("newer", 3));
  store.changed({ ...object("restored", 1), data: { other: "content with the same version" } });
  store.changed(object("written", 2));
  store.changed(object("added", 4));
  store.complete();
  expect(told).toEqual(["newer", "restored", "written", "added"]);
  expect(store.all()).toHaveLength(5);
});

test("a written object stays in the cache when a list delivers that very object", () => {
  const store = new InformerStore();
  const written = object("written", 2);
  store.wrote(written);
  store.listing?.();
  store.changed(written);
  store.listed?.("2");
  store.complete();
  expect(versions(store)).toEqual(["written@2"]);
});

test("a 403 counts as a missing right only when it lasts", () => {
  const store = new InformerStore();
  const refusal = new ApiStatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    code: 403,
    reason: "Forbidden",
    message: "no",
  });
  const refuse = () => {
    store.failed(refusal);
    return store.isForbidden;
  };
  expect(Array.from({ length: 4 }, refuse)).toEqual([false, false, false, true]);
  store.complete();
  expect(Array.from({ length: 6 }, refuse).indexOf(true)).toBe(5);
});
