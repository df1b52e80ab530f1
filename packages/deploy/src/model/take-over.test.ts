import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { afterTakeOver, forgetPatch, takeOverPatch, versionPatch } from "./take-over.ts";

const manager = "slipway/shop/shop";

function entry(name: string, operation: "Apply" | "Update", fieldsV1: JsonObject, rest: JsonObject = {}): JsonObject {
  return {
    manager: name,
    operation,
    apiVersion: "v1",
    time: "2026-01-01T00:00:00Z",
    fieldsType: "FieldsV1",
    fieldsV1,
    ...rest,
  };
}

function configMap(managedFields: readonly JsonObject[], data: JsonObject = {}): KubernetesObject {
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a", namespace: "shop", resourceVersion: "7", managedFields },
    data,
  };
}

const lastApplied = {
  "f:metadata": { "f:annotations": { ".": {}, "f:kubectl.kubernetes.io/last-applied-configuration": {} } },
};
const kubectl = entry("kubectl-client-side-apply", "Update", {
  ...lastApplied,
  "f:data": { ".": {}, "f:a": {}, "f:b": {} },
});
const edited = entry("kubectl-edit", "Update", { "f:data": { "f:c": {} } });

test("the fields of kubectl apply become those of the set; people's edits stay theirs", () => {
  const patch = takeOverPatch(configMap([kubectl, edited]), { manager, from: new Set() });
  expect(patch).toEqual([
    { op: "replace", path: "/metadata/managedFields", value: [{ ...kubectl, manager, operation: "Apply" }, edited] },
    { op: "replace", path: "/metadata/resourceVersion", value: "7" },
  ]);
});

test("named managers are taken over, too, and fields of several become one set", () => {
  const own = entry(manager, "Apply", { "f:data": { "f:d": {} } });
  const patch = takeOverPatch(configMap([own, kubectl, edited]), { manager, from: new Set(["kubectl-edit"]) });
  const [replace] = patch ?? [];
  expect(replace).toMatchObject({
    value: [{ manager, fieldsV1: { "f:data": { "f:a": {}, "f:b": {}, "f:c": {}, "f:d": {} } } }],
  });
});

test("without former managers nothing is patched", () => {
  expect(takeOverPatch(configMap([edited]), { manager, from: new Set() })).toBeUndefined();
});

test("after a take-over, what only the former manager held is gone", () => {
  const live = configMap([kubectl, edited], { a: "1", b: "2", c: "3" });
  const applied = configMap([entry(manager, "Apply", { "f:data": { "f:a": {} } }), kubectl, edited], {
    a: "1",
    b: "2",
    c: "3",
  });
  expect(afterTakeOver(applied, live, { manager, from: new Set() }).data).toEqual({ a: "1", c: "3" });
});

test("a set that forgets an object leaves its fields to nobody", () => {
  const own = entry(manager, "Apply", { "f:data": { "f:a": {} } });
  expect(forgetPatch(configMap([own, edited]), manager)?.[0]).toMatchObject({ value: [edited] });
  expect(forgetPatch(configMap([own]), manager)?.[0]).toMatchObject({ value: [{}] });
  expect(forgetPatch(configMap([edited]), manager)).toBeUndefined();
});

test("every manager moves to a new version at once", () => {
  expect(versionPatch(configMap([kubectl, edited]), "v1")).toBeUndefined();
  expect(versionPatch(configMap([kubectl, edited]), "v2")?.[0]).toMatchObject({
    value: [{ apiVersion: "v2" }, { apiVersion: "v2" }],
  });
});
