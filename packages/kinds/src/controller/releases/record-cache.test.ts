import { expect, test } from "vitest";
import { InformerStore } from "../../../../controller/src/informer-store.ts";
import { InstanceCache, packInstance } from "../../instances/cache/instance-cache.ts";
import { RolloutRecordCache } from "./record-cache.ts";

const rollout = { revision: "new", waves: 2, wave: ["x/a", "x/deleted"] };
const [morning, evening, nextDay] = ["01T08", "01T20", "02T08"].map((time) => new Date(`2026-01-${time}:00:00Z`));

test.each([
  ["an instance of the wave moves", { a: "new" }, {}, evening, true],
  ["another instance changes, and keeps its revision", { b: "new" }, {}, evening, true],
  ["an instance of the wave is deleted", { a: undefined }, {}, evening, false],
  ["a deleted instance of the wave is ordered anew", { deleted: "" }, {}, evening, false],
  ["a moved instance is ordered anew", { b: "old" }, {}, evening, false],
  ["an instance is ordered", { c: "" }, {}, evening, false],
  ["the definition is edited", {}, { metadata: { generation: 2 } }, evening, false],
  ["the next wave begins", {}, { status: { revision: "new", rollout: { ...rollout, wave: ["x/c"] } } }, evening, false],
  ["a day has passed", {}, {}, nextDay, false],
])("whether a record is kept when %s", (_, changes, edit, now, isKept) => {
  const store = new InformerStore();
  const cache = new RolloutRecordCache(new InstanceCache(store));
  const report = (revisions: Record<string, string | undefined>, resourceVersion: string) => {
    for (const [name, revision] of Object.entries(revisions)) {
      const metadata = { namespace: "x", name, uid: name, resourceVersion };
      const packed = packInstance({ apiVersion: "v1", kind: "Site", metadata, status: { revision: revision ?? "" } });
      store[revision === undefined ? "deleted" : "changed"](packed);
    }
  };
  report({ a: "old", b: "new" }, "1");
  const definition = { metadata: { generation: 1 }, spec: {}, status: { revision: "new", rollout } };
  const first = cache.get(definition as never, "old", [], morning as Date);
  report(changes, "2");
  expect(cache.get({ ...definition, ...edit } as never, "old", [], now as Date) === first).toBe(isKept);
});
