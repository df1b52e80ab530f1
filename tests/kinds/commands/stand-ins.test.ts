import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type StandInEvent, StandInReloader } from "@slipway/dev";
import { buildKind, loadStandIns } from "@slipway/kinds/build";
import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { defineStandIn, renderKind, startTestCluster } from "../../../packages/cli/src/testing.ts";
import { folder, isReady, messageOf, moduleOf, refs, startWith, storeCrd } from "../support/operator-cluster.ts";

const example = join(import.meta.dirname, "../postgres");
const metadata = { namespace: "default", name: "orders" };
const orders = { apiVersion: "databases.example/v1", kind: "Postgres", metadata, spec: {} };
const ref = { group: "databases.example", version: "v1", kind: "Postgres", ...metadata };
const store = { apiVersion: "operator.example/v1", kind: "Store" };

test("the example becomes ready by its stand-in, which marks what it writes and plays a failure", async () => {
  await using cluster = await startTestCluster({ definitions: [example] });
  await cluster.client.create(orders);
  const ready = await cluster.reach(ref, isReady);
  expect(ready).toMatchObject({ status: { host: "orders-rw.default.svc" } });
  expect(messageOf(ready)).toContain("simulated");
  expect(await cluster.client.get({ ...refs.settings("orders-app"), kind: "Secret" })).toMatchObject({
    metadata: { annotations: { "slipway/simulated": "by a stand-in" }, ownerReferences: [{ kind: "Cluster" }] },
  });
  await cluster.client.patch(ref, [{ op: "add", path: "/spec/version", value: 99 }]);
  await cluster.reach(ref, (each) => messageOf(each).includes("cannot pull ghcr.io/cloudnative-pg/postgresql:99"));
  expect(cluster.logged).toEqual([]);
});

test("without its operator, an instance says what to install", async () => {
  await using cluster = await startTestCluster({ definitions: [join(example, "postgres.ts")] });
  await cluster.client.create(orders);
  const waiting = await cluster.reach(ref, (each) => messageOf(each).includes("does not serve"));
  expect(messageOf(waiting)).toContain("Cluster.postgresql.cnpg.io yet. Install CloudNativePG");
});

/** Writes a stand-in for Stores with what `slipway import` has kept, and returns its folder. */
function importedStandIn(name: string, group: string, more: object): string {
  const crd = { ...storeCrd, metadata: { name: `stores.${group}` }, spec: { ...storeCrd.spec, group, ...more } };
  folder.write(`${name}/.definitions/Store.${group}.json`, JSON.stringify(crd));
  folder.write(
    `${name}/operator.ts`,
    `import { defineStandIn } from "@slipway/cli/testing";
    export default defineStandIn({ apiVersion: "${group}/v1", kind: "Store" }, () => ({ status: { id: 1 } }));`,
  );
  return join(folder.path, name);
}

test("dev serves a stand-in's imported CRD, also under k8s.io and with a conversion webhook", async () => {
  const path = importedStandIn("protected", "operator.k8s.io", { conversion: { strategy: "Webhook" } });
  await using cluster = await startTestCluster();
  const events: unknown[] = [];
  const note = (event: unknown) => events.push(event);
  await using _ = new StandInReloader({ path, client: cluster.client, onEvent: note, onError: note });
  await expect.poll(() => events).toMatchObject([{ isServed: true }]);
  const created = await cluster.client.create({ apiVersion: "operator.k8s.io/v1", kind: "Store", metadata });
  expect((await cluster.reach(refOf(created), ({ status }) => status !== undefined)).status).toEqual({ id: 1 });
});

test("dev keeps an imported CRD up to date, reports a refused one, and leaves the user's own alone", async () => {
  await using cluster = await startTestCluster();
  const { client } = cluster;
  const events: StandInEvent[] = [];
  const versionsWith = (deprecationWarning: string) =>
    storeCrd.spec.versions.map((version) => ({ ...version, deprecated: true, deprecationWarning }));
  const load = async (text: string, more = {}) => {
    const path = importedStandIn("again", "operator.example", { versions: versionsWith(text), ...more });
    const onError = (error: unknown) => expect.unreachable(String(error));
    await new StandInReloader({ path, client, onEvent: (event) => events.push(event), onError })[Symbol.asyncDispose]();
    return (await client.get(refOf(storeCrd)))?.spec;
  };
  expect(await load("first")).toMatchObject({ versions: versionsWith("first") });
  expect(await load("second")).toMatchObject({ versions: versionsWith("second") });
  await load("third", { scope: "Cluster" });
  await client.patch(refOf(storeCrd), [{ op: "add", path: "/spec/versions", value: versionsWith("mine") }]);
  expect(await load("fourth")).toMatchObject({ versions: versionsWith("mine") });
  const [runs, refused] = [{ isServed: true }, { message: expect.stringMatching(/was refused: .*spec.scope/) }];
  expect(events).toMatchObject([runs, runs, refused, runs, runs]);
});

test("a child that nothing reports on names the remedy", async () => {
  await using cluster = await startWith([moduleOf('need(observed(store("a"))?.status?.id, "the id");')]);
  expect(messageOf(await cluster.says("defineStandIn"))).toContain("waiting for the id");
});

test("a stand-in that throws is logged, and goes on with other objects", async () => {
  const standIn = defineStandIn(store, ({ spec }) => ({ status: { id: spec.id } }));
  await using cluster = await startTestCluster({ definitions: [storeCrd, standIn] });
  await cluster.client.create({ ...store, metadata: { ...metadata, name: "a" } });
  await cluster.client.create({ ...store, metadata: { ...metadata, name: "b" }, spec: { id: 7 } });
  expect(await cluster.reach(refs.store("b"), ({ status }) => status !== undefined)).toMatchObject({
    status: { id: 7 },
  });
  expect(cluster.logged).toMatchObject([{ message: expect.stringMatching(/^the stand-in for Store.*a failed: /) }]);
});

test("a kind that imports a stand-in cannot be built, and a file without one cannot be loaded", async () => {
  const standIn = folder.write(
    "fake.ts",
    'import { defineStandIn } from "slipway/testing";\nexport default defineStandIn;',
  );
  const module = folder.kind("leaky.ts", "", 'import "./fake.ts";');
  await expect(buildKind(module)).rejects.toThrow("fake.ts: a kind cannot import slipway/testing");
  await expect(loadStandIns(standIn)).rejects.toThrow("fake.ts: this module defines no stand-in");
});

test("renderKind validates a custom child against the definition that was imported", async () => {
  cpSync(join(example, "imports"), join(folder.path, "typo/imports"), { recursive: true });
  const source = readFileSync(join(example, "postgres.ts"), "utf8").replace("storage:", "storag:");
  await expect(renderKind(folder.write("typo/postgres.ts", source), orders)).rejects.toThrow(
    /Cluster\/orders: spec.storag/,
  );
});
