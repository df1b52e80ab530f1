/**
 * What it costs to keep who manages which field: the server in process over a storage in memory, with and without
 * managedFields, in turns. Sizes are in objects.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startTestCluster } from "../packages/apiserver/dist/testing/testing.js";
import { mainThreadMs } from "./lib/main-thread.mjs";
import { row } from "./lib/statistics.mjs";

export const sizes = [10_000];

const address = "/apis/apps/v1/namespaces/default/deployments";
const peerName = "the same without managedFields";
const batch = 50;

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const ours = await startTestCluster();
  const peer = await startTestCluster();
  withoutManagers(peer);
  const figures = { create: [[], []], change: [[], []], apply: [[], []], merge: [[], []] };
  for (let turn = 0; turn < turns; turn++) {
    const spent = { create: [0, 0], change: [0, 0] };
    for (let first = 0; first < size; first += batch) {
      const names = Array.from({ length: Math.min(batch, size - first) }, (_, index) => `t${turn}-${first + index}`);
      // Who begins has the colder caches, so they take turns at that too.
      for (const which of (first / batch) % 2 === 0 ? [0, 1] : [1, 0]) {
        const cluster = [ours, peer][which];
        spent.create[which] += await measure(names, (name) => send(cluster, "POST", address, deployment(name)));
        const patch = { metadata: { annotations: { by: "another" } }, spec: { paused: true } };
        spent.change[which] += await measure(names, (name) => send(cluster, "PATCH", `${address}/${name}`, patch));
      }
    }
    for (const [work, times] of Object.entries(spent)) {
      for (const which of [0, 1]) figures[work][which].push(times[which] / size);
    }
    figures.apply[0][turn] = await measureApplies(ours, turn);
    figures.apply[1][turn] = await measurePuts(peer, turn);
    [figures.merge[0][turn], figures.merge[1][turn]] = await measureMerges(ours, turn);
    log(`turn ${turn + 1} of ${turns}`);
  }
  await ours[Symbol.asyncDispose]();
  await peer[Symbol.asyncDispose]();
  const memory = [await heapPerObject(size, true), await heapPerObject(size, false)];
  const rowOf = (name, unit, [own, others], against = peerName) =>
    row({ name, size, unit, peerName: against, ours: own, peer: others });
  return [
    rowOf("create a Deployment, CPU", "ms", figures.create),
    rowOf("change it as another manager, CPU", "ms", figures.change),
    rowOf("apply a change of an object of 20 kB, CPU", "ms", figures.apply, "a PUT of it without managedFields"),
    rowOf("of that, merging and tracking fields, CPU", "ms", figures.merge, "parsing and printing the result as JSON"),
    rowOf("heap for each object with two managers", "kB", [[memory[0]], [memory[1]]]),
  ];
}

function withoutManagers({ server }) {
  const { kind } = server.catalog.find("apps", "v1", "deployments");
  kind.fieldManager = undefined;
}

async function measure(names, work) {
  const start = mainThreadMs();
  for (const name of names) await work(name);
  return mainThreadMs() - start;
}

async function send(cluster, method, path, body, type = "application/merge-patch+json") {
  const headers = { "user-agent": `${method}/1`, ...(method === "PATCH" ? { "content-type": type } : {}) };
  const response = await cluster.request(method, path, { body, headers });
  if (response.status >= 300) throw new Error(`${method} ${path}: ${response.text}`);
  return response;
}

const changes = 50;

/** With as many variables as make it 20 kB. */
function large(name, value) {
  const object = deployment(name);
  object.spec.template.spec.containers[0].env = Array.from({ length: 400 }, (_, index) => ({
    name: `VARIABLE_${index}`,
    value: index === 0 ? String(value) : "a value of some length",
  }));
  return object;
}

async function measureApplies(cluster, turn) {
  const path = `${address}/large-${turn}?fieldManager=applier&force=true`;
  const apply = (value) => send(cluster, "PATCH", path, large(`large-${turn}`, value), "application/apply-patch+yaml");
  for (let value = 0; value < changes; value++) await apply(value);
  const values = Array.from({ length: changes }, (_, index) => changes + index);
  return (await measure(values, apply)) / changes;
}

/** The field manager alone. Both objects are new in each call, as they are in a request. */
async function measureMerges({ server, client }, turn) {
  const name = `large-${turn}`;
  const { fieldManager } = server.catalog.find("apps", "v1", "deployments").kind;
  const live = await client.get({ group: "apps", version: "v1", kind: "Deployment", namespace: "default", name });
  const copy = (value) => JSON.parse(JSON.stringify(value));
  const pairs = Array.from({ length: 4 * changes }, (_, value) => [
    { ...live, spec: copy(live.spec) },
    copy(large(name, value)),
  ]);
  const merging = await measure(pairs, ([old, applied]) =>
    fieldManager.apply(old, applied, { manager: "applier", force: true }),
  );
  return [merging / pairs.length, (await measure(pairs, ([old]) => copy(old))) / pairs.length];
}

async function measurePuts(cluster, turn) {
  const path = `${address}/large-${turn}`;
  await send(cluster, "POST", address, large(`large-${turn}`, 0));
  const put = (value) => send(cluster, "PUT", path, large(`large-${turn}`, value));
  for (let value = 0; value < changes; value++) await put(value);
  const values = Array.from({ length: changes }, (_, index) => changes + index);
  return (await measure(values, put)) / changes;
}

async function heapPerObject(size, hasManagers) {
  const cluster = await startTestCluster();
  if (!hasManagers) withoutManagers(cluster);
  await cluster.request("GET", `${address}?limit=1`);
  const before = usedHeap();
  for (let index = 0; index < size; index++) {
    await send(cluster, "POST", address, deployment(`m${index}`));
    await send(cluster, "PATCH", `${address}/m${index}`, { spec: { paused: true } });
  }
  const used = usedHeap() - before;
  await cluster[Symbol.asyncDispose]();
  return used / size / 1_000;
}

function usedHeap() {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return process.memoryUsage().heapUsed;
}

function deployment(name) {
  const labels = { app: name };
  const resources = { requests: { cpu: "100m", memory: "64Mi" } };
  const containers = [{ name: "web", image: "nginx:1.27", ports: [{ containerPort: 80 }], resources }];
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, labels },
    spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  };
}
