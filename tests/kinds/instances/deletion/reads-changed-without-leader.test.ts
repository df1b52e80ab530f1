import { objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { patience } from "../../support/platform.ts";
import { embedded, usePlatform } from "../../support/sites.ts";

const platform = usePlatform(embedded);
const configMaps = { group: "", version: "v1", kind: "ConfigMap" };

test.each([
  [["listed"], ["extra"]],
  [
    ["listed", "extra"],
    ["extra AfterNextChange", "listed AfterNextChange"],
  ],
])("when %j go while no controller runs, the children are %j", async (deleted, expected) => {
  const kind = await platform().publish("mirror");
  for (const [name, labels] of Object.entries({ listed: { mirror: "" }, extra: {} })) {
    const metadata = { name, namespace: kind.namespace, labels };
    await platform().admin.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
  }
  const ref = await kind.order();
  await kind.reach(ref, "True Ready");
  await platform().controller[Symbol.asyncDispose]();
  for (const name of deleted) await platform().admin.delete(kind.at(configMaps, name));
  await platform().restart();
  const children = async () =>
    objectsAt(await kind.get(ref), "status", "children").map(({ name, prune = "" }) => `${name} ${prune}`.trim());
  await expect.poll(async () => (await children()).sort((a, b) => a.localeCompare(b)), patience).toEqual(expected);
});
