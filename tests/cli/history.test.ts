import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { createValue } from "@slipway/objects";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { formatSnapshot, parseSnapshot, toInput } from "../../packages/deploy/src/history/snapshot.ts";
import { prepare } from "../../packages/deploy/src/plan/prepare.ts";
import { patched } from "../deploy/rollouts.ts";
import { serve } from "../kube-client/test-server.ts";
import { historySuite, map, noise, openShop, type Place } from "./history-suite.ts";

let cluster: TestCluster;
let server: Awaited<ReturnType<typeof serve>>;
let place: Place;
let requests: string[] = [];
/** Answers 403 to the requests that it matches. */
let refused: RegExp | undefined;
beforeAll(async () => {
  cluster = await startTestCluster();
  server = await serve(async (request) => {
    const form = request.headers.accept?.includes("PartialObjectMetadata") ? " metadata" : "";
    const line = `${request.method} ${request.url.split("?")[0]}${form}`;
    requests.push(line);
    const status = { kind: "Status", apiVersion: "v1", status: "Failure", code: 403, reason: "Forbidden" };
    const body = JSON.stringify({ ...status, message: "secrets is forbidden" });
    if (refused?.test(line)) return { status: 403, headers: { "content-type": "application/json" }, body };
    return cluster.server.handle(request);
  });
  const folder = await mkdtemp(join(tmpdir(), "slipway-history-"));
  place = { client: cluster.client, kubeconfig: server.kubeconfig, folder };
}, 300_000);
beforeEach(() => {
  refused = undefined;
});
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
  await rm(place.folder, { recursive: true });
});

historySuite(() => place);

test("an unchanged apply writes nothing and reads no revision, and deploy() keeps no history", async () => {
  const { home, ok, secrets } = await openShop(place);
  await home.apply([map("a", "0")]);
  expect(await secrets()).toEqual([]);
  await ok("apply -", [map("a", "1")]);
  requests = [];
  await ok("apply -", [map("a", "1")]);
  expect(requests.filter((line) => /secrets|^[^G]/.test(line))).toEqual([expect.stringMatching(/^GET .* metadata$/)]);
});

test("the history is bounded, but keeps the last good revision", async () => {
  const { ok, slipway, history, value, secrets } = await openShop(place);
  for (const a of "12") await ok("apply - --history-limit 3", [map("a", a)]);
  for (const b of "123") await slipway("apply - --history-limit 3", [map("a", "bad"), map("b", b)]);
  expect(await history()).toEqual(["2 succeeded apply", "4 failed apply", "5 failed apply"]);
  expect(await secrets()).toHaveLength(3);
  expect(await slipway("rollback 1")).toMatchObject({ code: 2, err: expect.stringContaining("are: 2 (succeeded), 4") });
  await ok("rollback");
  expect(await value("a")).toBe("2");
});

test.for(["-l part=a", "--no-prune"])("a revision of apply %s holds the whole set", async (flag) => {
  const { ok, value } = await openShop(place);
  const part = (a: string) => patched(map("a", a), { metadata: { labels: { part: "a" } } });
  await ok("apply -", [part("1"), map("b", "1")]);
  await ok(`apply - ${flag}`, flag === "--no-prune" ? [part("2")] : [part("2"), map("b", "never")]);
  await ok("apply -", [part("3"), map("b", "3")]);
  await ok("rollback");
  expect([await value("a"), await value("b")]).toEqual(["2", "1"]);
});

test("a partial run does not make a broken set good", async () => {
  const { ok, slipway, history } = await openShop(place);
  await slipway("apply -", [map("b", "bad")]);
  await ok("apply - -l part=a", [patched(map("a", "1"), { metadata: { labels: { part: "a" } } })]);
  expect(await history()).toEqual(["1 failed apply", "2 failed apply"]);
});

test("a later run without changes decides how a run with --no-wait has ended", async () => {
  const { ok, slipway, history, value } = await openShop(place);
  await ok("apply - --no-wait", [map("a", "1")]);
  await ok("apply -", [map("a", "1")]);
  await ok("apply - --no-wait", [map("a", "bad")]);
  expect(await history()).toEqual(["1 succeeded apply", "2 applied apply"]);
  expect((await slipway("apply - --rollback-on-failure", [map("a", "bad")])).code).toBe(1);
  expect(await value("a")).toBe("1");
});

