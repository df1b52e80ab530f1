import { createRenderer } from "@slipway/kinds/sandbox";
import { describe, expect, onTestFinished, test } from "vitest";
import { messageOf, patience } from "../kinds/support/platform.ts";
import { embedded, usePlatform } from "../kinds/support/sites.ts";
import { helm, useShopChart } from "./shop-chart.ts";

const configMaps = { group: "", version: "v1", kind: "ConfigMap" };
const secrets = { ...configMaps, kind: "Secret" };
const jobs = { group: "batch", version: "v1", kind: "Job" };

describe.skipIf(helm === undefined)("the controller with a chart (needs helm)", () => {
  const { kind, runs, installHelm } = useShopChart();
  const platform = usePlatform(embedded);
  const body = `const shop = new WebShop(chart, "shop", { values, waitBeforeHooks: false });
    return { host: observed(shop.find("ConfigMap"))?.metadata.uid };`;
  const publish = () => platform().publish(kind("shop", body).replace(/\.ts$/, ""));
  const restart = async () => {
    await using _ = platform().renderer;
    platform().renderer = createRenderer();
    await platform().restart();
  };

  test("helm runs twice for new values, once for a new leader, and never for a repair or a status", async () => {
    const shops = await publish();
    const before = runs().length;
    await shops.ready();
    const repair = async () => {
      await platform().admin.delete(shops.at(configMaps, "shop"));
      const isReported = async () =>
        (await shops.child(shops.kind))?.status.host === ((await shops.child(configMaps))?.metadata.uid ?? "");
      await expect.poll(isReported, patience).toBe(true);
    };
    await repair();
    expect(runs().length - before).toBe(2);
    const secret = await shops.child(secrets);
    await restart();
    await repair();
    expect(runs().length - before).toBe(3);
    expect(await shops.child(secrets)).toEqual(secret);
  });

  test("the output of another helm waits for an edit or a revision, runs no hook, and repairs go on", async () => {
    const shops = await publish();
    for (const name of ["shop", "blog"]) await shops.ready({ migrates: true }, name);
    const job = await shops.child(jobs, "shop-migrate");
    expect(job?.metadata.annotations).toMatchObject({ "slipway/hook-wait": "false" });
    const engines = () =>
      Promise.all(["shop", "blog"].map(async (name) => (await shops.child(configMaps, name))?.data.engine));
    installHelm("| sed s/old-engine/new-engine/");
    onTestFinished(() => installHelm());
    await restart();
    for (const name of ["shop", "blog"])
      await shops.reach(shops.at(shops.kind, name), "True Ready", "Helm now renders");
    await restart();
    await platform().admin.delete(shops.at(secrets, "shop"));
    await expect.poll(() => shops.child(secrets), patience).toBeDefined();
    expect(await engines()).toEqual(["old-engine", "old-engine"]);
    expect((await shops.child(jobs, "shop-migrate"))?.metadata.uid).toBe(job?.metadata.uid);

    expect(messageOf(await shops.ready({ migrates: true, unused: 1 }))).not.toContain("Helm");
    expect(await engines()).toEqual(["new-engine", "old-engine"]);
    await shops.reach(await shops.republish({ config: { next: true } }), "True Ready");
    expect(await engines()).toEqual(["new-engine", "new-engine"]);
  });

  test("verify runs the chart's tests, also a Pod with a random name, and a failing one stops a revision", async () => {
    const verified = 'verify(new WebShop(chart, "shop", { values: { ...values, testExit: config.testExit ?? 0 } }));';
    const shops = await platform().publish(kind("verified", verified).replace(/\.ts$/, ""));
    await shops.ready();
    expect(await shops.child(jobs, "shop-shop-test-1")).toBeUndefined();
    const definition = await shops.republish({ config: { testExit: 1 } });
    await shops.reach(definition, "False RolloutStopped, stalled", "verify.shop passed before the move, and fails now");
    expect(await shops.child(jobs, "shop-shop-test-2")).toMatchObject({ status: { succeeded: 1 } });
  });

  test("a new API reaches a chart only with a new revision", async () => {
    const shops = await publish();
    await shops.ready();
    const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
    await platform().admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: "carts.shop.example" },
      spec: { group: "shop.example", scope: "Namespaced", names: { kind: "Cart", plural: "carts" }, versions },
    });
    await expect.poll(async () => (await platform().admin.kinds()).map((each) => each.kind)).toContain("Cart");
    await restart();
    await shops.ready({ greeting: "edited" });
    expect((await shops.child(configMaps))?.data).toMatchObject({ greeting: "edited", carts: "false" });
    await shops.reach(await shops.republish({ config: { next: true } }), "True Ready");
    expect((await shops.child(configMaps))?.data.carts).toBe("true");
  });
});
