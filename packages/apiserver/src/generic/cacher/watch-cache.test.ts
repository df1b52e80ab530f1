import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MirroredObjects } from "./mirrored-objects.ts";
import { ChangeLog } from "./watch-cache.ts";

const mebibyte = 1024 * 1024;
type Log = ChangeLog<{ readonly revision: number }>;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.runAllTimers().useRealTimers());

function logOf(count: number, bytes: number): Log {
  const log: Log = new ChangeLog();
  for (let revision = 1; revision <= count; revision++) log.add({ revision }, bytes);
  return log;
}

const kept = (log: Log): number => log.end - log.start;

test("a large history is kept for 75 seconds and gone after 150; a small one stays", () => {
  const [large, small] = [logOf(2, mebibyte), logOf(100, 1_000)];
  vi.advanceTimersByTime(74_000);
  expect(kept(large)).toBe(2);
  vi.advanceTimersByTime(76_000);
  expect([kept(large), kept(small)]).toEqual([0, 100]);
  expect([large.firstAfter(1), large.firstAfter(2)]).toEqual([undefined, large.end]);
  expect(vi.getTimerCount()).toBe(0);
});

test("the logs of all kinds share one limit, and the largest pay for it", () => {
  const modest = logOf(500, 1_000);
  const flooded = Array.from({ length: 20 }, () => logOf(30, mebibyte));
  expect(flooded.reduce((sum, log) => sum + kept(log), 0)).toBeLessThanOrEqual(96);
  expect(kept(modest)).toBe(500);
});

test.for([
  { length: 100, isKept: true },
  { length: mebibyte, isKept: false },
])("old versions of objects stored elsewhere count by their size: $length bytes", ({ length, isKept }) => {
  let version = 0;
  const objects = new MirroredObjects({
    resource: { group: "", resource: "a" },
    namespaced: false,
    version: () => version,
  });
  const spec = { notes: ["x".repeat(length)] };
  while (version < 100) {
    objects.put({ apiVersion: "v1", kind: "A", metadata: { name: "a", resourceVersion: String(++version) }, spec });
  }
  const key = { namespace: "", name: "a" };
  expect(objects.at(key, 1) !== undefined).toBe(isKept);
  expect(objects.at(key, 99)?.metadata.resourceVersion).toBe("99");
});
