import { controllerRef } from "@slipway/controller";
import { expect, test } from "vitest";
import { instanceAsParent } from "../../record/parent.ts";
import { isRestoredWith } from "../restore/field-managers.ts";
import { generatedSecretWith } from "../secrets/generated-secret.ts";
import { nextOwners, type WantedOwners } from "./next-owners.ts";

const entry = { apiVersion: "v1", operation: "Update" };
const instance = {
  apiVersion: "acme.example/v1",
  kind: "App",
  metadata: { namespace: "a", name: "shop", uid: "app", finalizers: ["slipway/hooks"] },
};
const crd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  name: "apps.acme.example",
  uid: "crd",
};
const app = controllerRef(instance);
const other = { apiVersion: "v1", kind: "Service", name: "other", uid: "other" };
const abroad = { ...crd, uid: "of another cluster" };
const deletionTimestamp = "2026-01-01T00:00:00Z";
const deleted = { instance: { deletionTimestamp, finalizers: ["slipway/hooks"] } };
const kept = { child: { annotations: { "helm.sh/resource-policy": "keep" } } };

type Owners = (typeof other)[];
type More = { instance?: object; child?: object; crd?: object; holder?: string };

function scene(ownerReferences: Owners, more: More = {}) {
  const parent = instanceAsParent({ ...instance, metadata: { ...instance.metadata, ...more.instance } }, crd.name);
  const fieldsV1 = { "f:metadata": { "f:ownerReferences": { 'k:{"uid":"crd"}': {} } } };
  const manager = `slipway-owner.v1.${more.holder ?? "app"}.child`;
  const managedFields = [
    { ...entry, manager: parent.fieldManager },
    { ...entry, manager, fieldsV1 },
  ];
  const metadata = {
    namespace: "a",
    uid: "child",
    labels: parent.labels,
    managedFields,
    ownerReferences,
    ...more.child,
  };
  return { parent, live: { apiVersion: "v1", kind: "ConfigMap", metadata } };
}

test.for<[string, WantedOwners, Owners, Owners | undefined, More?]>([
  ["a child gains the CRD", "both", [app, other], [app, other, crd]],
  ["a held child needs no write", "both", [app, crd], undefined],
  ["a child without an owner gains none", "both", [], undefined],
  ["somebody else's dependent gains none", "both", [app], undefined, { child: { managedFields: [] } }],
  ["a child on its way out gains none", "both", [app], undefined, { child: { deletionTimestamp } }],
  ["a deleted CRD holds nothing", "both", [app, crd], [app], { crd: { deletionTimestamp } }],
  ["a child that becomes kept loses the CRD", "both", [crd], [], kept],
  ["the CRD goes with the hooks", "instance", [app, crd, other], [app, other]],
  ["a pass that has missed the deletion waits", "instance", [crd], undefined],
  ["a foreground deletion is undone", "both", [crd], [app, crd], deleted],
  ["it is undone without hooks too", "instance", [crd], [app], deleted],
  ["it is not undone for a kept child", "both", [crd], [], { ...deleted, ...kept }],
  ["it is not undone for a restored copy", "both", [crd], [], { ...deleted, child: { uid: "copy" } }],
  ["an orphan keeps only other owners", "orphan", [app, crd, other], [other], deleted],
  ["so does one that was created too late to be held", "orphan", [app, other], [other], deleted],
  ["an earlier instance's child is left to the sweep", "both", [crd], undefined, { ...deleted, holder: "earlier" }],
  ["an inherited child first loses the second owner", "both", [app, crd], [app], { holder: "earlier" }],
  ["so is a child from another cluster", "both", [app, abroad], [app]],
  ["so is a child from another kind", "both", [app, { ...crd, name: "sites.acme.example" }], [app]],
])("%s", ([, aim, before, after, more]) => {
  const { live, parent } = scene(before, more);
  const definition = { ...crd, metadata: { name: crd.name, uid: crd.uid, ...more?.crd } };
  expect(nextOwners(live, aim, parent, definition)).toEqual(after);
});

test("the CRD of another cluster is no sign that a restored child belongs to somebody else", () => {
  const { live, parent } = scene([app, abroad]);
  expect(isRestoredWith(live, parent)).toBe(true);
  expect(isRestoredWith(scene([app, abroad, other]).live, parent)).toBe(false);
});

test("a generated Secret is held only if the server tracks its field managers", () => {
  const { parent } = scene([]);
  const secret = generatedSecretWith(parent, {});
  const ownersWith = (managedFields: (typeof entry & { manager: string })[]) =>
    nextOwners({ ...secret, metadata: { ...secret.metadata, ownerReferences: [app], managedFields } }, "both", parent, {
      ...crd,
      metadata: crd,
    });
  expect(ownersWith([{ ...entry, manager: "slipway-controller" }])).toEqual([app, crd]);
  expect(ownersWith([])).toBeUndefined();
});
