import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { render } from "./render.mjs";

const skip = spawnSync("helm", ["version"]).error !== undefined && "helm is not on the PATH";

test("the chart's server gets its size, and does not run as root", { skip }, async () => {
  const { child, status } = await render("cache.ts", { megabytes: 128 });
  const [{ args, securityContext }] = child("StatefulSet").spec.template.spec.containers;
  assert.deepEqual(args, ["--memory-limit=128"]);
  assert.equal(securityContext.runAsNonRoot, true);
  assert.equal(child("Secret"), undefined);
  assert.equal(status.address, "shop:11211");
});
