import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "./render.mjs";

test("no child names the namespace, so a restored copy cannot reach the original", async () => {
  const { children } = await render("database.ts", {});
  assert.doesNotMatch(JSON.stringify(children.map(({ metadata, ...rest }) => rest)), /team-a/);
});

test("the volume for dumps grows with the data", async () => {
  const { child } = await render("database.ts", { gigabytes: 20 });
  assert.equal(child("PersistentVolumeClaim").spec.resources.requests.storage, "20Gi");
});

test("a restore cannot name a file outside its claim", async () => {
  const restore = { claim: "old-dumps", file: "../etc/passwd" };
  await assert.rejects(render("database.ts", { restore }), /spec\.restore\.file/);
});
