import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { startCluster, systemHost } from "@slipway/apiserver";
import { type EtcdStorageOptions, openEtcdStorage } from "@slipway/apiserver/node";
import { afterAll, expect, test, vi } from "vitest";
import { storageContract } from "../../packages/apiserver/src/generic/storage/storage-contract.ts";
import { createAuthority, ensurePrograms, startEtcd } from "../../testbed/src/index.ts";
import { findFreePorts } from "../../testbed/src/ports.ts";

const etcd = await startEtcd();
afterAll(() => etcd[Symbol.asyncDispose]());

const value = Uint8Array.of(1);
const patiently = { timeout: 60_000 };
const open = (prefix: string, options?: Partial<EtcdStorageOptions>) =>
  openEtcdStorage({ endpoints: etcd.endpoints, prefix, timeoutMs: 60_000, ...options });

async function askEtcd(method: string, request: object): Promise<unknown> {
  return (
    await fetch(`http://${etcd.endpoints[0]}/v3/kv/${method}`, { method: "POST", body: JSON.stringify(request) })
  ).json();
}

/** Forwards connections to etcd. `lead` cuts them and sends new ones to another address, or nowhere. */
async function startLink(tls?: TlsOptions) {
  let [target] = etcd.endpoints;
  const sockets = new Set<Socket>();
  const forward = (client: Socket): void => {
    if (target === undefined) return void client.destroy();
    const behind = connect(Number(target.split(":")[1]), "127.0.0.1");
    for (const socket of [client, behind]) sockets.add(socket.on("error", () => {}));
    client.pipe(behind).pipe(client);
  };
  const server = (tls === undefined ? createServer(forward) : createTlsServer(tls, forward)).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    endpoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    lead(to: string | undefined) {
      target = to;
      for (const socket of sockets) socket.destroy();
    },
    [Symbol.dispose]: () => void server.close(),
  };
}

