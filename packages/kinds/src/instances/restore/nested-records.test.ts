import { expect, test, vi } from "vitest";
import { formatInstanceRecord, instanceRecordAnnotation } from "../../record/instance-record.ts";
import { instanceAsParent } from "../../record/parent.ts";
import { inheritBackupRecord } from "./nested-records.ts";

test.for([
  { isRestored: true, hasChild: true, inherits: true },
  { isRestored: true, hasChild: false, inherits: false },
  { isRestored: false, hasChild: true, inherits: false },
])("a new nested instance says whether it has taken a record: %j", async ({ isRestored, hasChild, inherits }) => {
  const [type, place] = [
    { apiVersion: "acme.example/v1", kind: "Site" },
    { namespace: "shop", name: "web" },
  ];
  const record = formatInstanceRecord({ ...place, uid: isRestored ? "former" : "outer", children: [] });
  const outer = { ...type, metadata: { ...place, uid: "outer", annotations: { [instanceRecordAnnotation]: record } } };
  const { labels } = instanceAsParent(outer, "sites.acme.example");
  const ownerReferences = [{ ...type, name: "web", uid: "outer", controller: true }];
  const inner = { ...type, kind: "Store", metadata: { ...place, uid: "inner", labels, ownerReferences } };
  const client = {
    kinds: async () => [{ group: "acme.example", version: "v1", kind: "Site", resource: "sites" }],
    get: async (ref: { kind: string }) => (ref.kind === "Site" ? outer : { metadata: { name: "sites.acme.example" } }),
    patch: vi.fn(async () => inner),
  };
  const children = { of: () => (hasChild ? [{ metadata: { ...place, labels } }] : []) };
  const kind = { name: "stores.acme.example", options: { client }, instances: { wrote() {} }, children };

  expect(await inheritBackupRecord(inner, [], kind as never)).toBe(inherits);
  expect(client.patch).toHaveBeenCalledTimes(inherits ? 1 : 0);
});
