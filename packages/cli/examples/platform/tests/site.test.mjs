import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "./render.mjs";

const shop = { image: "shop:1", migrate: ["./migrate"] };

test("the migration and the server use the Site's own database", async () => {
  const { child } = await render("site.ts", shop);
  const { name } = child("Database").metadata;
  assert.equal(child("WebApp").spec.envFrom, name);
  assert.deepEqual(child("Job").spec.template.spec.containers[0].envFrom, [{ secretRef: { name } }]);
  assert.equal(child("Cache"), undefined);
});

test("the server learns the address of a Cache", async () => {
  const { child } = await render("site.ts", { ...shop, cache: {}, env: [{ name: "CACHE_ADDRESS", value: "old" }] });
  const value = `${child("Cache").metadata.name}:11211`;
  assert.deepEqual(child("WebApp").spec.env, [{ name: "CACHE_ADDRESS", value }]);
});

test("a name that is too long for the Database is refused before anything is created", async () => {
  await assert.rejects(render("site.ts", shop, { name: "a".repeat(50) }), /at most 49 characters/);
});
