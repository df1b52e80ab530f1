import { expect, test } from "vitest";
import { createRecord, formatRecord, isRecord, parseRecord, type RecordEntry, shardNames } from "./record.ts";

const set = { name: "shop", namespace: "shop" };

function entry(kind: string, name: string, rest: Partial<RecordEntry> = {}): RecordEntry {
  return { ref: { group: "rbac.authorization.k8s.io", version: "v1", kind, namespace: "", name }, uid: "u", ...rest };
}

test("a record is read back as it was written, whatever its names are", async () => {
  const record = createRecord([
    entry("ClusterRole", "a b"),
    entry("ClusterRole", "x:y_z", { generation: 4, fingerprint: "f" }),
    entry("ClusterRole", "日本\t\n/%", { uid: "new" }),
  ]);
  const { parent, shards } = await formatRecord(set, record, "1.0.0");
  expect(shards).toEqual([]);
  expect(isRecord(parent)).toBe(true);
  expect(new Map(parseRecord([parent]))).toEqual(new Map([...record].sort(([a], [b]) => (a < b ? -1 : 1))));
});

test("it is the parent of an empty ApplySet, as other tools look for it", async () => {
  const { parent } = await formatRecord(set, createRecord([entry("ClusterRole", "a")]), "1.0.0");
  expect(parent.metadata).toMatchObject({
    name: "slipway-shop",
    namespace: "shop",
    // sha256 of "slipway-shop.shop.ConfigMap." in base64url
    labels: { "applyset.kubernetes.io/id": expect.stringMatching(/^applyset-[A-Za-z0-9_-]{43}-v1$/) },
    annotations: {
      "applyset.kubernetes.io/tooling": "slipway/v1.0.0",
      "applyset.kubernetes.io/contains-group-kinds": "ClusterRole.rbac.authorization.k8s.io",
    },
  });
});

test("what does not fit into one ConfigMap is spread over several, which the parent names", async () => {
  const record = createRecord(
    Array.from({ length: 6_000 }, (_, index) => entry("ClusterRole", `${"n".repeat(200)}${index}`)),
  );
  const { parent, shards } = await formatRecord(set, record, "1.0.0");
  expect(shards.length).toBeGreaterThan(1);
  expect(shardNames(parent)).toEqual(shards.map(({ metadata }) => metadata.name));
  expect(parseRecord([parent, ...shards]).size).toBe(record.size);
});

test("a damaged record is refused, since pruning by half of it would be wrong", async () => {
  const { parent } = await formatRecord(set, createRecord([entry("ClusterRole", "a")]), "1.0.0");
  const damaged = { ...parent, data: { format: "1", objects: '["apps","v1"\n' } };
  expect(() => parseRecord([damaged])).toThrow("ConfigMap/shop/slipway-shop: the record of the set: line 1");
  expect(() => parseRecord([{ ...parent, data: { format: "2" } }])).toThrow("Use a newer version of slipway");
});

test("details are optional, follow the items that older versions read, and keep shared dependencies shared", async () => {
  const ref = (name: string) => ({ group: "batch", version: "v1", kind: "Job", namespace: "shop", name });
  const dependsOn = [...createRecord([{ ref: ref("c"), uid: "" }]).keys()];
  const record = createRecord([
    { ref: ref("a"), uid: "1", dependsOn, jobSpec: "hash", isComplete: true },
    { ref: ref("b"), uid: "2", generation: 1, fingerprint: "proof", dependsOn },
    { ref: ref("c"), uid: "3", generation: 1, fingerprint: "proof" },
  ]);
  const { parent } = await formatRecord({ name: "shop", namespace: "shop" }, record, "1");
  expect(parent.data).toEqual({
    format: "1",
    objects:
      '["batch","v1","Job","shop","a","1",null,null,{"dependsOn":[2],"jobSpec":"hash","isComplete":true}]\n' +
      '["batch","v1","Job","shop","b","2",1,"proof",{"dependsOn":0}]\n' +
      '["batch","v1","Job","shop","c","3",1,"proof"]\n',
  });
  expect(parseRecord([parent])).toEqual(record);
});
