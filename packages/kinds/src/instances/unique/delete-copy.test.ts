import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import {
  annotated,
  fakePass,
  object,
  ownedBy,
  recordOf,
  withMetadata,
} from "../../../../../tests/support/fake-pass.ts";
import { deleteRestoredDuplicate } from "./delete-copy.ts";

const [service, store] = [object("Service/a"), object("Store/a")];
const kept = (base: KubernetesObject, finalizers: string[] = []) =>
  withMetadata(annotated(base, { "helm.sh/resource-policy": "keep" }), { finalizers });

test.for<[string, KubernetesObject, "is deleted" | "stays for its data" | "is no copy", ("applied" | "granted")?]>([
  ["a restored child", service, "is deleted"],
  ["one with a keep mark and a finalizer", kept(service, ["a"]), "is deleted"],
  ["a custom one with a keep mark", kept(store), "is deleted"],
  ["a custom one with a keep mark and a finalizer", kept(store, ["a"]), "stays for its data"],
  [
    "a cloud resource, even with slipway/prune",
    annotated({ ...store, spec: { forProvider: {} } }, { "slipway/prune": "true" }),
    "stays for its data",
  ],
  ["a Namespace", object("Namespace/a"), "stays for its data"],
  ["an operator's object with the same labels", ownedBy(store, service), "is no copy"],
  ["a child that the instance has applied", service, "is no copy", "applied"],
  ["the holder's own child", service, "is no copy", "granted"],
])("what happens to %s with a value that is held elsewhere", async ([, live, expected, relation]) => {
  const grantees = [{ namespace: "original", children: relation === "granted" ? [refOf(live)] : [] }];
  const writes: string[] = [];
  const childClient = { list: async () => ({ items: [] }), delete: async () => writes.push("delete") };
  const options = { grants: new Map([["host=a", { grantees }]]), childClient };
  const { parent, kind } = fakePass({ options, records: relation === "applied" ? [recordOf(live)] : [] });
  Object.assign(kind, { recordEvent: async (_: unknown, _type: string, reason: string) => writes.push(reason) });
  expect(await deleteRestoredDuplicate(live, "host=a", parent.object, kind)).toBe(expected === "stays for its data");
  expect(writes).toEqual(expected === "is deleted" ? ["delete", "ValueTaken"] : []);
});
