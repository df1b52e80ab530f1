import { expect, test } from "vitest";
import { parseInstanceKey } from "../../definition/names.ts";
import {
  formatRolloutRecord,
  type RecordedInstances,
  rolloutAnnotation,
  rolloutRecordOf,
} from "../../definition/rollout-record.ts";
import { backupRecordOf, statusAfterRestore } from "./backup.ts";

const empty = { revision: "new", completedRevisions: ["old"], withdrawn: [], rollout: undefined, instances: [] };
const definitionWith = (instances: readonly RecordedInstances[]) => ({
  metadata: { annotations: { [rolloutAnnotation]: formatRolloutRecord({ ...empty, instances }) } },
  spec: { rollout: { hold: ["held"] } },
  status: { revision: "new" },
});
const record = (before: readonly RecordedInstances[], running: Record<string, string>) => {
  const instances = Object.entries(running).map(([key, revision]) => ({
    key,
    namespace: parseInstanceKey(key).namespace,
    revision,
  }));
  return backupRecordOf(definitionWith(before) as never, instances, "old", new Date("2026-03-01T12:00:00Z"));
};
const a = { revision: "new", keys: ["x/a"] };

test.for([
  { title: "on the stable revision", before: [a], running: { "x/a": "old" }, wanted: [] },
  { title: "on another revision", before: [], running: { "x/a": "new" }, wanted: [a] },
  { title: "that is held", before: [], running: { "held/a": "old" }, wanted: [{ revision: "old", keys: ["held/a"] }] },
  { title: "that is deleted", before: [a], running: {}, wanted: [{ ...a, absentSince: "2026-03-01" }] },
  {
    title: "that is restored, and has no status yet",
    before: [{ ...a, absentSince: "2026-02-01" }],
    running: { "x/a": "" },
    wanted: [a],
  },
  {
    title: "that was deleted 30 days ago",
    before: [{ ...a, absentSince: "2026-01-30" }],
    running: {},
    wanted: [{ ...a, absentSince: "2026-01-30" }],
  },
  { title: "that was deleted before that", before: [{ ...a, absentSince: "2026-01-29" }], running: {}, wanted: [] },
])("the record of an instance $title", ({ before, running, wanted }) => {
  expect(record(before, running).instances).toEqual(wanted);
});

test("the record stays the same while a wave moves", () => {
  const definition = {
    ...definitionWith([]),
    status: { revision: "new", rollout: { revision: "new", wave: ["x/a"] } },
  };
  for (const revision of ["", "old", "new"]) {
    const instances = [{ key: "x/a", namespace: "x", revision }];
    expect(backupRecordOf(definition as never, instances, "old", new Date()).instances).toEqual([a]);
  }
});

test("the record of many instances fits into an annotation, and keeps those that are held", () => {
  const many = Object.fromEntries(Array.from({ length: 20_000 }, (_, index) => [`a-namespace/name-${index}`, "new"]));
  const found = record([], { ...many, "held/z": "old" });
  expect(formatRolloutRecord(found).length).toBeLessThan(140_000);
  expect(found.instances[0]).toEqual({ revision: "old", keys: ["held/z"] });
});

test.each(['{"format":2,"revision":"new"}', "{", "[]"])("%s is not read as a record", (text) => {
  expect(rolloutRecordOf({ metadata: { annotations: { [rolloutAnnotation]: text } } } as never)).toBeUndefined();
});

const rejected = { revision: "new", stopped: { reason: "RevisionRejected", message: "" } } as const;
test.for([
  { title: "a first rollout", stored: { completedRevisions: [] }, published: "new", reason: undefined },
  { title: "a complete rollout", stored: { completedRevisions: ["old", "new"] }, published: "new", reason: undefined },
  {
    title: "a rollout under way",
    stored: { rollout: { revision: "new", waves: 2 } },
    published: "new",
    reason: "RolloutStopped",
  },
  { title: "a rejected revision", stored: { rollout: rejected }, published: "new", reason: "RevisionRejected" },
  {
    title: "code that is newer than the backup",
    stored: { completedRevisions: ["new"] },
    published: "newer",
    reason: "RolloutStopped",
  },
])("what stops $title after a restore", ({ stored, published, reason }) => {
  expect(statusAfterRestore({ ...empty, ...stored }, published).rollout?.stopped?.reason).toBe(reason);
});
