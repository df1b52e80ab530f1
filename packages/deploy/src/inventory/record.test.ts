import { formatObjectKey } from "@slipway/objects";
import { expect, test } from "vitest";
import { parseHookState } from "./hook-state.ts";
import {
  createRecord,
  formatRecord,
  isRecord,
  isSameRecord,
  parseRecord,
  type RecordEntry,
  type SetRecord,
  shardNames,
} from "./record.ts";

const set = { name: "shop", namespace: "shop" };

function entry(kind: string, name: string, rest: Partial<RecordEntry> = {}): RecordEntry {
  return { ref: { group: "rbac.authorization.k8s.io", version: "v1", kind, namespace: "", name }, uid: "u", ...rest };
}

test("a record is read back as it was written, whatever its names are", () => {
  const record = createRecord([
    entry("ClusterRole", "a b"),
    entry("ClusterRole", "x:y_z", { generation: 4, fingerprint: "f" }),
    entry("ClusterRole", "日本\t\n/%", { uid: "new" }),
  ]);
  const { parent, shards } = formatRecord(set, record, "1.0.0");
  expect(shards).toEqual([]);
  expect(isRecord(parent)).toBe(true);
  expect(new Map(parseRecord([parent]))).toEqual(new Map([...record].sort(([a], [b]) => (a < b ? -1 : 1))));
});

test("it is the parent of an empty ApplySet, as other tools look for it", () => {
  const { parent } = formatRecord(set, createRecord([entry("ClusterRole", "a")]), "1.0.0");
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

test("what does not fit into one ConfigMap is spread over several, which the parent names", () => {
  const record = createRecord(
    Array.from({ length: 6_000 }, (_, index) => entry("ClusterRole", `${"n".repeat(200)}${index}`)),
  );
  const { parent, shards } = formatRecord(set, record, "1.0.0");
  expect(shards.length).toBeGreaterThan(1);
  expect(shardNames(parent)).toEqual(shards.map(({ metadata }) => metadata.name));
  expect(parseRecord([parent, ...shards]).size).toBe(record.size);
});

test("a damaged record is refused, since pruning by half of it would be wrong", () => {
  const { parent } = formatRecord(set, createRecord([entry("ClusterRole", "a")]), "1.0.0");
  const damaged = { ...parent, data: { format: "1", objects: '["apps","v1"\n' } };
  expect(() => parseRecord([damaged])).toThrow("ConfigMap/shop/slipway-shop: the record of the set: line 1");
});

test("a record or its hooks in a newer format are refused with one code", () => {
  const { parent } = formatRecord(set, createRecord([]), "1.0.0");
  const tooNew = expect.objectContaining({
    code: "DATA_FORMAT_TOO_NEW",
    message: expect.stringMatching(/^ConfigMap\/shop\/slipway-shop: .* has format "?2"?\. Use a newer version/),
  });
  expect(() => parseRecord([{ ...parent, data: { format: "2" } }])).toThrow(tooNew);
  expect(() => parseHookState({ ...parent, data: { hooks: '{"format":2}' } })).toThrow(tooNew);
});

test("details are optional, follow the items that older versions read, and keep shared dependencies shared", () => {
  const ref = (name: string) => ({ group: "batch", version: "v1", kind: "Job", namespace: "shop", name });
  const dependsOn = [...createRecord([{ ref: ref("c"), uid: "" }]).keys()];
  const record = createRecord([
    { ref: ref("a"), uid: "1", dependsOn, jobSpec: "hash", isComplete: true },
    { ref: ref("b"), uid: "2", generation: 1, fingerprint: "proof", dependsOn },
    { ref: ref("c"), uid: "3", generation: 1, fingerprint: "proof" },
  ]);
  const { parent } = formatRecord({ name: "shop", namespace: "shop" }, record, "1");
  expect(parent.data).toEqual({
    format: "1",
    objects:
      '["batch","v1","Job","shop","a","1",null,null,{"dependsOn":[2],"jobSpec":"hash","isComplete":true}]\n' +
      '["batch","v1","Job","shop","b","2",1,"proof",{"dependsOn":0}]\n' +
      '["batch","v1","Job","shop","c","3",1,"proof"]\n',
  });
  expect(parseRecord([parent])).toEqual(record);
});

test("two records are the same exactly if they are stored as the same text", () => {
  const [a, b, absent] = ["a", "b", "absent"].map((name) => formatObjectKey(entry("ClusterRole", name).ref));
  const variants: Partial<RecordEntry>[] = [
    {},
    { uid: "other" },
    { fingerprint: "g" },
    { generation: 2 },
    { ref: { ...entry("ClusterRole", "c").ref, version: "v2" } },
    { jobSpec: "j" },
    { jobSpec: "j", isComplete: true },
    ...[[], [a], [a, absent], [a, b], [b]].map((keys) => ({ dependsOn: keys as RecordEntry["dependsOn"] })),
  ];
  const others = [entry("ClusterRole", "a"), entry("ClusterRole", "b")];
  const records = [
    createRecord(others),
    ...variants.map((rest) =>
      createRecord([...others, entry("ClusterRole", "c", { generation: 1, fingerprint: "f", ...rest })]),
    ),
  ];
  const textOf = (index: number) => JSON.stringify(formatRecord(set, records[index] as SetRecord, "1.0.0"));
  for (const [left, x] of records.entries()) {
    for (const [right, y] of records.entries()) {
      expect(isSameRecord(x, y, { ignoresGenerations: false }), `${left}, ${right}`).toBe(
        textOf(left) === textOf(right),
      );
    }
  }
  expect(isSameRecord(records[1] as SetRecord, records[4] as SetRecord, { ignoresGenerations: true })).toBe(true);
});
