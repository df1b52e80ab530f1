import fc from "fast-check";
import { expect, test } from "vitest";
import { BoundedCache } from "./bounded-cache.ts";

const cacheOfSizes = (): BoundedCache<number> => new BoundedCache<number>(10_000, (size) => size);

test("it never holds more than its limit, and never returns a value that was replaced", () => {
  const writes = fc.array(fc.tuple(fc.constantFrom(..."abcdefghij"), fc.nat(6_000)), { size: "medium" });
  fc.assert(
    fc.property(writes, (entries) => {
      const cache = cacheOfSizes();
      for (const [key, size] of entries) cache.set(key, size);
      let held = 0;
      for (const [key, newest] of new Map(entries)) {
        const size = cache.get(key);
        expect([newest, undefined]).toContain(size);
        held += size ?? 0;
      }
      expect(held).toBeLessThanOrEqual(10_000);
    }),
  );
});

test("an entry that is in use outlives any number of others", () => {
  const cache = cacheOfSizes();
  cache.set("used", 1_000);
  cache.set("unused", 1_000);
  for (let index = 0; index < 100; index++) {
    cache.set(String(index), 1_000);
    expect(cache.get("used")).toBe(1_000);
  }
  expect(cache.get("unused")).toBeUndefined();
});

test("an oversized entry is not cached and evicts nothing", () => {
  const cache = cacheOfSizes();
  const longKey = "k".repeat(6_000);
  cache.set("small", 1);
  cache.set(longKey, 1);
  expect([cache.get("small"), cache.get(longKey)]).toEqual([1, undefined]);
});
