import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

test("componentstatuses tell whether the storage is well", async () => {
  await using cluster = await startTestCluster();
  const all = "/api/v1/componentstatuses";
  const { json, headers } = await cluster.request("GET", all);
  const conditions = [{ type: "Healthy", status: "True", message: "ok" }];
  expect(json()).toMatchObject({ kind: "ComponentStatusList", items: [{ metadata: { name: "storage" }, conditions }] });
  expect(String(headers.warning)).toContain("deprecated");
  expect((await cluster.request("GET", `${all}/storage`)).json()).toMatchObject({ conditions });
  expect((await cluster.request("GET", `${all}/scheduler`)).status).toBe(404);
  expect((await cluster.request("POST", all, { body: { metadata: { name: "x" } } })).status).toBe(405);
});