test("--rollback-on-failure deletes neither a first revision nor what the run has adopted", async () => {
  const { home, ok, slipway, value } = await openShop(place);
  expect((await slipway("apply - --rollback-on-failure", [map("a", "bad")])).err).toContain("its objects stay");
  await ok("apply -", [map("a", "1")]);
  await home.client.create(patched(map("b", "1"), { metadata: { namespace: home.namespace } }) as never);
  await slipway("apply - --rollback-on-failure --adopt", [map("a", "bad"), map("b", "1")]);
  expect([await value("a"), await value("b")]).toEqual(["1", "1"]);
});

test("a rollback has the guards of a plan", async () => {
  const { ok, slipway, history, value } = await openShop(place);
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  await ok("apply -", [map("a", "1")]);
  await ok("apply - --no-wait", [map("a", "2"), claim, ...[..."bcdefghij"].map((name) => map(name, "1"))]);
  const blocked = await slipway("rollback");
  expect(blocked).toMatchObject({ code: 1, out: expect.stringContaining("--prune-limit") });
  expect(blocked.out).toContain("--delete PersistentVolumeClaim/data");
  const allowed = "rollback --prune-limit 1 --delete PersistentVolumeClaim/data";
  await slipway(allowed, [], { canAsk: true, ask: async () => "no" });
  expect([await value("a"), (await history()).length]).toEqual(["2", 2]);
  await ok(allowed);
  expect(await value("a")).toBe("1");
});

test.for([/secrets/, /^[^G].*secrets/])("a deployer that is refused %s gets one note", async (pattern) => {
  const { ok, slipway } = await openShop(place);
  refused = pattern;
  expect((await ok("apply -", [map("a", "1")])).err.match(/warning: .*/g)).toEqual([
    expect.stringContaining("not kept in the history"),
  ]);
  expect((await ok("apply -", [map("a", "1")])).err).not.toContain("warning");
  expect((await slipway("apply - --rollback-on-failure", [map("a", "bad")])).err).toContain("nothing was rolled back");
  expect((await ok("delete")).err).not.toContain("warning");
});

test("after a change without history, the last revision is the one to go back to", async () => {
  const { home, ok, value } = await openShop(place);
  for (const a of "12") await ok("apply -", [map("a", a)]);
  await home.apply([map("a", "3")]);
  await ok("rollback");
  expect(await value("a")).toBe("2");
  await ok("rollback");
  expect(await value("a")).toBe("3");
});

test("a write that ends between parts leaves no revision, and the next run clears up", async () => {
  const { home, ok, slipway, history, secrets } = await openShop(place);
  const large = (seed: string) => ["a", "b"].map((name) => map(name, noise(seed + name, 600_000)));
  await ok("apply -", large("1"));
  refused = /^POST .*secrets/;
  await ok("apply -", large("2"));
  expect([await history(), (await secrets()).length]).toEqual([["1 succeeded apply"], 3]);
  refused = undefined;
  await ok("apply -", [map("a", "3"), map("b", "3")]);
  const names = await secrets();
  expect(names).toHaveLength(5); // two each for the large states
  await home.client.delete(home.ref("v1", "Secret", names[1] ?? ""));
  expect(await slipway("rollback 1")).toMatchObject({ code: 1, err: expect.stringContaining("which is missing") });
});

test("a history of a newer format stops a run before it changes anything", async () => {
  const { home, ok, slipway, value } = await openShop(place);
  await ok("apply -", [map("a", "1")]);
  const edit = { op: "replace", path: "/metadata/annotations/slipway~1history-format", value: "2" } as const;
  await home.client.patch(home.ref("v1", "Secret", "slipway-shop.v1"), [edit]);
  expect(await slipway("apply -", [map("a", "2")])).toMatchObject({ code: 1, err: expect.stringContaining("newer") });
  expect(await value("a")).toBe("1");
});

test("the history does not keep the set's namespace from being deleted", async () => {
  const { ok } = await openShop(place);
  await ok("apply - -n own --create-namespace", [map("a", "1")]);
  expect((await ok("delete -n own")).err).toContain("Namespace/own: deleted");
});

