import { expect, test } from "vitest";
import { FieldSetPool } from "./field-set-pool.ts";

test("equal sets are shared, whatever the order of their members", () => {
  const pool = new FieldSetPool();
  expect(pool.share({ "f:a": {}, "f:b": {} })).toBe(pool.share({ "f:b": {}, "f:a": {} }));
});

test("a few huge sets fill the pool, so deleted objects do not stay in memory", () => {
  const pool = new FieldSetPool();
  const share = (index: number) => pool.share({ [`f:${"k".repeat(200_000)}${index}`]: {} });
  const first = share(0);
  for (let index = 1; index < 10; index++) share(index);
  expect(share(0) === first).toBe(false);
});
