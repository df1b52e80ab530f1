import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import { conditionOf, type KubernetesObject, memberAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";
import { isOnPath } from "../../../testbed/src/index.ts";
import { serve } from "../../kube-client/test-server.ts";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const starter = join(import.meta.dirname, "../../../examples/platform");
const folder = kindFolder();
const definitions = { group: "kinds.slipway", version: "v1alpha1", kind: "KindDefinition" };
const at = (kind: string, namespace: string, name: string) => ({
  group: "platform.example",
  version: "v1",
  kind,
  namespace,
  name,
});
const isReady = (each: KubernetesObject): boolean =>
  conditionOf(each, "Ready")?.status === "True" &&
  conditionOf(each, "Ready")?.observedGeneration === each.metadata.generation;

test.skipIf(!isOnPath("helm"))(
  "all five kinds have the canary's stage, and its Site becomes ready (needs helm)",
  async () => {
    await using cluster = await startTestCluster({ definitions: [join(starter, "kinds"), join(starter, "operators")] });
    const { items } = await cluster.client.list(definitions);
    expect(items.map((each) => memberAt(each, "spec", "rollout", "stages"))).toEqual(
      Array(5).fill([{ namespaceSelector: "canary=true", waitSeconds: 180 }]),
    );
    for (const each of parseAllDocuments(readFileSync(join(starter, "canary.yaml"), "utf8")))
      await cluster.client.create(each.toJS());
    await cluster.reach(at("Site", "canary", "canary"), isReady);
    expect(await cluster.client.get(at("Cache", "canary", "canary-cache"))).toBeDefined();
  },
);

test.for([
  ["a canary goes before a tenant whose name comes first, and is watched for three minutes", { canary: "true" }],
  ["a cluster without a canary waits for nothing, and its plan passes --strict", {}],
] as const)("%s", async ([, labels]) => {
  await using cluster = await startTestCluster({ definitions: [join(starter, "kinds/web-app.ts")] });
  const { client, clock } = cluster;
  const [tenant, own] = [at("WebApp", "a", "shop"), at("WebApp", "z", "shop")];
  for (const app of [tenant, own]) {
    const { namespace, name } = app;
    await client.create({
      apiVersion: "v1",
      kind: "Namespace",
      metadata: { name: namespace, labels: app === own ? labels : {} },
    });
    await client.create({
      apiVersion: "platform.example/v1",
      kind: "WebApp",
      metadata: { namespace, name },
      spec: { image: "shop:1" },
    });
    await cluster.reach(app, isReady);
  }
  cpSync(join(starter, "kinds"), join(folder.path, "kinds"), { recursive: true });
  const source = readFileSync(join(starter, "kinds/web-app.ts"), "utf8");
  const module = folder.write("kinds/web-app.ts", source.replace("periodSeconds: 3", "periodSeconds: 4"));
  await using server = await serve((request) => cluster.server.handle(request));
  const { host, stdout, stderr } = streams(folder.path);
  const flags = ["--strict", "--set=kinds", "--adopt", "--force-conflicts", `--kubeconfig=${server.kubeconfig}`];
  expect(await main(["plan", module, ...flags], host), stdout() + stderr()).toBe(0);
  expect(stdout()).not.toMatch(/warning/i);
  expect(stdout().includes("then watched for 180 s")).toBe("canary" in labels);

  const [startMs, former] = [clock.now().getTime(), textAt(await client.get(own), "status", "revision")];
  const secondsUntilMoved = async (app: typeof own): Promise<number> => {
    await cluster.reach(app, (live) => textAt(live, "status", "revision") !== former);
    return (clock.now().getTime() - startMs) / 1000;
  };
  await publishKind(await buildKind(module), client);
  const [first, second] = "canary" in labels ? [own, tenant] : [tenant, own];
  const [firstSeconds, secondSeconds] = [await secondsUntilMoved(first), await secondsUntilMoved(second)];
  expect(firstSeconds).toBeLessThan(30);
  expect(secondSeconds - firstSeconds).toBeGreaterThanOrEqual("canary" in labels ? 180 : 30);
  expect(secondSeconds).toBeLessThan("canary" in labels ? 360 : 180);
});
