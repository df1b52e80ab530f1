import { expect, test } from "vitest";
import type { FieldType } from "./field-type.ts";
import { mergeApplied } from "./merge-applied.ts";

const items = { scalar: "string" } as const;
const set: FieldType = {
  list: { isAtomic: false, keys: [], items, defaultOf: () => undefined, identified: new WeakMap() },
};

// Each letter is an item. Upper case stands for the items of others.
test.for([
  { rule: "others' items stay between their neighbours", live: "XaYbZ", applied: "ab", merged: "XaYbZ" },
  { rule: "a new item stands directly before the next that exists", live: "aXb", applied: "anb", merged: "aXnb" },
  { rule: "new items at the end follow everything", live: "aX", applied: "anm", merged: "aXnm" },
  { rule: "an item that would break the applied order goes to the end", live: "aXbY", applied: "ba", merged: "XbYa" },
  { rule: "and takes all later ones with it", live: "abcX", applied: "bac", merged: "bXac" },
  { rule: "a new item fills the place of a duplicate", live: "aXaY", applied: "an", merged: "aXnY" },
])("$rule", ({ live, applied, merged }) => {
  expect(mergeApplied([...live], [...applied], set)).toEqual([...merged]);
});
