import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { fakePass, nowMs, object, recordOf, type Scene, withMetadata } from "../../../../../tests/support/fake-pass.ts";
import { awaitedGrantsAnnotation, formatAwaitedGrants } from "../../record/grant.ts";
import { judgeUniqueValueWish } from "./request-values.ts";

const shop = { definition: "shops.acme.example", namespace: "n", name: "shop" };
const inner = { ...shop, definition: "inners.acme.example", name: "x" };
const wish = { instance: shop, value: "host=a", child: refOf(object("Service/a")) };

/** The instance, after the one with that uid has found the value taken. */
function awaitedBy(uid: string): Scene {
  const instance = object("Shop/shop");
  const annotations = { [awaitedGrantsAnnotation]: formatAwaitedGrants(withMetadata(instance, { uid }), [wish.value]) };
  return { instance: withMetadata(instance, { annotations }) };
}

test.for<[string, object | number, Scene, string]>([
  ["it holds", shop, {}, "granted"],
  ["another instance holds", { ...shop, name: "other" }, {}, "taken"],
  ["an instance that it nests holds", inner, { records: [recordOf(object("Inner/x"))] }, "granted"],
  [
    "an instance holds that it has yet to adopt",
    inner,
    { records: [recordOf(object("Inner/x"), { uid: "" })] },
    "taken",
  ],
  ["nobody holds", 0, {}, "free"],
  ["it awaited in the backup, 599 seconds without the hold", 599, awaitedBy("earlier"), "taken"],
  ["it awaited in the backup, ten minutes without the hold", 600, awaitedBy("earlier"), "free"],
  ["it awaits, just after the hold was deleted", 1, awaitedBy("Shop/shop"), "taken"],
  ["it awaits, 15 seconds after the hold was deleted", 15, awaitedBy("Shop/shop"), "free"],
])("an instance's wish for a value that %s", async ([, holderOrSeconds, scene, availability]) => {
  const grants =
    typeof holderOrSeconds === "number"
      ? { get: () => undefined, missedSinceMs: () => nowMs - holderOrSeconds * 1000 }
      : { get: () => ({ grantees: [{ ...holderOrSeconds, children: [] }] }) };
  const { parent, kind } = fakePass({ ...scene, options: { grants } });
  expect(await judgeUniqueValueWish(wish, parent.object, kind)).toMatchObject({ availability });
});
