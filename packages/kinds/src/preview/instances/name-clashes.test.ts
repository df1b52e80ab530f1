import { expect, test } from "vitest";
import { withNameClashes } from "./name-clashes.ts";

const creating = (instance: string, namespace: string) => {
  const ref = { group: "", version: "v1", kind: "ConfigMap", namespace, name: "common" };
  return { instance, changes: [{ action: "create", ref, differences: [], restarts: false }] } as const;
};

test("only the instances that want the same object fail", () => {
  const previews = withNameClashes([creating("a/blog", "a"), creating("b/shop", "b"), creating("a/shop", "a")]);
  const message = expect.stringContaining("ConfigMap/a/common is wanted by a/blog, a/shop");
  const failure = { reason: "NotOwned", message, isNew: true };
  expect(previews.map((each) => each.failure)).toEqual([failure, undefined, failure]);
});

test("a hook's name clashes with other instances, but not with its own child", () => {
  const shop = creating("a/shop", "a");
  const newHooks = [shop.changes[0].ref];
  expect(withNameClashes([{ ...shop, newHooks }])).toEqual([shop]);
  const previews = withNameClashes(["a/blog", "a/shop"].map((instance) => ({ instance, changes: [], newHooks })));
  expect(previews.map(({ failure }) => failure?.reason)).toEqual(["NotOwned", "NotOwned"]);
});
