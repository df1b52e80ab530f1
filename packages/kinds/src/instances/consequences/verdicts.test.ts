import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { consequenceVerdicts } from "./verdicts.ts";

test("the manual has the table that the controller decides by", () => {
  const page = readFileSync(new URL("../../../../../docs/reference/data.md", import.meta.url), "utf8");
  const withCodeNames = page.replaceAll("| kept ", "| withheld ").replaceAll("| warned ", "| said ");
  const rows = [...withCodeNames.matchAll(/\| `(\w+)` \| (\w+) \| (\w+) \| (\w+) \| (\w+) \| (\w+) \|$/gm)];
  const table = rows.map(([, reason, code, rollback, undo, edit, other]) => [
    reason,
    { code, rollback, undo, edit, other },
  ]);
  expect(Object.fromEntries(table)).toEqual(consequenceVerdicts);
});
