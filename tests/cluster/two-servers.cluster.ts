import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openEtcdStorage } from "@slipway/apiserver/node";
import { afterAll, expect, test } from "vitest";
import { startEtcd } from "../../testbed/src/index.ts";
import { startBalancer } from "../support/balancer.ts";
import { HttpsClient } from "../support/control-plane-process.ts";
import { startDevServer } from "../support/dev-server.ts";

const folder = await mkdtemp(join(tmpdir(), "slipway-two-"));
const providers = [{ aesgcm: { keys: [{ name: "one", secret: btoa("k".repeat(32)) }] } }];
const config = { kind: "EncryptionConfiguration", resources: [{ resources: ["secrets"], providers }] };
await writeFile(join(folder, "encryption.yaml"), JSON.stringify(config));
const etcd = await startEtcd();
const storageFlag = `--storage=etcd://${etcd.endpoints[0]}`;
const start = () => startDevServer(storageFlag, `--encryption-provider-config=${folder}/encryption.yaml`);
const [a, b] = await Promise.all([start(), start()]);
afterAll(async () => {
  for (const each of [a, b, etcd]) await each[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

const core = "/api/v1/namespaces/default";
const patiently = { timeout: 120_000, interval: 200 };

test("servers that start at the same time on an empty etcd report no problem", () => {
  for (const server of [a, b]) expect(server.output()).not.toMatch(/not served|made anew|error/i);
});

test("what one server has acknowledged, the other serves with its next answer", async () => {
  const postgreses = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/postgreses";
  const kinds = {
    [`${core}/podtemplates`]: { template: { spec: { containers: [{ name: "a", image: "a" }] } } },
    [postgreses]: { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Postgres" },
  };
  for (const [path, object] of Object.entries(kinds)) {
    for (let round = 0; round < 10; round++) {
      expect(await a.client.send("POST", path, { ...object, metadata: { name: "db" } })).toMatchObject({ status: 201 });
      expect((await b.client.send("GET", path)).body.items).toHaveLength(1);
      await b.client.send("DELETE", `${path}/db`);
      expect(await a.client.send("GET", `${path}/db`)).toMatchObject({ status: 404 });
    }
  }
});

test("a token from one server is valid at the other", async () => {
  await a.client.send("POST", `${core}/serviceaccounts`, { metadata: { name: "robot" } });
  const { token } = (await a.client.send("POST", `${core}/serviceaccounts/robot/token`, { spec: {} })).body.status;
  const review = await b.client.send("POST", "/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token } });
  expect(review.body.status.user.username).toBe("system:serviceaccount:default:robot");
});

test("of Services that ask both servers for one node port at once, one gets it", async () => {
  const service = {
    metadata: { generateName: "web-" },
    spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30080 }] },
  };
  const answers = await Promise.all([a, b, a, b].map(({ client }) => client.send("POST", `${core}/services`, service)));
  expect(answers.map(({ status }) => status).sort()).toEqual([201, 422, 422, 422]);
});

test("etcd holds neither Secrets nor signing keys in plain text, and a server without the key does not start", async () => {
  const data = { password: btoa("correct horse") };
  await a.client.send("POST", `${core}/secrets`, { metadata: { name: "login" }, data });
  expect((await b.client.send("GET", `${core}/secrets/login`)).body.data).toEqual(data);
  await using raw = await openEtcdStorage(etcd);
  const stored = Buffer.concat((await raw.list("")).items.map(({ value }) => value));
  expect(["kube-system", data.password, "PRIVATE KEY"].filter((text) => stored.includes(text))).toEqual([
    "kube-system",
  ]);
  await expect(startDevServer(storageFlag)).rejects.toThrow('is encrypted with the key "one"');
});

test("the leader is killed under load: no acknowledged write is lost, watches resume, controllers move", async () => {
  await rollOut("before", a.client);
  const lease = await a.client.send(
    "GET",
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/slipway-controllers",
  );
  const [leader, other] = lease.body.spec.holderIdentity.includes(`_${new URL(a.url).port}_`) ? [a, b] : [b, a];
  using balancer = await startBalancer();
  const kubeconfig = (await readFile(leader.kubeconfig, "utf8")).replace(
    leader.url,
    `https://127.0.0.1:${balancer.port}`,
  );
  await writeFile(join(folder, "kubeconfig"), kubeconfig);
  const load = new Load(await HttpsClient.fromKubeconfig(join(folder, "kubeconfig")));
  const list = async () => (await other.client.send("GET", loadPath)).body;
  const from = (await list()).metadata.resourceVersion;

  // The first half of the clients is certain to be at the leader.
  for (const { url } of [leader, other]) {
    balancer.ports.add(Number(new URL(url).port));
    for (let count = 0; count < 4; count++) load.addClient(from);
    await load.progress();
  }
  await leader.stop("SIGKILL");
  await load.progress();
  await load.stopWriting();

  const stored = (await list()).items.map(versionOf).sort((x: number, y: number) => x - y);
  expect(stored).toEqual(expect.arrayContaining(load.acknowledged));
  await expect.poll(() => load.watched, patiently).toEqual(Array(8).fill(stored));
  expect(load.resumed).toBeGreaterThanOrEqual(4);
  load.end();
  await rollOut("after", other.client);
});

/** With two sets of controllers at work, a ReplicaSet would get too many pods at first. */
async function rollOut(name: string, client: HttpsClient): Promise<void> {
  const path = "/apis/apps/v1/namespaces/default/replicasets";
  const template = { metadata: { labels: { name } }, spec: { containers: [{ name, image: "nginx" }] } };
  await client.send("POST", path, {
    metadata: { name },
    spec: { replicas: 5, selector: { matchLabels: { name } }, template },
  });
  await expect
    .poll(async () => (await client.send("GET", `${path}/${name}`)).body.status.readyReplicas, patiently)
    .toBe(5);
  const created = await client.send(
    "GET",
    `${core}/events?fieldSelector=involvedObject.name=${name},reason=SuccessfulCreate`,
  );
  expect(created.body.items).toHaveLength(5);
}

const loadPath = `${core}/configmaps?labelSelector=load`;
type Versioned = { readonly metadata: { readonly resourceVersion: string } };
const versionOf = ({ metadata }: Versioned): number => Number(metadata.resourceVersion);

/** Clients that create ConfigMaps and watch them, and reconnect when a connection breaks. */
class Load {
  readonly acknowledged: number[] = [];
  /** The resourceVersions that each watcher has received. */
  readonly watched: number[][] = [];
  resumed = 0;
  readonly #client: HttpsClient;
  readonly #writers: Promise<void>[] = [];
  #state: "writing" | "watching" | "ended" = "writing";

  constructor(client: HttpsClient) {
    this.#client = client;
  }

  addClient(from: string): void {
    this.#writers.push(this.#write());
    void this.#watch(from);
  }

  async progress(): Promise<void> {
    const goal = this.acknowledged.length + 150;
    await expect
      .poll(() => [this.acknowledged, ...this.watched].every(({ length }) => length > goal), patiently)
      .toBe(true);
  }

  async stopWriting(): Promise<void> {
    this.#state = "watching";
    await Promise.all(this.#writers);
  }

  end(): void {
    this.#state = "ended";
    this.#client.close();
  }

  async #write(): Promise<void> {
    const metadata = { generateName: "load-", labels: { load: "" } };
    while (this.#state === "writing") {
      const answer = await this.#client.send("POST", `${core}/configmaps`, { metadata }).catch(() => sleep(50));
      if (answer?.status === 201) this.acknowledged.push(versionOf(answer.body));
    }
  }

  async #watch(from: string): Promise<void> {
    const seen: number[] = [];
    this.watched.push(seen);
    while (this.#state !== "ended") {
      if (seen.length > 0) this.resumed++;
      try {
        for await (const event of this.#client.lines(`${loadPath}&watch=1&resourceVersion=${seen.at(-1) ?? from}`)) {
          seen.push(versionOf((event as { readonly object: Versioned }).object));
        }
      } catch {
        await sleep(50);
      }
    }
  }
}
