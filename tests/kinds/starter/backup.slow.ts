import { join } from "node:path";
import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { actionOperations, actionRunsOf, hasEnded } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";

const kinds = join(import.meta.dirname, "../../../examples/platform/kinds");

test("a Site whose host name is taken can be backed up, when it is new and after an edit", async () => {
  const definitions = ["database.ts", "web-app.ts", "site.ts"].map((name) => join(kinds, name));
  await using cluster = await startTestCluster({ definitions });
  const { client } = cluster;
  const order = async (kind: string, name: string, host: string, text: string) => {
    const spec = { image: "shop:1", host, ...(kind === "Site" && { migrate: ["true"] }) };
    const manifest = { apiVersion: "platform.example/v1", kind, metadata: { namespace: "default", name }, spec };
    const { metadata } = await client.apply(manifest, { fieldManager: "test" });
    return cluster.reach(refOf(manifest), (live) => {
      const ready = conditionOf(live, "Ready");
      return ready?.observedGeneration === metadata.generation && textAt(ready, "message").includes(text);
    });
  };
  await order("WebApp", "rival", "a.example.com", "All children are ready");
  for (const id of ["new", "edited"]) {
    const site = await order("Site", "shop", "a.example.com", "already taken");
    await client.patch(refOf(site), actionOperations(site, "backup", id));
    const resultOf = (live: KubernetesObject) => actionRunsOf(live).find((run) => run.request === id && hasEnded(run));
    const ended = await cluster.reach(refOf(site), (live) => resultOf(live) !== undefined);
    expect(resultOf(ended)).toMatchObject({ state: "Succeeded" });
    await order("Site", "shop", "b.example.com", "All children are ready");
  }
});
