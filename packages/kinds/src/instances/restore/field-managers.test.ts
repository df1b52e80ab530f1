import type { KubernetesObject } from "@slipway/objects";
import { fieldsOf, treeOf, uniteFields } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { object, ownedBy, parent, withMetadata } from "../../../../../tests/support/fake-pass.ts";
import { labelPathsOf } from "../../record/owners.ts";
import { isRestoredWith, reclaimPatch } from "./field-managers.ts";

const labels = labelPathsOf(parent).map(treeOf).reduce(uniteFields);
const data = { "f:data": { "f:a": {} } };
const entry = (manager: string, fieldsV1: object, operation = "Update") => ({
  apiVersion: "v1",
  manager,
  operation,
  fieldsV1,
});
const managedBy = (...managedFields: object[]) => object("ConfigMap/a", {}, { labels: parent.labels, managedFields });
const [own, restorer] = [parent.fieldManager, entry("velero", { ...labels, ...data })];

test.for<[string, KubernetesObject, string[] | undefined, object?]>([
  ["is the instance's already", managedBy(entry(own, labels, "Apply")), undefined],
  ["a tool has restored", managedBy(restorer), [own], labels],
  ["somebody has edited since", managedBy(restorer, entry("kubectl-edit", data)), [own, "kubectl-edit"], labels],
  ["has no managers", managedBy(), [own], labels],
  [
    "has the marks of a former namespace",
    withMetadata(managedBy(entry("former", data, "Apply")), { labels: {} }),
    [own],
    { ...labels, ...data },
  ],
])("the managers of an object that %s", ([, live, managers, ownFields]) => {
  const patch = reclaimPatch(live, parent, [{ ...parent, fieldManager: "former" }]);
  const { value } = (patch?.find(({ path }) => path === "/metadata/managedFields") ?? {}) as {
    value?: { manager: string }[];
  };
  expect(value?.map(({ manager }) => manager)).toEqual(managers);
  expect(value && fieldsOf(value.slice(0, 1) as never)).toEqual(ownFields);
});

test.for<[string, KubernetesObject, boolean]>([
  ["the tool that has restored the instance", managedBy(restorer), true],
  ["an operator", managedBy(entry("operator", labels)), false],
  ["that tool, and has another owner", ownedBy(object("Store/a"), managedBy(restorer)), false],
])("whether an object is restored with its instance if it has the labels from %s", ([, live, expected]) => {
  const instance = withMetadata(parent.object, { managedFields: [entry("velero", {})] });
  expect(isRestoredWith(live, { ...parent, object: instance })).toBe(expected);
});
