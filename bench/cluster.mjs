/**
 * A whole cluster with its controllers: `slipway dev` on SQLite and on etcd (both with fsync) and `startTestCluster`, beside
 * kube-apiserver with etcd (without fsync) and kube-controller-manager. Memory and CPU are those of all processes together.
 */
import { startTestCluster } from "../packages/apiserver/dist/node/test-cluster.js";
import { ensurePrograms, runProgram, startEtcd, startRealCluster } from "../testbed/dist/index.js";
import { cpuMs, memoryMb } from "./lib/process-figures.mjs";
import { startOurs } from "./lib/servers.mjs";
import { row } from "./lib/statistics.mjs";

export const sizes = [1000];

const units = {
  start: "ms",
  "memory, empty": "MB",
  "kubectl apply": "ms",
  "kubectl apply, CPU": "ms",
  "memory, filled": "MB",
};
const peerName = "kube-apiserver, etcd and kube-controller-manager";

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const results = { SQLite: [], etcd: [], peer: [], test: [] };
  for (let turn = 1; turn <= turns; turn++) {
    results.test.push(await measureTestCluster());
    results.SQLite.push(await measureOurs(size, [], []));
    const etcd = await startEtcd({ fsync: true });
    results.etcd.push(
      await measureOurs(size, [`--storage=etcd://${etcd.endpoints}`], etcd.programs).finally(etcd[Symbol.asyncDispose]),
    );
    const peer = await startRealCluster();
    const programs = peer.programs.filter(({ name }) => name !== "supervisor" && name !== "egress-proxy");
    results.peer.push(await measure(size, peer, programs).finally(peer[Symbol.asyncDispose]));
    log(`turn ${turn}`);
  }
  const of = (who, figure) => results[who].map((figures) => figures[figure]);
  return [
    ...["SQLite", "etcd"].flatMap((storage) =>
      Object.entries(units).map(([figure, unit]) =>
        row({
          name: `on ${storage}: ${figure}`,
          size,
          unit,
          peerName,
          ours: of(storage, figure),
          peer: of("peer", figure),
        }),
      ),
    ),
    ...["start", "snapshot and reset"].map((figure) =>
      row({
        name: `test cluster: ${figure}`,
        size: testObjects,
        unit: "ms",
        peerName: "a new real cluster",
        ours: of("test", figure),
        peer: of("peer", "start"),
      }),
    ),
  ];
}

async function measureOurs(size, flags, others) {
  const server = await startOurs(undefined, ["--workloads=simulated", "--no-definitions", ...flags]);
  return measure(size, server, [server, ...others]).finally(server.stop);
}

async function measure(size, { kubeconfig, startMs }, processes) {
  const { kubectl } = await ensurePrograms(["kubectl"]);
  const env = { KUBECONFIG: kubeconfig, KUBECACHEDIR: `${kubeconfig}.cache` };
  const total = (figure) => processes.reduce((sum, { pid }) => sum + figure(pid), 0);
  await runProgram(kubectl, ["wait", "--for=create", "configmap/kube-root-ca.crt"], { env });
  const input = objects(size)
    .map((object) => JSON.stringify(object))
    .join("\n");
  const before = { memory: total(memoryMb), cpu: total(cpuMs) };
  return {
    start: startMs,
    "memory, empty": before.memory,
    "kubectl apply": await timed(() => runProgram(kubectl, ["apply", "--server-side", "-f", "-"], { env, input })),
    "kubectl apply, CPU": total(cpuMs) - before.cpu,
    "memory, filled": total(memoryMb),
  };
}

const testObjects = 50;

async function measureTestCluster() {
  const startedAt = performance.now();
  const cluster = await startTestCluster();
  const start = performance.now() - startedAt;
  const snapshot = await timed(cluster.snapshot);
  for (const object of objects(testObjects)) await cluster.client.create(object);
  const reset = await timed(cluster.reset);
  await cluster[Symbol.asyncDispose]();
  return { start, "snapshot and reset": snapshot + reset };
}

/** One in ten is a Deployment and one a Service; the others are ConfigMaps. No pods: the peer has no node for them. */
function objects(count) {
  return Array.from({ length: count }, (_, index) => {
    const labels = { app: `app-${index}` };
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } };
    const object = [
      { apiVersion: "apps/v1", kind: "Deployment", spec: { replicas: 0, selector: { matchLabels: labels }, template } },
      { apiVersion: "v1", kind: "Service", spec: { selector: labels, ports: [{ port: 80 }] } },
    ][index % 10] ?? { apiVersion: "v1", kind: "ConfigMap", data: { text: "x".repeat(500) } };
    return { ...object, metadata: { name: labels.app, namespace: "default" } };
  });
}

async function timed(work) {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}
