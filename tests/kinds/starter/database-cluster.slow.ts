import { join } from "node:path";
import { conditionOf, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";

const kinds = join(import.meta.dirname, "../../../examples/platform/kinds");
const at = (kind: string, name: string) => ({
  group: "platform.example",
  version: "v1",
  kind,
  namespace: "default",
  name,
});
const [site, web, database, nested] = [
  at("Site", "shop"),
  at("WebApp", "shop"),
  at("Database", "shop-db"),
  at("DatabaseCluster", "shop-pg"),
];

test("no edit and no deletion of a child switches a Site to an empty database", async () => {
  const definitions = ["cloudnative-pg", "database", "database-cluster", "web-app", "site"].map((name) =>
    join(kinds, `${name}.ts`),
  );
  await using cluster = await startTestCluster({
    definitions: [...definitions, join(kinds, "../operators")],
    config: { backupStore: { path: "s3://b/{namespace}" } },
  });
  const { client } = cluster;
  const metadata = { namespace: "default", name: "shop" };
  const says = (text: string) => (live: KubernetesObject) => {
    const ready = conditionOf(live, "Ready");
    return ready?.observedGeneration === live.metadata.generation && textAt(ready, "message").includes(text);
  };
  const order = async (settings: JsonObject, text = "All children are ready") => {
    const spec = { image: "shop:1", migrate: ["true"], ...settings };
    await client.apply({ apiVersion: "platform.example/v1", kind: "Site", metadata, spec }, { fieldManager: "test" });
    await cluster.reach(site, says(text));
    return textAt(await client.get(web), "spec", "envFrom");
  };
  await order({});
  const uid = (await client.get(database))?.metadata.uid;
  await expect(order({ databaseCluster: {} })).rejects.toThrow("Set its moveFrom");
  const mistaken = { moveFrom: "other", deletionProtection: false };
  expect(await order({ databaseCluster: mistaken }, "own Database, shop-db")).toBe("shop-db");
  await order({});

  // A move that cannot finish leaves the Database through further edits, and can be given up.
  const databaseCluster = { moveFrom: "shop-db" };
  const unprotected = { databaseCluster: { ...databaseCluster, deletionProtection: false } };
  const quota = {
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata,
    spec: { hard: { "count/clusters.postgresql.cnpg.io": "0" } },
  };
  await client.create(quota);
  expect(await order({ databaseCluster }, "quota")).toBe("shop-db");
  await order({ ...unprotected, replicas: 1 }, "quota");
  await expect(order({ databaseCluster: {} })).rejects.toThrow("cannot be removed");
  expect(await order({})).toBe("shop-db");
  expect((await client.get(database))?.metadata.uid).toBe(uid);
  const dropped = await client.get(nested);
  expect(dropped === undefined || dropped.metadata.deletionTimestamp !== undefined).toBe(true);

  await client.delete({ group: "", version: "v1", kind: "ResourceQuota", ...metadata });
  expect(await order({ databaseCluster })).toBe("shop-pg");
  await expect(client.delete(site)).rejects.toThrow("spec.databaseCluster.deletionProtection");
  await expect(order({})).rejects.toThrow("databaseCluster is protected");
  await order(unprotected);
  expect(await order({}, "rows are in shop-pg")).toBe("shop-pg");
  await order({ databaseCluster });

  await client.delete(nested);
  await cluster.reach(site, says("shop-pg is gone"));
  expect(await client.get(nested)).toBeUndefined();
  expect(cluster.logged).toEqual([]);
});
