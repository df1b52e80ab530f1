import { expect, onTestFinished, test, vi } from "vitest";
import { LookupWatches } from "./lookup-watches.ts";

const type = { group: "", version: "v1", kind: "ConfigMap" };

test("a watch that lists everything again tells only the readers of what has changed", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lists = [
    { same: "1", edited: "2", deleted: "3" },
    { same: "1", edited: "4" },
  ];
  async function* watch() {
    for (const [name, resourceVersion] of Object.entries((lists.length > 1 ? lists.shift() : lists[0]) ?? {})) {
      const metadata = { namespace: "a", name, uid: name, resourceVersion };
      yield { type: "ADDED", object: { apiVersion: "v1", kind: "ConfigMap", metadata } };
    }
    yield { type: "BOOKMARK", resourceVersion: "9", initialEventsEnd: true };
  }
  const told: string[] = [];
  const stop = new AbortController();
  const watches = new LookupWatches({ watch } as never, [{ ...type, resource: "configmaps" }] as never, stop.signal, {
    lookupChanged: (key) => told.push(key),
    stateChanged: () => {},
  });
  await vi.advanceTimersByTimeAsync(0);
  for (const name of ["same", "edited", "deleted"]) watches.add(`reads ${name}`, { ...type, namespace: "a", name });

  await vi.advanceTimersByTimeAsync(1_000);
  stop.abort();
  await watches.ended();
  expect(told).toEqual(["reads edited", "reads deleted"]);
});
