import { expect, test } from "vitest";
import { treesOf } from "./instance-trees.ts";

/** `db<site` is the row `db` with the owner `site`. */
const rowOf = (text: string) => ({ uid: text.split("<")[0], ownerUid: text.split("<")[1] });

test.for([
  ["nested instances follow their parent", "app<site blog db<site site", ["blog", "site -app -db"]],
  ["they do so at any depth", "app<site cache<app db<site site", ["site -app --cache -db"]],
  ["a row whose parent is not listed is a root", "app<site cache<app", ["app -cache"]],
  ["rows that own each other are listed once", "a<b b<a c<c", ["a -b", "c"]],
] as const)("%s", ([, rows, expected]) => {
  const trees = treesOf(rows.split(" ").map(rowOf));
  expect(trees.map((tree) => tree.map(({ depth, uid }) => "-".repeat(depth) + uid).join(" "))).toEqual(expected);
});
