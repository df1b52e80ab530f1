import { rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Reader } from "../tutorial/reader.ts";
import { namedContext, openNode } from "./cluster.ts";

// The page uses fixed names, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)("the first hour leads from the tarball to a Site that answers", async () => {
  await using cluster = await openNode();
  const reader = await Reader.withCluster(cluster);
  // The page does not ask for helm, so one that always fails hides the machine's.
  const helm = join(await reader.user.folder("bin"), "helm");
  await rm(helm, { force: true });
  await symlink("/bin/false", helm);
  expect(await reader.follow(0, "curl")).toMatch(/v1$/m);
  expect(await cluster.run(["get", "pods", "-n", "slipway-kinds", "-o", "name"])).toBe("");
  await reader.follow(0);
  expect(await cluster.run(["get", "kinddefinitions,pvc,secrets", "-o", "name"])).toBe("");
  await reader.user.stopServers();
});
