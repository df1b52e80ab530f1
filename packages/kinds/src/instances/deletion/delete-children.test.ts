import { controllerRef } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { instanceAsParent } from "../../record/parent.ts";
import { nextChildrenToDelete } from "./delete-children.ts";

const entry = { apiVersion: "v1", operation: "Update" };
const type = { apiVersion: "v1", kind: "Pod" };
const children = Object.entries({ db: 0, nested: 0, web: 1 }).map(([name, order]) => ({
  ...type,
  namespace: "a",
  name,
  order,
}));
const metadata = { namespace: "a", name: "shop", uid: "app" };
const parent = instanceAsParent(
  { apiVersion: "acme.example/v1", kind: "App", metadata, status: { children } },
  "apps.acme.example",
);
const marks = {
  ownerReferences: [controllerRef(parent.object)],
  managedFields: [{ ...entry, manager: parent.fieldManager }],
};
const child = (name: string, more = {}) => ({ ...type, metadata: { namespace: "a", name, ...marks, ...more } });

const [db, web, nested] = [child("db"), child("web"), child("nested", { finalizers: ["slipway/hooks"] })];
const dump = child("dump", { annotations: { "slipway/hook-run": "pre-delete id attempt app" } });
const beyond = { namespace: undefined, ownerReferences: [] };

test.for<[string, KubernetesObject[], string[]]>([
  ["a hook's pod goes first", [db, web, dump], ["dump"]],
  ["a child goes before those that it waits for", [db, nested, web], ["web"]],
  ["an instance with hooks goes before its siblings", [db, nested], ["nested"]],
  ["an orphan stays, and holds up nothing", [db, child("web", { ownerReferences: [] })], ["db"]],
  ["an unrecorded dependent is left to Kubernetes", [child("other")], []],
  ["a cluster-scoped child needs no record", [db, child("wide", beyond)], ["db", "wide"]],
  ["a kept one stays", [child("wide", { ...beyond, annotations: { "helm.sh/resource-policy": "keep" } })], []],
  ["somebody else's stays", [child("wide", { ...beyond, managedFields: [] })], []],
])("%s", ([, objects, names]) => {
  expect(nextChildrenToDelete(objects, parent).map((each) => each.metadata.name)).toEqual(names);
});
