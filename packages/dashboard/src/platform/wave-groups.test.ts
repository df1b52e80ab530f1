import type { TreeRow } from "@slipway/kinds/release";
import { expect, test } from "vitest";
import { groupByWave } from "./wave-groups.ts";

function row(standing: TreeRow["standing"], wave?: number): TreeRow {
  return { kind: "Site", definition: "sites.acme.example", key: "staff/shop", message: "", standing, wave };
}

function boxesOf(rows: readonly TreeRow[]): readonly string[] {
  return groupByWave(rows).map(({ title, isForecast, trees }) => `${title}${isForecast ? "?" : ":"} ${trees.length}`);
}

test("the boxes are in the order of time, and an instance whose wave is not known is put in none", () => {
  const behind = [2, 2, 1, undefined].map((wave) => row("behind", wave));
  expect(boxesOf([row("failed", 0), row("returned"), ...behind, row("left out"), row("updated")])).toEqual([
    "So far: 2",
    "Latest wave: 1",
    "Then? 1",
    "Then? 2",
    "Later: 1",
    "Left out: 1",
  ]);
});

test("the distant waves of 2,000 instances share a box", () => {
  const rows = Array.from({ length: 2000 }, (_, index) => row("behind", 1 + (index % 40)));
  expect(boxesOf(rows)).toEqual(["First wave? 50", ...Array(3).fill("Then? 50"), "Then about 36 more waves? 1800"]);
});
