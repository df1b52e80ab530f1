import { join } from "node:path";
import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";

const platform = join(import.meta.dirname, "../../../examples/platform");
const isReady = (object: KubernetesObject) => conditionOf(object, "Ready")?.status === "True";

test("one call gives a cluster that runs kind modules and ApplicationDefinitions, and reset keeps them", async () => {
  await using cluster = await startTestCluster({
    definitions: [join(platform, "kinds/web-app.ts"), join(platform, "definitions/redis.yaml")],
  });
  expect(cluster.clock.now()).toEqual(new Date("2026-01-01T00:00:00Z"));
  const place = { namespace: "default", name: "shop" };
  for (const image of ["shop:1", "shop:2"]) {
    await cluster.client.create({
      apiVersion: "platform.example/v1",
      kind: "WebApp",
      metadata: place,
      spec: { image },
    });
    const app = await cluster.reach({ group: "platform.example", version: "v1", kind: "WebApp", ...place }, isReady);
    expect(textAt(app, "status", "url")).toBe("http://shop.default.svc");
    await cluster.client.create({ apiVersion: "apps.cozystack.io/v1alpha1", kind: "Redis", metadata: place, spec: {} });
    await cluster.reach({ group: "apps.cozystack.io", version: "v1alpha1", kind: "Redis", ...place }, isReady);
    await cluster.reset();
  }
  expect(cluster.logged).toEqual([]);
});

test("reach does not count the time that renders take, so nested kinds never stall on the way", async () => {
  await using cluster = await startTestCluster({ definitions: [join(platform, "kinds")] });
  const metadata = { namespace: "default", name: "shop" };
  const spec = { image: "shop:1", migrate: ["true"] };
  await cluster.client.create({ apiVersion: "platform.example/v1", kind: "Site", metadata, spec });
  const site = await cluster.reach(
    { group: "platform.example", version: "v1", kind: "Site", ...metadata },
    (found) => isReady(found) || conditionOf(found, "Stalled")?.status === "True",
  );
  expect(conditionOf(site, "Ready")).toMatchObject({ status: "True" });
});

test("a module that cannot be built rejects the start", async () => {
  const notAKind = join(import.meta.dirname, "../../support/small-specs.ts");
  await expect(startTestCluster({ definitions: [notAKind] })).rejects.toMatchObject({ code: "INVALID_KIND" });
});
