import { changesOf, type Plan } from "@slipway/deploy";
import { byCodeUnit, formatDifference, type JsonObject } from "@slipway/objects";
import { expect } from "vitest";
import { configMap } from "../deploy-contract.ts";
import { custom, definition, service, spec, version } from "../vectors.ts";
import { job, patched, type ShopTest, workload } from "./shop.ts";

const differencesOf = (plan: Plan, kind: string): string[] =>
  changesOf(plan).flatMap((change) =>
    change.target.ref.kind === kind && "differences" in change ? (change.differences ?? []).map(formatDifference) : [],
  );

export function plans(test: ShopTest): void {
  test("a dropped field that stays for another manager is named", async ({ shop }) => {
    const web = (...names: string[]) =>
      workload("web", { spec: { replicas: 0 }, container: { env: names.map((name) => ({ name, value: "1" })) } });
    await shop.create(web("DEBUG"), "kubectl-set");
    await shop.launch([web("DEBUG", "OURS")]);
    expect((await shop.plan([web()])).notes.map(({ text }) => text)).toEqual([
      expect.stringContaining('env[name="DEBUG"] is no longer wanted, but stays because "kubectl-set"'),
    ]);
  });

  const port = (name: string, port: number, nodePort?: number): JsonObject => ({ name, port, nodePort });
  const exposed = (...ports: JsonObject[]): JsonObject => ({ type: "NodePort", ports });
  test.for<[string, JsonObject, JsonObject, string[]]>([
    [
      "a port changes its number",
      exposed(port("http", 80, 30_061), port("admin", 81, 30_062)),
      exposed(port("http", 8080, 30_063), port("admin", 81, 30_062)),
      ["30061", "30063"],
    ],
    ["a port is added", exposed(port("http", 80)), exposed(port("http", 80), port("admin", 81)), []],
    ["it becomes a load balancer", {}, { type: "LoadBalancer", externalTrafficPolicy: "Local" }, []],
    ["it gets an address", { type: "ExternalName", externalName: "example.invalid" }, { type: "ClusterIP" }, []],
  ])("the plan of a Service makes up no value when %s", async ([, before, after, values], { shop }) => {
    const former = patched(service(80), { metadata: { namespace: shop.namespace }, spec: before });
    await shop.client.apply(former, { fieldManager: "kubectl" });
    const input = [patched(service(80), { spec: after })];
    const shown = differencesOf(await shop.plan(input), "Service").join();
    expect((shown.match(/\b3\d{4}\b|\b\d+(?:\.\d+){3}/g) ?? []).sort(byCodeUnit)).toEqual(values);
    expect(await shop.apply(input)).toMatchObject({ plan: ["adopt Service/web"], failures: [] });
  });

  test("a creation that the server refuses stops the run before it begins", async ({ shop }) => {
    expect((await shop.apply([configMap("a"), service(80_000)])).plan).toEqual([
      "create ConfigMap/a",
      "blocked Service/web",
    ]);
    expect(shop.writes).toEqual([]);
  });

  test("a quota that the same run raises does not block it", async ({ shop }) => {
    const quota = (services: string): JsonObject => ({
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: "limit" },
      spec: { hard: { services } },
    });
    await shop.apply([quota("0")]);
    await expect.poll(() => shop.read(quota("0"), "status", "used"), { timeout: 30_000 }).toBeDefined();
    const actionsFor = async (services: string) =>
      changesOf(await shop.plan([quota(services), service(80)])).map(({ action }) => action);
    await expect.poll(() => actionsFor("0"), { timeout: 30_000 }).toEqual(["unchanged", "blocked"]);
    expect(await actionsFor("1")).toEqual(["change", "create"]);
  });

  test("a move to a new version shows every changed field", async ({ shop }) => {
    const schema = spec({ size: { type: "string" }, zone: { type: "string" }, tier: { type: "string", default: "a" } });
    await shop.apply([
      definition("Resized", [version("v1beta1", schema)]),
      custom("Resized", "db", { size: "large", zone: "a" }, "v1beta1"),
    ]);
    const plan = await shop.plan([
      definition("Resized", [version("v1beta1", schema, false), version("v1", schema)]),
      custom("Resized", "db", { size: "tiny" }),
    ]);
    expect(differencesOf(plan, "Resized")).toEqual([
      expect.stringMatching(/^apiVersion: .*v1beta1" → .*v1"$/),
      'spec.size: "large" → "tiny"',
      'spec.zone: removed "a"',
    ]);
  });

  test("a recreation shows every changed field, and no defaults", async ({ shop }) => {
    await shop.launch([patched(job("migrate"), { metadata: { labels: { old: "1" } } })]);
    expect(
      differencesOf(await shop.plan([job("migrate", "true", { backoffLimit: 2 })]), "Job").toSorted(byCodeUnit),
    ).toEqual([
      'metadata.labels: removed {"old":"1"}',
      "spec.backoffLimit: 0 → 2",
      'spec.template.spec.containers[name="main"].command: ["sh","-c","exit 0"] → ["sh","-c","true"]',
    ]);
  });
}
