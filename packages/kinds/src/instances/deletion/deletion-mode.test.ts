import { controllerRef } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { instanceAsParent } from "../../record/parent.ts";
import { type DeletionFacts, type DeletionMode, deletionModeOf } from "./deletion-mode.ts";

const entry = { apiVersion: "v1", operation: "Update" };
const instance = { apiVersion: "acme.example/v1", kind: "App", metadata: { namespace: "a", name: "shop", uid: "app" } };
const crd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  name: "apps.acme.example",
  uid: "crd",
};
const { labels, fieldManager } = instanceAsParent(instance, crd.name);

function child(more: object = {}, holder = "app"): KubernetesObject {
  const fieldsV1 = { "f:metadata": { "f:ownerReferences": { 'k:{"uid":"crd"}': {} } } };
  const managedFields = [
    { ...entry, manager: fieldManager },
    { ...entry, manager: `slipway-owner.v1.${holder}.child`, fieldsV1 },
  ];
  const metadata = { namespace: "a", name: "main", uid: "child", labels, managedFields, ...more };
  return { apiVersion: "v1", kind: "ConfigMap", metadata };
}

const ownerReferences = [controllerRef(instance), crd];
const [owned, held, free] = [child({ ownerReferences }), child({ ownerReferences: [crd] }), child()];
const hook = child({ ownerReferences, name: "dump", annotations: { "helm.sh/hook": "pre-delete" } });
const kept = child({ name: "kept", annotations: { "helm.sh/resource-policy": "keep" } });
const wide = child({ namespace: undefined });

type More = { finalizers?: string[]; sawOrphaning?: boolean; hadChild?: boolean };

test.for<[string, KubernetesObject[], DeletionFacts["anchor"], DeletionMode, More?]>([
  ["in the background", [owned], "owned", "cascade"],
  ["during a foreground deletion", [held], "owned", "collecting", { finalizers: ["foregroundDeletion"] }],
  ["after a foreground deletion", [held], "missing", "cascade"],
  ["after one that has not reached the anchor", [held], "owned", "cascade"],
  ["after one that has taken the children", [kept], "missing", "collected", { hadChild: true }],
  ["after one of an instance without children", [], "missing", "cascade"],
  ["during orphaning", [owned], "owned", "orphan", { finalizers: ["orphan"] }],
  ["after orphaning", [held], "orphaned", "orphan"],
  ["after orphaning that only the watch has shown", [held], "missing", "orphan", { sawOrphaning: true }],
  ["after orphaning without an anchor", [free], "missing", "orphan"],
  ["after orphaning, although a late write has owned a child", [owned], "orphaned", "orphan"],
  ["in the foreground after orphaning", [held], "orphaned", "orphan", { finalizers: ["foregroundDeletion"] }],
  ["with one child that was disowned by hand", [owned, free], "owned", "cascade"],
  ["with only a hook that is owned", [hook, free], "missing", "orphan"],
  ["with nothing but a hook", [hook], "missing", "cascade"],
  ["with children that never have an owner", [kept, wide], "owned", "cascade"],
  ["with such children, orphaned", [kept, wide], "orphaned", "orphan"],
  ["with a copy of its labels", [child({ managedFields: [] })], "owned", "cascade"],
  ["with the child of an earlier instance", [child({ ownerReferences: [crd] }, "earlier")], "missing", "orphan"],
  ["in the background, without the right to anchors", [owned], "unreadable", "cascade"],
  ["otherwise, without that right", [held], "unreadable", "unknown"],
])("the mode %s", ([, objects, anchor, mode, { finalizers, sawOrphaning = false, hadChild } = {}]) => {
  const children = hadChild ? [{ apiVersion: "v1", kind: "ConfigMap", namespace: "a", name: "main" }] : [];
  const parent = instanceAsParent(
    { ...instance, metadata: { ...instance.metadata, finalizers }, status: { children } },
    crd.name,
  );
  expect(deletionModeOf({ parent, objects, anchor, sawOrphaning })).toBe(mode);
});
