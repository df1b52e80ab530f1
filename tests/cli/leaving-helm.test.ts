import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { configMap, member } from "../deploy/deploy-contract.ts";
import { expectStringsUnchanged } from "../deploy/unicode.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { openShop } from "./history-suite.ts";

let folder: string;
let cluster: TestCluster;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "slipway-leaving-"));
  cluster = await startTestCluster({ controllers: "simulated" });
  cluster.clock.run();
  server = await serve(cluster.server.handle);
});
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const open = () => openShop({ client: cluster.client, kubeconfig: server.kubeconfig, folder });
const secret = (name: string, stringData: JsonObject) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name },
  stringData,
});
const web = (replicas: number, metadata: JsonObject = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", ...metadata },
  spec: {
    replicas,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "web:1" }] } },
  },
});

/** Writes the objects as Helm 3 or 4 does, and one record for each set of values. */
async function installRelease(
  namespace: string,
  helm: number,
  objects: readonly JsonObject[],
  configs: readonly JsonObject[],
) {
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": namespace };
  for (const object of objects as KubernetesObject[]) {
    const metadata = { ...object.metadata, namespace, annotations, labels: { "app.kubernetes.io/managed-by": "Helm" } };
    await cluster.client[helm === 3 ? "create" : "apply"]({ ...object, metadata }, { fieldManager: "helm" });
  }
  for (const [index, config] of configs.entries()) {
    const version = index + 1;
    const release = gzipSync(JSON.stringify({ version, config, manifest: "" })).toString("base64");
    const labels = { owner: "helm", name: "shop", version: String(version) };
    const metadata = { namespace, name: `sh.helm.release.v1.shop.v${version}`, labels };
    await cluster.client.create({ ...secret("", { release }), metadata }, { fieldManager: "Helm" });
  }
}

test.for([3, 4])("an adoption from Helm %d says what it changes, keeps the values and can be undone", async (helm) => {
  const { home, ok, history, secrets } = await open();
  const data = async (name: string, key: string) =>
    atob(String(member(await home.get("v1", "Secret", name), "data", key)));
  await installRelease(
    home.namespace,
    helm,
    [web(3), secret("key", { a: "only-copy", b: "dropped" })],
    [{ a: 1 }, { a: 2 }, { a: 2 }],
  );
  const defaults = [web(1), secret("key", { a: "default" })];

  const { out } = await ok("adopt - --dry-run", defaults);
  expect(out).toMatch(/adopt: currently managed by .*helm.*\n +spec.replicas: 3 → 1\n/);
  expect(out).toContain(`helm get values shop -n ${home.namespace} -o yaml`);
  expect(await secrets()).toHaveLength(4);

  await ok("adopt -", defaults);
  expect(await history()).toEqual(["1 found read from the cluster", "2 succeeded adopt"]);
  expect((await secrets()).filter((name) => name?.startsWith("sh.helm"))).toEqual([]);
  expect(await data("slipway.helm-values.shop", "values.yaml")).toBe("a: 2\n");
  expect(await data("slipway.helm-values.shop", "values.v1.yaml")).toBe("a: 1\n");

  await ok("rollback");
  expect([await data("key", "a"), await data("key", "b")]).toEqual(["only-copy", "dropped"]);
  expect(member(await home.get("apps/v1", "Deployment", "web"), "spec", "replicas")).toBe(3);
});

test("a rollback past a second adoption keeps what that has adopted", async () => {
  const { home, ok, value } = await open();
  await installRelease(home.namespace, 3, [configMap("a", { a: "1" }), configMap("b", { a: "1" })], [{}]);
  await ok("adopt -", [configMap("a", { a: "2" })]);
  await ok("adopt -", [configMap("a", { a: "2" }), configMap("b", { a: "2" })]);
  await ok("rollback 1");
  expect([await value("a"), await value("b")]).toEqual(["1", "1"]);
});

