import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { listedScene, listing } from "../../support/listed-scene.ts";
import { patience } from "../../support/platform.ts";
import { embedded, usePlatform } from "../../support/sites.ts";

const platform = usePlatform(embedded);

// An object without properties takes any field in an apply, and the server then prunes it.
const having = (properties: JsonObject) => ({ type: "object", properties });

test.for<[string, string | boolean]>([
  ["runs", "x"],
  ["runs", false],
  ["is restarted", "x"],
])("a pruned field comes back with its schema while the controller %s: %s", async ([controller, old]) => {
  const inner = (await listedScene(platform())).kind;
  const { schema } = inner.definition.spec;
  const declare = async (fields: JsonObject) => {
    const spec = having({ ...schema.spec.properties, more: having(fields) });
    await inner.reach(await inner.republish({ schema: { ...schema, spec } }), "True Ready");
  };
  await declare({});
  const { kind, ref } = await listedScene(platform(), inner);
  const apiVersion = `${inner.kind.group}/v1`;
  await kind.ready(listing({ apiVersion, kind: "App", metadata: { name: "inner" }, spec: { more: { old } } }));
  const child = () => kind.child(inner.kind, "inner");
  expect((await child())?.spec.more).toEqual({});

  if (controller === "is restarted") await platform().restart();
  await declare({ old: { type: typeof old } });
  await expect.poll(async () => (await child())?.spec.more, patience).toEqual({ old });
  await kind.reach(ref, "True Ready");
  expect((await child())?.metadata.generation).toBe(2);
});
