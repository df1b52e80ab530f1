import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { byCodeUnit, type KubeClient } from "@slipway/objects";
import { App, Chart, Cron } from "cdk8s";
import * as plus from "cdk8s-plus-33";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { streams } from "../support/dev-run.ts";
import { type FaultyProxy, startFaultyProxy } from "../support/faulty-proxy.ts";
import { findTestData, listTestData } from "../support/test-data.ts";

let folder: string;
let cluster: RealCluster;
let proxy: FaultyProxy;
let client: KubeClient & AsyncDisposable;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-sets-"));
  cluster = await startRealCluster();
  proxy = await startFaultyProxy(cluster.kubeconfig, join(folder, "kubeconfig"));
  client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
});
afterAll(async () => {
  await proxy?.[Symbol.asyncDispose]();
  await client?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function slipway(command: string, ...args: readonly string[]): Promise<string> {
  const { host, stdout, stderr } = streams(folder);
  const name = "tried";
  const code = await main([command, ...args, "--kubeconfig", proxy.kubeconfig, "--set", name, "-n", name], host);
  expect(code, stdout() + stderr()).toBe(0);
  return stdout() + stderr();
}

/** What comes and goes by itself. */
const passing = new Set(["Event", "Lease", "EndpointSlice", "Endpoints"]);

/** Everything in the cluster, as `Kind/namespace/name`. */
async function everything(): Promise<readonly string[]> {
  const kinds = await client.kinds({ refresh: true });
  const listable = kinds.filter(({ kind, verbs }) => verbs.includes("list") && !passing.has(kind));
  const lists = await Promise.all(
    listable.map(async (kind) =>
      (await client.listMetadata(kind)).items.map(
        ({ metadata }) => `${kind.group}/${kind.kind}/${metadata.namespace ?? ""}/${metadata.name}`,
      ),
    ),
  );
  return [...new Set(lists.flat())].sort(byCodeUnit);
}

async function expectRoundTrip(input: string): Promise<void> {
  const before = await everything();
  const flags = ["--create-namespace", "--no-wait"];
  const first = await slipway("apply", input, ...flags);
  const [, count] = /(\d+) created, 0 changed, 0 deleted, 0 unchanged/.exec(first) ?? [];
  expect(Number(count)).toBeGreaterThan(0);
  proxy.writes.length = 0;
  expect(await slipway("apply", input, ...flags)).toContain(`0 created, 0 changed, 0 deleted, ${count} unchanged`);
  expect(proxy.writes).toEqual([]);
  await slipway("delete");
  await expect.poll(everything, { timeout: 60_000 }).toEqual(before);
}

test.for(["ingress-nginx", "argo-cd", "kube-prometheus"])(
  "%s is applied by one command, needs no write the second time, and is deleted without a trace",
  async (name, context) => {
    findTestData(`manifests/${name}`, context);
    const texts = await Promise.all(listTestData(`manifests/${name}`).map((path) => readFile(path, "utf8")));
    const file = join(folder, `${name}.yaml`);
    await writeFile(file, texts.join("\n---\n"));
    await expectRoundTrip(file);
  },
);

test("so does what a program with cdk8s-plus makes", { timeout: 300_000 }, async () => {
  const app = new App();
  const chart = new Chart(app, "shop");
  new plus.ConfigMap(chart, "settings", { data: { currency: "EUR" } });
  new plus.Secret(chart, "password", { stringData: { password: "secret" } });
  const web = new plus.Deployment(chart, "web", {
    containers: [{ image: "web:1", portNumber: 8080 }],
  });
  web.exposeViaIngress("/", { serviceType: plus.ServiceType.NODE_PORT });
  new plus.HorizontalPodAutoscaler(chart, "scaler", { target: web, maxReplicas: 5 });
  new plus.CronJob(chart, "report", {
    schedule: Cron.hourly(),
    containers: [{ image: "report:1" }],
  });
  new plus.StatefulSet(chart, "db", { containers: [{ image: "db:1", portNumber: 5432 }] });
  const file = join(folder, "shop.yaml");
  await writeFile(file, app.synthYaml());
  await expectRoundTrip(file);
});
