import { expect, test } from "vitest";
import { printingCounts } from "./progress.ts";

test("a preview of ten minutes says a few times what it does, from its fifth second on", () => {
  let second = 0;
  const lines: string[] = [];
  const stderr = { write: (line: string) => lines.push(`${second} ${line}`) };
  const print = printingCounts("Site", { server: { now: () => new Date(second * 1000) }, stderr } as never);
  for (; second < 600; second++) print(Math.max(second - 10, 0), 600);
  expect(lines.slice(0, 2)).toEqual(["5 Site: reading 600 instances\n", "15 Site: checked 5 of 600 instances\n"]);
  expect(lines).toHaveLength(12);
});