test("a rollback runs the rollback hooks of the revision that it goes to", async () => {
  const { ok, value } = await openShop(place);
  const hook = (a: string) =>
    patched(map("hook", a), { metadata: { annotations: { "helm.sh/hook": "pre-rollback" } } });
  for (const a of "12") await ok("apply -", [map("a", a), hook(a)]);
  expect(await value("hook")).toBeUndefined();
  await ok("rollback");
  expect([await value("a"), await value("hook")]).toEqual(["1", "1"]);
});

test("a revision keeps dependencies", async () => {
  const options = { set: { name: "shop", namespace: "shop" }, kinds: await cluster.client.kinds() };
  const origin = { instance: "", component: "", transformer: "manifest" };
  const dependsOn = [{ ...origin, value: createValue(map("a", "1")) }];
  const users = ["b", "c"].map((name) => ({ ...origin, value: createValue(map(name, "1")), dependsOn }));
  const { targets } = prepare([...users, ...dependsOn], options);
  const stored = formatSnapshot({ members: targets, hooks: [] });
  const restored = prepare(toInput(parseSnapshot(stored), "1"), options).targets;
  expect(restored.map((each) => each.dependsOn)).toEqual([[targets[2]?.key], [targets[2]?.key], undefined]);
  expect(formatSnapshot({ members: restored, hooks: [] })).toBe(stored);
});

const claimOf = (name: string, storage: string) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: { accessModes: ["ReadWriteOnce"], storageClassName: "growing", resources: { requests: { storage } } },
});
/** No volume is bound here, so the rules call every claim ready. */
async function openShopWithClaims() {
  const shop = await openShop(place);
  const file = join(place.folder, "rules.json");
  const rule = { apiVersion: "v1", kind: "PersistentVolumeClaim", current: "true" };
  await writeFile(file, JSON.stringify([...JSON.parse(await readFile(file, "utf8")), rule]));
  return shop;
}

test("--rollback-on-failure keeps what it may not delete, and the rest goes back", async () => {
  const { home, ok, slipway, value } = await openShopWithClaims();
  await ok("apply -", [map("a", "1")]);
  const failed = await slipway("apply - --rollback-on-failure", [
    map("a", "bad"),
    map("b", "1"),
    claimOf("new", "1Gi"),
  ]);
  expect(failed).toMatchObject({ code: 1, err: expect.stringContaining("was rolled back to revision 1") });
  expect(failed.out).toMatch(/new +kept: to keep it, put it back into the input; it is only deleted with --delete/);
  expect([await value("a"), await value("b")]).toEqual(["1", undefined]);
  expect(await home.get("v1", "PersistentVolumeClaim", "new")).toBeDefined();
  expect((await slipway("status")).out).toContain("PersistentVolumeClaim");
});

test("a claim that has grown keeps its size in a rollback", async () => {
  const { home, ok, value } = await openShopWithClaims();
  const storageClass = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "growing" } };
  await home.client.create({ ...storageClass, provisioner: "example.com/disk", allowVolumeExpansion: true });
  await ok("apply -", [map("a", "1"), claimOf("data", "900Mi")]);
  const metadata = { name: "data", namespace: home.namespace };
  const status = { phase: "Bound", capacity: { storage: "900Mi" } };
  const bound = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, status };
  await home.client.apply(bound, { fieldManager: "binder", subresource: "status" });
  await ok("apply -", [map("a", "2"), claimOf("data", "2Gi")]);
  await ok("rollback");
  expect(await value("a")).toBe("1");
  expect(await home.get("v1", "PersistentVolumeClaim", "data")).toMatchObject({ spec: claimOf("data", "2Gi").spec });
});

test("after a rollback that did not finish, the advice names the cluster", async () => {
  const { home, ok, slipway } = await openShop(place);
  await ok("apply -", [map("a", "1")]);
  const { err } = await slipway("apply - --rollback-on-failure", [{ ...map("a", "bad"), immutable: true }]);
  expect(err).toMatch(
    new RegExp(`again: slipway rollback 1 --set shop --context \\S+ -n ${home.namespace} --kubeconfig /`),
  );
});
