import { expect, test } from "vitest";
import { instance } from "../../../../../tests/support/one-kind.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { instanceIdOf } from "../../record/parent.ts";
import { Forest } from "../decide/trees.ts";
import { kindsOf } from "../stored/kind.ts";
import { describeKindOrder } from "./describe-order.ts";

const parents: Record<string, string | undefined> = { Cache: "Front", Store: "Shop", Front: "Shop", Shop: undefined };

function oneShop(dependencies: readonly string[]) {
  const facts = Object.entries(parents).map(([name, parent]) => {
    const creates = Object.keys(parents).filter((each) => parents[each] === name);
    const place = parent ? { parentId: instanceIdOf({ namespace: "a", name: "x" }, parent) } : { dependencies };
    const definition = { metadata: { name }, spec: { group: "g", kind: name, creates } } as unknown as KindDefinition; // only what links read
    return { definition, instances: [{ ...instance("a/x"), ...place }] };
  });
  const kinds = kindsOf(facts);
  return { kinds, forest: new Forest(kinds) };
}

test.for([
  { title: "inner kinds go first", changed: "Shop Cache", notes: ["in this order: Cache, Shop."] },
  { title: "one kind needs no note", changed: "Store", dependencies: ["g/Front g/Store"], notes: [] },
  {
    title: "a dependency also orders what the later kind nests",
    changed: "Shop Front Store Cache",
    dependencies: ["g/Front g/Store"],
    notes: ["in this order: Store, Cache, Front, Shop.", "Front rolls out after Store"],
  },
  {
    title: "a cycle is ignored",
    changed: "Front Store",
    dependencies: ["g/Front g/Store", "g/Store g/Front"],
    notes: ["in this order", "of Store on Front is ignored", "of Front on Store is ignored"],
  },
  {
    title: "a retired field makes two releases",
    changed: "Shop Store Cache",
    retiring: "Store",
    notes: ["first Shop through all stages, and then Cache and Store.", "in this order: Cache, Store."],
  },
])("$title", ({ changed, retiring = "", dependencies = [], notes }) => {
  const shop = oneShop(dependencies);
  const named = (names: string) => shop.kinds.filter(({ name }) => names.includes(name));
  expect(describeKindOrder(shop, named(changed), named(retiring)).notes).toEqual(
    notes.map((each) => expect.stringContaining(each)),
  );
});