test("after a failed upgrade, the deployed revision counts, and what the input leaves out of it is named", async () => {
  const { home, ok } = await open();
  await installRelease(home.namespace, 3, [web(3)], [{ extra: true }, { fail: true }]);
  const manifest = [web(3), configMap("extra")].map((each) => JSON.stringify(each)).join("\n---\n");
  const release = btoa(gzipSync(JSON.stringify({ version: 1, config: { extra: true }, manifest })).toString("base64"));
  await cluster.client.patch(home.ref("v1", "Secret", "sh.helm.release.v1.shop.v1"), [
    { op: "add", path: "/metadata/labels/status", value: "deployed" },
    { op: "replace", path: "/data/release", value: release },
  ]);
  const { out } = await ok("adopt -", [web(3)]);
  expect(out).toContain(`adopting leaves out ConfigMap/${home.namespace}/extra.`);
  expect(out).toContain(`helm get values shop -n ${home.namespace} --revision 1`);
  const kept = await home.get("v1", "Secret", "slipway.helm-values.shop");
  expect(member(kept, "data")).toEqual({
    "values.yaml": btoa("extra: true\n"),
    "values.v2.yaml": btoa("fail: true\n"),
  });
});

test("a record of Helm that cannot be read is not deleted", async () => {
  const { home, ok, secrets } = await open();
  await installRelease(home.namespace, 3, [web(3)], [{ a: 1 }, { a: 2 }]);
  const damaged = home.ref("v1", "Secret", "sh.helm.release.v1.shop.v2");
  await cluster.client.patch(damaged, [{ op: "replace", path: "/data/release", value: btoa("cut") }]);
  await ok("adopt -", [web(3)]);
  expect((await secrets()).filter((name) => name?.startsWith("sh.helm"))).toEqual([damaged.name]);
});

test("an adoption that changes only Helm's marks does not warn", async () => {
  const { home, ok } = await open();
  await installRelease(home.namespace, 3, [web(3)], [{ replicas: 3 }]);
  expect((await ok("adopt - --dry-run", [web(3)])).out).not.toContain("differs from what runs");
});

test("objects that join a set are in the revision before, so a rollback does not prune them", async () => {
  const { home, ok, value } = await open();
  await ok("apply -", [configMap("old", { a: "1" })]);
  const byHand = { ...configMap("joined", { a: "theirs" }), metadata: { name: "joined", namespace: home.namespace } };
  await cluster.client.create(byHand as KubernetesObject, { fieldManager: "terraform" });
  await ok("apply - --adopt --force-conflicts", [configMap("old", { a: "2" }), configMap("joined", { a: "ours" })]);
  await ok("rollback");
  expect([await value("old"), await value("joined")]).toEqual(["1", "theirs"]);
});

test.for([
  ["a claim", "PersistentVolumeClaim/shared-0/data"],
  ["another set", "set other of namespace shared-1 has objects in it"],
] as const)("delete ends the set and keeps a namespace with %s", async ([what, reason]) => {
  const { ok, slipway } = await open();
  const namespace = what === "a claim" ? "shared-0" : "shared-1";
  await ok(`apply - -n ${namespace} --create-namespace`, [configMap("mine", { a: "1" })]);
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data", namespace }, spec };
  if (what === "a claim") await cluster.client.create(claim, { fieldManager: "test" });
  else await ok(`apply - -n ${namespace} --set other`, [configMap("theirs", { a: "1" })]);
  const { out, err } = await ok(`delete -n ${namespace}`);
  expect(out).toContain(reason);
  expect(out + err).not.toMatch(/Delete that/);
  expect(
    await cluster.client.get({ group: "", version: "v1", kind: "Namespace", namespace: "", name: namespace }),
  ).toBeDefined();
  expect((await slipway(`history -n ${namespace}`)).err).toContain("set shop not found");
});

test("an empty map that a controller fills is no change", async () => {
  const { home, ok } = await open();
  await ok("apply -", [web(1, { annotations: {}, labels: {} })]);
  const ref = { group: "apps", version: "v1", kind: "Deployment", namespace: home.namespace, name: "web" };
  await cluster.client.patch(ref, [{ op: "add", path: "/metadata/labels", value: { a: "b" } }], {
    fieldManager: "other",
  });
  await ok("plan - --exit-code", [web(1, { annotations: {}, labels: {} })]);
});

