import assert from "node:assert/strict";
import { test } from "node:test";
import { lacksHelm, render } from "./render.mjs";

test("the chart's server gets its size, and does not run as root", { skip: lacksHelm }, async () => {
  const { child, status } = await render("cache.ts", { megabytes: 128 });
  const [{ args, securityContext }] = child("StatefulSet").spec.template.spec.containers;
  assert.deepEqual(args, ["--memory-limit=128"]);
  assert.equal(securityContext.runAsNonRoot, true);
  assert.equal(child("Secret"), undefined);
  assert.equal(status.address, "shop:11211");
});