test("revisions are etcd's own, and a write is visible to the next read of another process", async () => {
  await using first = await open("/shared");
  await using second = await open("/shared");
  await using neighbour = await open("/shared/other");
  let stored = await first.create("/a", value);
  for (let round = 0; round < 50; round++) {
    await neighbour.create(`/${round}`, value);
    stored = await first.update("/a", value, stored.revision);
    expect((await second.list("")).items).toEqual([stored]);
  }
  expect(await askEtcd("range", { key: btoa("/shared:/a") })).toMatchObject({
    kvs: [{ mod_revision: `${stored.revision}` }],
  });
  const race = await Promise.allSettled([first, second].map((each) => each.update("/a", value, stored.revision)));
  expect(race.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
});

test("a process that starts later has all pages of the state, and the history that etcd has", async () => {
  await using first = await open("/late");
  await Promise.all(Array.from({ length: 450 }, (_, index) => first.create(`/${index}`, value)));
  const before = await first.list("");
  await first.compact(before.revision);
  await askEtcd("deleterange", { key: btoa("/late:/98"), range_end: btoa("/late:/a") });
  await using late = await open("/late");
  expect(await late.list("", { revision: before.revision })).toEqual(before);
  const deleted: string[] = [];
  for await (const { key } of late.watch("", { after: before.revision, through: before.revision + 1 }))
    deleted.push(key);
  expect(deleted).toEqual(["/98", "/99"]);
});

test("a process that is cut off serves no stale data, and catches up afterwards", async () => {
  using link = await startLink();
  await using near = await open("/cut");
  await using far = await open("/cut", link);
  const next = far
    .watch("", { after: await far.revision() })
    [Symbol.asyncIterator]()
    .next();
  link.lead(undefined);
  const stored = await near.create("/a", value);
  await expect(far.get("/a")).rejects.toMatchObject({ code: "STORAGE_UNAVAILABLE" });
  link.lead(etcd.endpoints[0]);
  expect((await next).value).toMatchObject(stored);
});

test("a process that has missed compacted changes stops instead of skipping them", async () => {
  using link = await startLink();
  await using near = await open("/gap");
  await using far = await open("/gap", link);
  link.lead(undefined);
  await near.compact(await near.delete("/a", (await near.create("/a", value)).revision));
  link.lead(etcd.endpoints[0]);
  await once(far.closed, "abort");
  await expect(far.get("/a")).rejects.toThrow("it has compacted changes that this server has not seen");
});

test("a process stops when etcd's data is replaced", async () => {
  await using other = await startEtcd();
  using link = await startLink();
  await using storage = await open("/replaced", link);
  await storage.create("/a", value);
  link.lead(other.endpoints[0]);
  await once(storage.closed, "abort");
  await expect(storage.get("/a")).rejects.toThrow("its data was replaced or restored from a backup");
});

test("a process stops when a restored etcd has reached its revision again", async () => {
  await using original = await startEtcd();
  await using restored = await startEtcd();
  using link = await startLink();
  link.lead(original.endpoints[0]);
  await using far = await open("/restored", link);
  await using near = await open("/restored", restored);
  await far.create("/lost", value);
  await near.create("/other", value);
  link.lead(restored.endpoints[0]);
  await once(far.closed, "abort");
  expect(far.closed.reason.message).toContain("restored from a backup");
});

test("the storage outlives one of three members", async () => {
  await using three = await startEtcd({ members: 3 });
  await using storage = await openEtcdStorage(three);
  const stored = await storage.create("/a", value);
  process.kill(Number(three.programs[0]?.pid), "SIGKILL");
  await vi.waitFor(() => storage.create(`/${crypto.randomUUID()}`, value), patiently);
  expect(await vi.waitFor(() => storage.get("/a"), patiently)).toEqual(stored);
});

test("a frozen member is left long before a request to it would time out, and that is reported once", async () => {
  await using three = await startEtcd({ members: 3 });
  const warnings: string[] = [];
  await using storage = await open("/frozen", {
    ...three,
    timeoutMs: 600_000,
    onWarning: (text) => warnings.push(text),
  });
  await using other = await openEtcdStorage({ endpoints: three.endpoints.slice(1), prefix: "/frozen" });
  const next = storage
    .watch("", { after: await storage.revision() })
    [Symbol.asyncIterator]()
    .next();
  const pid = Number(three.programs[0]?.pid);
  process.kill(pid, "SIGSTOP");
  try {
    const read = storage.get("/none");
    await vi.waitFor(() => other.create(`/${crypto.randomUUID()}`, value), patiently);
    expect((await next).value).toMatchObject({ type: "put" });
    expect(await read).toBeUndefined();
    expect(warnings.filter((text) => text.startsWith(`etcd at ${three.endpoints[0]}:`))).toHaveLength(1);
  } finally {
    process.kill(pid, "SIGCONT");
  }
});

/** Adds a learner to an etcd that has one member. */
async function startLearner(endpoint: string) {
  const [client, peer] = (await findFreePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const body = JSON.stringify({ peerURLs: [peer], isLearner: true });
  const added = await fetch(`http://${endpoint}/v3/cluster/member/add`, { method: "POST", body });
  const { members } = (await added.json()) as { members: { name?: string; peerURLs: string[] }[] };
  const folder = await mkdtemp(join(tmpdir(), "slipway-learner-"));
  const settings = {
    name: "learner",
    "data-dir": folder,
    "listen-client-urls": client,
    "advertise-client-urls": client,
    "listen-peer-urls": peer,
    "initial-advertise-peer-urls": peer,
    "initial-cluster": members.map(({ name = "learner", peerURLs }) => `${name}=${peerURLs[0]}`).join(),
    "initial-cluster-state": "existing",
  };
  const flags = Object.entries(settings).map(([name, setting]) => `--${name}=${setting}`);
  const child = spawn((await ensurePrograms(["etcd"])).etcd, flags, { stdio: "ignore" });
  const ended = once(child, "exit");
  await vi.waitFor(() => fetch(`${client}/version`), patiently);
  return {
    endpoint: new URL(`${client}`).host,
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await ended;
      await rm(folder, { recursive: true });
    },
  };
}

test("a learner is skipped, at the start and in a failover", async () => {
  await using voter = await startEtcd();
  await using learner = await startLearner(`${voter.endpoints[0]}`);
  using link = await startLink();
  link.lead(voter.endpoints[0]);
  const warnings: string[] = [];
  const endpoints = [learner.endpoint, ...link.endpoints, learner.endpoint, ...voter.endpoints];
  await using storage = await open("/learner", { endpoints, onWarning: (text) => warnings.push(text) });
  expect(warnings[0]).toBe(`etcd at ${learner.endpoint}: it is a learner. Trying ${link.endpoints[0]}.`);
  const stored = await storage.create("/a", value);
  link.lead(undefined);
  expect(await storage.get("/a")).toEqual(stored);
  await storage.create("/b", value);
});

test("an error of the gateway is shown whole", async () => {
  const message = 'connection error: desc = "error reading server preface: remote error: tls: bad certificate"';
  await using gateway = createHttpServer((_, response) => response.writeHead(503).end(JSON.stringify({ message })));
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  const endpoints = [`127.0.0.1:${(gateway.address() as AddressInfo).port}`];
  await expect(open("/whole", { endpoints })).rejects.toThrow(message);
});

test("large values are replayed from the history, and read in pages", { timeout: 600_000 }, async () => {
  const count = Number(process.env.SLIPWAY_ETCD_MEGABYTES ?? 40);
  await using own = await startEtcd();
  const large = new Uint8Array(1_000_000).fill(7);
  {
    await using writer = await open("/large", own);
    for (let index = 0; index < 300; index++) await writer.create(`/a/${index}`, value);
    for (let index = 0; index < count; index++) await writer.create(`/b/${index}`, large);
  }
  for (const _source of ["history", "pages"]) {
    await using storage = await openEtcdStorage({ endpoints: own.endpoints, prefix: "/large" });
    const { items, revision } = await storage.list("/b/");
    expect(items.filter((item) => Buffer.compare(item.value, large) === 0).length).toBe(count);
    await storage.compact(revision);
  }
});

test("a server that stalls and loses the lock does not give a Service an address that is taken", async () => {
  await using shared = await open("/fence");
  const steps = new EventEmitter();
  const stalling: typeof shared = {
    ...shared,
    async create(key, ...rest) {
      if (key.endsWith("/shop/slow")) {
        steps.emit("arrived");
        await once(steps, "resumed");
      }
      return shared.create(key, ...rest);
    },
  };
  const options = { host: systemHost(() => {}), authenticate: async () => undefined, version: {} };
  await using slow = startCluster({ ...options, storage: stalling });
  await slow.ready;
  await using fast = startCluster({ ...options, storage: shared });
  await fast.ready;
  await fast.client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } });
  const spec = { type: "NodePort", ports: [{ port: 80, nodePort: 30080 }] };
  const service = (name: string) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, namespace: "shop" },
    spec,
  });
  const late = slow.client.create(service("slow"));
  await once(steps, "arrived");
  await fast.client.create(service("fast")); // takes the lock over once it counts as abandoned
  steps.emit("resumed");
  await expect(late).rejects.toThrow("already allocated");
});

