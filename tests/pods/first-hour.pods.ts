import { expect, test } from "vitest";
import { countCommands } from "../tutorial/chapters.ts";
import { Reader } from "../tutorial/reader.ts";
import { namedContext, openNode } from "./cluster.ts";

// The page uses fixed names, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)("at most eight commands lead from the tarball to a Site that answers", async () => {
  await using cluster = await openNode();
  const reader = await Reader.withCluster(cluster);
  expect(await reader.follow(0, "curl")).toMatch(/v1$/m);
  expect(countCommands(reader.followed)).toBeLessThanOrEqual(8);
  expect(await cluster.run(["get", "pods", "-n", "slipway-kinds", "-o", "name"])).toBe("");
  await reader.follow(0);
  expect(await cluster.run(["get", "kinddefinitions,pvc", "-o", "name"])).toBe("");
  await reader.user.stopServers();
});
