import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { kubernetesTypeFiles } from "@slipway/inputs/import";
import { conditionOf, type JsonObject, textAt } from "@slipway/objects";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";

const kinds = join(import.meta.dirname, "../../../examples/platform/kinds");

test("the example's built-in classes are those of slipway import, without descriptions", async () => {
  const generated = kubernetesTypeFiles({ ...(await loadDescriptions()), of: () => "" }, "slipway/core");
  const names = readdirSync(join(kinds, "imports")).filter((name) => generated.has(name));
  expect(names).toContain("core-v1.ts");
  for (const name of names) {
    const file = join(kinds, "imports", name);
    const [head] = readFileSync(file, "utf8").split("\n");
    await expect(`${head}\n${generated.get(name)}`).toMatchFileSnapshot(file);
  }
});

test("a Site grows where claims bind late, and refuses edits that cannot work", async () => {
  const definitions = ["database.ts", "web-app.ts", "site.ts"].map((name) => join(kinds, name));
  await using cluster = await startTestCluster({ definitions });
  const { client } = cluster;
  const classes = { group: "storage.k8s.io", version: "v1", kind: "StorageClass" };
  for (const {
    metadata: { name = "", annotations = {} },
    ...rest
  } of (await client.list(classes)).items) {
    await client.delete({ ...classes, namespace: "", name });
    await client.create({ ...rest, metadata: { name, annotations }, volumeBindingMode: "WaitForFirstConsumer" });
  }
  const metadata = { namespace: "default", name: "shop" };
  const site = { group: "platform.example", version: "v1", kind: "Site", ...metadata };
  const dumps = { group: "", version: "v1", kind: "PersistentVolumeClaim", ...metadata, name: "shop-db-dumps" };
  const order = async (database: JsonObject) => {
    const spec = {
      image: "shop:1",
      migrate: ["true"],
      host: "shop.example.com",
      maxReplicas: 4,
      smokeTest: ["true"],
      database,
    };
    const applied = await client.apply(
      { apiVersion: "platform.example/v1", kind: "Site", metadata, spec },
      { fieldManager: "test" },
    );
    return cluster.reach(site, (live) => {
      const ready = conditionOf(live, "Ready");
      return ready?.status === "True" && ready.observedGeneration === applied.metadata.generation;
    });
  };
  await order({});
  const grown = { gigabytes: 3, passwordVersion: 2 };
  await order(grown);
  await cluster.reach(dumps, (claim) => textAt(claim, "status", "capacity", "storage") === "3Gi");

  await expect(order({ ...grown, passwordVersion: 1 })).rejects.toThrow("cannot be lowered");
  await expect(order({ ...grown, version: "16" })).rejects.toThrow("cannot be changed");
  await expect(order({ ...grown, restore: { claim: "other" } })).rejects.toThrow("Order a new instance");
  expect(cluster.logged).toEqual([]);
});