test("a definition can drop its conversion webhook after an injector has added to it", async () => {
  const { ok } = await open();
  const name = "widgets.leaving.example";
  const version = { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } };
  const spec = {
    group: "leaving.example",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [version],
  };
  const crd = (more = {}) => ({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name },
    spec: { ...spec, ...more },
  });
  const webhook = { conversionReviewVersions: ["v1"], clientConfig: { service: { name: "none", namespace: "none" } } };
  await ok("apply -", [crd({ conversion: { strategy: "Webhook", webhook } })]);
  const ref = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition", namespace: "", name };
  const path = "/spec/conversion/webhook/clientConfig/service/path";
  await cluster.client.patch(ref, [{ op: "add", path, value: "/convert" }], { fieldManager: "injector" });
  await ok("apply -", [crd()]);
  expect(member(await cluster.client.get(ref), "spec", "conversion")).toEqual({ strategy: "None" });
});

test("flags take the names of kinds that discovery lists", async () => {
  const { ok, slipway, value } = await open();
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const kept = [web(1), configMap("a", { a: "1" })];
  await ok("apply - --no-wait", [...kept, claim]);
  for (const name of ["deploy", "deployments", "deployments.apps", "Deployment.v1.apps"])
    expect((await ok(`plan - --no-prune --recreate ${name}/web`, kept)).out).toContain("recreate: as requested");
  expect((await slipway("plan - --no-prune --recreate deployments.batch/web", kept)).code).toBe(2);
  expect((await slipway("plan -", kept)).code).toBe(1);
  await ok("apply - --delete pvc/data --recreate cm/a", kept);
  expect(await value("a")).toBe("1");
});

test.for([
  ["apply shop -f values.yaml", "pass --values values.yaml"],
  ["check shop -f values.yaml", "pass --values values.yaml"],
  ["apply shop --atomic", "--rollback-on-failure"],
  ["apply shop --version 1.2.3", "--chart-version"],
  ["apply shop --dry-run=server", "takes no value"],
  ["upgrade --install shop", "run slipway apply"],
  ["uninstall shop", "slipway delete --set NAME"],
  ["install shop ./shop", "slipway apply CHART"],
])("the habit %s gets a helpful line", async ([line = "", advice]) => {
  write({ "shop/Chart.yaml": "", "values.yaml": "image:\n  tag: 2\nextra:\n  apiVersion: v1\n" });
  const { host, stderr } = streams(folder);
  expect(await main(line.split(" "), host)).toBe(2);
  expect(stderr()).toContain(advice);
  expect(stderr().trim().split("\n").length).toBeLessThanOrEqual(3);
});

test("check knows the labels that controllers give to pods", async () => {
  const { replicas: _, ...spec } = web(1).spec;
  const ledger = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "ledger" }, spec };
  const warns = async (selector: JsonObject) => {
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "one" },
      spec: { selector, ports: [{ port: 80 }] },
    };
    write({ "pods.yaml": [ledger, service].map((each) => JSON.stringify(each)).join("\n---\n") });
    const { host, stdout } = streams(folder);
    await main(["check", "pods.yaml"], host);
    return stdout().includes("selects none");
  };
  expect(await warns({ "statefulset.kubernetes.io/pod-name": "ledger-1" })).toBe(false);
  expect(await warns({ "apps.kubernetes.io/pod-index": "0", app: "web" })).toBe(false);
  expect(await warns({ "statefulset.kubernetes.io/pod-name": "leger-1" })).toBe(true);
  expect(await warns({ "job-name": "ledger" })).toBe(true);
});

test("strings from all of Unicode arrive unchanged", async () => {
  await using client = await connect({ kubeconfig: server.kubeconfig, env: {} });
  await expectStringsUnchanged(client, 20);
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}
