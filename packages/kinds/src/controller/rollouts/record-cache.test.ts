import { expect, test } from "vitest";
import { RecordCache } from "./record-cache.ts";

const rollout = { revision: "new", waves: 2, wave: ["x/a"] };

test.each([
  ["an instance of the wave moves", { "x/a": "new" }, {}, true],
  ["an instance of the wave is deleted", { "x/a": undefined }, {}, false],
  ["a moved instance is ordered anew", { "x/b": "old" }, {}, false],
  ["the definition is edited", {}, { metadata: { generation: 2 } }, false],
  ["the next wave begins", {}, { status: { revision: "new", rollout: { ...rollout, wave: ["x/c"] } } }, false],
])("whether a record is kept when %s", (_, changes, edit, isKept) => {
  const revisions: Record<string, string | undefined> = { "x/a": "old", "x/b": "new" };
  let tell = (_key: string) => {};
  const cache = new RecordCache({
    onChange(listener: typeof tell) {
      tell = listener;
    },
    summaries: (keys = Object.keys(revisions)) =>
      keys.flatMap((key) => (revisions[key] ? [{ key, namespace: "x", revision: revisions[key] }] : [])),
  } as never);
  const definition = { metadata: { generation: 1 }, spec: {}, status: { revision: "new", rollout } };
  const first = cache.get(definition as never, "old", new Date());
  Object.assign(revisions, changes);
  for (const key of Object.keys(changes)) tell(key);
  expect(cache.get({ ...definition, ...edit } as never, "old", new Date()) === first).toBe(isKept);
});
