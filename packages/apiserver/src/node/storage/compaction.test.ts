import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JsonValue } from "@slipway/objects";
import { textAt } from "@slipway/objects";
import { expect, onTestFinished, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";
import { openSqliteStorage } from "./sqlite-storage.ts";

test("a continue token expires with time, even if its kind has not changed", async () => {
  const folder = await mkdtemp(join(tmpdir(), "slipway-compaction-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await using storage = await openSqliteStorage({ path: join(folder, "objects.db"), compactionIntervalMs: 50 });
  await using cluster = await startTestCluster({ storage });
  const base = "/api/v1/namespaces/default";
  const create = (resource: string, name: string) =>
    cluster.request("POST", `${base}/${resource}`, { body: { metadata: { name } } });
  const pageAfter = async (previous?: JsonValue) =>
    (
      await cluster.request("GET", `${base}/secrets?limit=1&continue=${textAt(previous, "metadata", "continue")}`)
    ).json();
  for (const name of ["a", "b"]) await create("secrets", name);
  const first = await pageAfter();
  await create("configmaps", "other");
  await expect.poll(() => pageAfter(first)).toMatchObject({ code: 410 });
  expect(await pageAfter(await pageAfter(first))).toMatchObject({ items: [{ metadata: { name: "b" } }] });
});
