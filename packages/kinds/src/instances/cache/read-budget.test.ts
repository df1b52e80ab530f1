import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ReadsTooLarge } from "../../render/render-failure.ts";
import { ReadBudget } from "./read-budget.ts";

test("renders share 64 MiB, and a tenant's large ones keep nobody else waiting", async () => {
  const budget = new ReadBudget();
  const running: { tenant: string; maxBytes: number; end(): void }[] = [];
  const start = (tenant: string, bytes: number) =>
    budget.run(tenant, 0, async (maxBytes) => {
      if (bytes > maxBytes) throw new ReadsTooLarge("RenderFailed", "too large");
      await new Promise<void>((end) => running.push({ tenant, maxBytes, end }));
    });
  await expect(start("a", 2 ** 25)).rejects.toThrow("too large");
  const all = [
    ...["a", "a", "a", "b", "c"].map((tenant) => start(tenant, 2 ** 20)),
    ...Array.from({ length: 200 }, () => start("small", 1)),
  ];
  await setImmediate();
  expect(running.reduce((sum, { maxBytes }) => sum + maxBytes, 0)).toBe(64 * 2 ** 20);
  expect(running.map(({ tenant }) => tenant).filter((tenant) => tenant !== "small")).toEqual(["a", "b"]);
  for (const { end } of running) await setImmediate(end());
  await Promise.all(all);
  expect(running).toHaveLength(205);
});
