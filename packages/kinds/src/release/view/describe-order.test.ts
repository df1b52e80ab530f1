import { expect, test } from "vitest";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { describeOrder } from "./describe-order.ts";

const kind = (name: string, ...creates: string[]) =>
  ({ metadata: { name }, spec: { group: "g", kind: name, creates } }) as unknown as KindDefinition;
const linked = [kind("Cache"), kind("Store"), kind("Front", "Cache"), kind("Shop", "Front", "Store")];
const named = (names: string) => linked.filter(({ spec }) => names.includes(spec.kind));

test.for([
  ["inner kinds go first", "Shop Cache", "", [], ["in this order: Cache, Shop."]],
  ["one kind needs no note", "Store", "", ["g/Front g/Store"], []],
  [
    "a dependency also orders what the later kind nests",
    "Shop Front Store Cache",
    "",
    ["g/Front g/Store"],
    ["in this order: Store, Cache, Front, Shop.", "Front rolls out after Store"],
  ],
  [
    "a cycle is ignored",
    "Front Store",
    "",
    ["g/Front g/Store", "g/Store g/Front"],
    ["in this order", "of Store on Front is ignored", "of Front on Store is ignored"],
  ],
  [
    "a retired field makes two releases",
    "Shop Store Cache",
    "Store",
    [],
    ["first Shop through all stages, and then Cache and Store.", "in this order: Cache, Store."],
  ],
] as const)("%s", ([, changed, retiring, dependencies, notes]) => {
  expect(describeOrder(linked, named(changed), named(retiring), [{ dependencies }]).notes).toEqual(
    notes.map((each) => expect.stringContaining(each)),
  );
});
