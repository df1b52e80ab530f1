import { expect, test } from "vitest";
import { parseKey } from "../../definition/names.ts";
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
    namespace: parseKey(key).namespace,
    revision,
  }));
  return backupRecordOf(definitionWith(before) as never, instances, "old", new Date("2026-03-01T12:00:00Z"));
};
const a = { revision: "new", keys: ["x/a"] };

test.each([
  ["on the stable revision", [a], { "x/a": "old" }, []],
  ["on another revision", [], { "x/a": "new" }, [a]],
  ["that is held", [], { "held/a": "old" }, [{ revision: "old", keys: ["held/a"] }]],
  ["that is deleted", [a], {}, [{ ...a, absentSince: "2026-03-01" }]],
  ["that is restored, and has no status yet", [{ ...a, absentSince: "2026-02-01" }], { "x/a": "" }, [a]],
  ["that was deleted 30 days ago", [{ ...a, absentSince: "2026-01-30" }], {}, [{ ...a, absentSince: "2026-01-30" }]],
  ["that was deleted before that", [{ ...a, absentSince: "2026-01-29" }], {}, []],
])("the record of an instance %s", (_, before, running, wanted) => {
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
test.each([
  ["a first rollout", { completedRevisions: [] }, "new", undefined],
  ["a complete rollout", { completedRevisions: ["old", "new"] }, "new", undefined],
  ["a rollout under way", { rollout: { revision: "new", waves: 2 } }, "new", "RolloutStopped"],
  ["a rejected revision", { rollout: rejected }, "new", "RevisionRejected"],
  ["code that is newer than the backup", { completedRevisions: ["new"] }, "newer", "RolloutStopped"],
])("what stops %s after a restore", (_, stored, published, reason) => {
  expect(statusAfterRestore({ ...empty, ...stored }, published).rollout?.stopped?.reason).toBe(reason);
});
