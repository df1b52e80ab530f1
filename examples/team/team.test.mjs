import assert from "node:assert/strict";
import { test } from "node:test";
import { renderKind } from "slipway/testing";

const render = (spec) => renderKind(new URL("team.ts", import.meta.url), { metadata: { name: "checkout" }, spec });

test("developers may edit, and viewers may view", async () => {
  const { children } = await render({ developers: ["backend", "frontend"], viewers: ["support"] });
  const groupsOf = (role) => children.find(({ roleRef }) => roleRef?.name === role).subjects.map(({ name }) => name);
  assert.deepEqual(groupsOf("edit"), ["backend", "frontend"]);
  assert.deepEqual(groupsOf("view"), ["support"]);
});

test("the size sets the quota of the team's namespace", async () => {
  const { children } = await render({ developers: ["backend"], size: "large" });
  const quota = children.find(({ kind }) => kind === "ResourceQuota");
  assert.equal(quota.metadata.namespace, "team-checkout");
  assert.equal(quota.spec.hard["requests.cpu"], "32");
});

test("a team without developers is refused", async () => {
  await assert.rejects(render({ developers: [] }), /spec\.developers/);
});