test("TLS verifies both sides", async () => {
  const authority = createAuthority("etcd");
  const ca = authority.certificate;
  const server = authority.issue({ usage: "server", commonName: "etcd", ipAddresses: ["127.0.0.1"] });
  const { certificate: cert, key } = authority.issue({ usage: "client", commonName: "slipway" });
  using link = await startLink({ ca, cert: server.certificate, key: server.key, requestCert: true });
  await using storage = await open("/tls", { ...link, tls: { ca, cert, key } });
  await storage.create("/a", value);
  for (const tls of [{ ca }, { cert, key }]) {
    await expect(open("/tls", { ...link, tls })).rejects.toMatchObject({ code: "STORAGE_UNAVAILABLE" });
  }
});

test("etcd's history is compacted regularly, and its size limit is reported as kube-apiserver does", async () => {
  await using storage = await open("/limits", { compactionIntervalMs: 500 });
  const { revision } = await storage.create("/a", new Uint8Array(1_400_000));
  await expect
    .poll(() => askEtcd("range", { key: "AA==", revision: revision - 1 }), patiently)
    .toMatchObject({ code: 11 });
  for (const size of [1_600_000, 3_000_000]) {
    await expect(storage.create("/b", new Uint8Array(size))).rejects.toThrow(/^etcdserver: request is too large$/);
  }
});

storageContract("etcd", async () => {
  const storage = await open(`/${crypto.randomUUID()}`);
  await storage.compact(await storage.revision()); // the next one need not replay the writes of earlier tests
  return storage;
});
