import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { mapBounded } from "@slipway/deploy/engine";
import { connect } from "@slipway/deploy/node";
import { conditionOf, type KubeClient } from "@slipway/objects";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { cpuMs, peakMemoryMb } from "../lib/process-figures.mjs";
import { median, row } from "../lib/statistics.mjs";
import { childrenOf } from "./children.ts";
import { bundles, pauseMs, timeEdit, timeEdits, timeRollout } from "./operate.ts";

export const here = dirname(fileURLToPath(import.meta.url));
export const repository = join(here, "../..");
const [commandPath, modulePath] = ["packages/cli/dist/bin.js", "bench/kinds/module.ts"];
export const slipway = join(repository, commandPath);
export const workers = 16;
const namespaces = Array.from({ length: 20 }, (_, index) => `tenant-${index}`);

export interface Figures {
  readonly time: number;
  readonly cpu: number;
  readonly memory: number;
  /** Of etcd, kube-apiserver and kube-controller-manager. */
  readonly clusterCpu: number;
  /** The rest is measured only for our controller. */
  readonly rollout?: number;
  readonly edit?: number;
  readonly editDuringCheck?: number;
  /** An edit that is made as a new leader's process starts. It waits until that has listed the instances. */
  readonly firstEdit?: number;
  readonly editDuringStart?: number;
  readonly memoryInRollout?: number;
  /** Of `slipway plan` for a revision that changes every instance. */
  readonly planMemory?: number;
}

/** By size, then by contender, the figures of each turn. */
export type Results = Map<number, ReadonlyMap<string, readonly Figures[]>>;

/** Larger sizes run once and without peers, and are compared with this one. */
const largestWithPeers = 1000;

export type Contender = (cluster: RealCluster, client: KubeClient, size: number) => Promise<Figures>;

export function instancesOf(size: number): { readonly name: string; readonly namespace: string }[] {
  return Array.from({ length: size }, (_, index) => ({
    name: `app-${index}`,
    namespace: namespaces[index % namespaces.length] ?? "",
  }));
}

const bareApplies: Contender = async (cluster, client, size) => {
  const objects = instancesOf(size).flatMap(({ name, namespace }) =>
    childrenOf(name, name).map((child) => ({ ...child, metadata: { ...child.metadata, namespace } })),
  );
  const [started, clusterBefore] = [performance.now(), clusterCpuMs(cluster)];
  await mapBounded(objects, workers, (object) => client.apply(object, { fieldManager: "bench" }));
  const clusterCpu = clusterCpuMs(cluster) - clusterBefore;
  return { time: performance.now() - started, clusterCpu, cpu: Number.NaN, memory: Number.NaN };
};

/** From the first order until every instance is ready. */
export async function converge(
  cluster: RealCluster,
  client: KubeClient,
  size: number,
  { pid = 0 }: ChildProcess,
): Promise<Figures> {
  await untilIdle(pid);
  const [started, cpuBefore, clusterBefore] = [performance.now(), cpuMs(pid), clusterCpuMs(cluster)];
  const ordering = mapBounded(instancesOf(size), workers, (metadata) =>
    client.create({ apiVersion: "kro.run/v1alpha1", kind: "Bundle", metadata, spec: { image: metadata.name } }),
  );
  const ready = new Set<unknown>();
  while (ready.size < size) {
    for await (const event of client.watch(bundles, { sendInitialEvents: true })) {
      if (event.type !== "BOOKMARK" && conditionOf(event.object, "Ready")?.status === "True")
        ready.add(event.object.metadata.uid);
      if (ready.size === size) break;
    }
  }
  const [time, clusterCpu] = [performance.now() - started, clusterCpuMs(cluster) - clusterBefore];
  await ordering;
  await untilIdle(pid);
  return { time, clusterCpu, cpu: cpuMs(pid) - cpuBefore, memory: peakMemoryMb(pid) };
}

function clusterCpuMs({ programs }: RealCluster): number {
  return programs.reduce((sum, { pid }) => sum + cpuMs(pid), 0);
}

/** Whether a process works during the pause between two edits. */
async function isBusy(pid: number): Promise<boolean> {
  const before = cpuMs(pid);
  await sleep(pauseMs);
  return cpuMs(pid) - before > pauseMs / 5;
}

export async function untilIdle(pid: number): Promise<void> {
  for (let before = Number.NEGATIVE_INFINITY; cpuMs(pid) - before > 30; await sleep(1_000)) before = cpuMs(pid);
}

export function start(
  command: string,
  args: readonly string[],
  { kubeconfig }: RealCluster,
): ChildProcess & AsyncDisposable {
  // The allocator's setting is that of the Dockerfile.
  const child = spawn(command, args, {
    env: { ...process.env, KUBECONFIG: kubeconfig, MALLOC_MMAP_THRESHOLD_: "32768" },
    stdio: "ignore",
  });
  const ended = once(child, "close");
  return Object.assign(child, {
    async [Symbol.asyncDispose]() {
      child.kill();
      await ended;
    },
  });
}

/** By name, since no two objects share one. */
async function versionsIn(client: KubeClient): Promise<ReadonlyMap<string, unknown>> {
  const kinds = [
    bundles,
    ...["ConfigMap", "Secret", "Service", "ServiceAccount"].map((kind) => ({ group: "", version: "v1", kind })),
  ];
  const lists = await Promise.all(kinds.map((kind) => client.listMetadata(kind)));
  const objects = lists
    .flatMap(({ items }) => items)
    .filter(({ metadata }) => namespaces.includes(metadata.namespace ?? ""));
  return new Map(objects.map(({ metadata }) => [metadata.name ?? "", metadata.resourceVersion]));
}

/** Measures the controller of a built checkout, with that checkout's own command and module. */
export function controllerOf(checkout: string): Contender {
  return (cluster, client, size) => measureController(checkout, cluster, client, size);
}

async function measureController(
  checkout: string,
  cluster: RealCluster,
  client: KubeClient,
  size: number,
): Promise<Figures> {
  const [command, module] = [join(checkout, commandPath), join(checkout, modulePath)];
  const args = [command, "controller", "--port", "0", "--workers", `${workers}`];
  const edited = instancesOf(size).slice(-41);
  const [first, idle, busy] = [edited[0] as (typeof edited)[0], edited.slice(1, 21), edited.slice(21)];
  let figures: Figures;
  {
    await using controller = start(process.execPath, args, cluster);
    await cluster.run(["wait", "--for=create", "--timeout=60s", "lease/slipway-controller", "-n", "slipway-kinds"]);
    const [code] = await once(start(process.execPath, [command, "apply", "--yes", module], cluster), "close");
    if (code !== 0) throw new Error(`slipway apply ended with ${code}`);
    figures = await converge(cluster, client, size, controller);
    figures = { ...figures, edit: await timeEdits(client, idle, (count) => sleep(pauseMs, count < idle.length)) };
    await untilIdle(controller.pid ?? 0);
  }
  const untouched = (versions: ReadonlyMap<string, unknown>): string =>
    [...versions].filter(([name]) => ![first, ...busy].some((each) => `${name}-`.startsWith(`${each.name}-`))).join();
  const versions = untouched(await versionsIn(client));
  await using next = start(process.execPath, args, cluster);
  const pid = next.pid ?? 0;
  const [firstEdit, editDuringStart] = [
    await timeEdit(client, first),
    await timeEdits(client, busy, () => isBusy(pid)),
  ];
  await untilIdle(pid);
  if (untouched(await versionsIn(client)) !== versions) throw new Error("the controller has written after a restart");
  const memory = Math.max(figures.memory, peakMemoryMb(pid));
  const rollout = await timeRollout(client, busy);
  const [memoryInRollout, planMemory] = [peakMemoryMb(pid), await measurePlan(command, module, cluster)];
  return { ...figures, memory, firstEdit, editDuringStart, ...rollout, memoryInRollout, planMemory };
}

/** The module has no config, so its plan takes back the field that the rollout has added. */
async function measurePlan(command: string, module: string, cluster: RealCluster): Promise<number> {
  await using plan = start(process.execPath, [command, "plan", "--force-conflicts", module], cluster);
  let peak = 0;
  for (; plan.exitCode === null && plan.signalCode === null; await sleep(20))
    peak = peakMemoryMb(plan.pid ?? 0) || peak;
  if (plan.exitCode !== 0) throw new Error(`slipway plan ended with ${plan.exitCode}`);
  return peak;
}

/** With the same number of workers, the log settings of its chart, and its rate limits out of the way. */
const kro: Contender = async (cluster, client, size) => {
  const { KRO: program = "", KRO_CRDS: crds = "" } = process.env;
  await cluster.run(["apply", "--server-side", "-f", crds]);
  await cluster.run(["wait", "--for=condition=Established", "crd", "--all"]);
  const flags = {
    "metrics-bind-address": "0",
    "health-probe-bind-address": "0",
    "dynamic-controller-concurrent-reconciles": workers,
    "dynamic-controller-rate-limiter-rate-limit": 100_000,
    "dynamic-controller-rate-limiter-burst-limit": 100_000,
    "zap-devel": false,
    "zap-log-level": "info",
    "client-qps": 100_000,
    "client-burst": 100_000,
  };
  await using controller = start(
    program,
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    cluster,
  );
  const expression = (source: string): string => `\${${source}}`;
  const resources = childrenOf(expression("schema.metadata.name"), expression("schema.spec.image")).map(
    (template, index) => ({
      id: `child${index}`,
      template,
    }),
  );
  const schema = { apiVersion: bundles.version, kind: bundles.kind, spec: { image: "string" } };
  const definition = { apiVersion: "kro.run/v1alpha1", kind: "ResourceGraphDefinition", metadata: { name: "bundle" } };
  await client.create({ ...definition, spec: { schema, resources } });
  await cluster.run(["wait", "--for=condition=Ready", "--timeout=60s", "resourcegraphdefinition/bundle"]);
  return await converge(cluster, client, size, controller);
};

/** Each run has a cluster of its own. */
export async function measure(contender: Contender, size: number): Promise<Figures> {
  await using cluster = await startRealCluster();
  await using client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
  for (const name of namespaces) await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
  return await contender(cluster, client, size);
}

/** @param earlier the results of the smaller sizes in this run, to which those of this size are added */
export async function compare(
  { size, turns, log }: { size: number; turns: number; log: (text: string) => void },
  earlier: Results,
): Promise<object[]> {
  const hasPeers = size <= largestWithPeers;
  const ours = controllerOf(repository);
  const contenders = hasPeers ? { ours, bareApplies, ...(process.env.KRO !== undefined && { kro }) } : { ours };
  const results = new Map<string, Figures[]>();
  for (let turn = 0; turn < (hasPeers ? turns : 1); turn++) {
    for (const [name, contender] of Object.entries(contenders)) {
      const figures = await measure(contender, size);
      log(`${name}: ${JSON.stringify(figures)}`);
      results.set(name, [...(results.get(name) ?? []), figures]);
    }
  }
  const smaller = [...earlier.keys()].at(-1);
  earlier.set(size, results);
  return rowsOf(size, smaller, earlier);
}

function rowsOf(size: number, smaller: number | undefined, results: Results): object[] {
  const of = (contender: string, figure: keyof Figures, at: number | undefined = size): number[] =>
    (results.get(at ?? 0)?.get(contender) ?? []).map((figures) => figures[figure] ?? Number.NaN);
  const growth = (contender: string): number[] =>
    of(contender, "memory", smaller ?? 0).flatMap((before, turn) => {
      const after = of(contender, "memory")[turn];
      return after === undefined ? [] : [(1000 * (after - before)) / (size - (smaller ?? 0))];
    });
  const [kroName, idle, fewer] = [
    "kro 0.9.4",
    "the same edit with an idle controller",
    `${smaller?.toLocaleString("en")} instances`,
  ];
  const pairs: (readonly [name: string, unit: string, peerName: string, ours: number[], peer: number[]])[] = [
    ["converge", "ms", "the bare applies", of("ours", "time"), of("bareApplies", "time")],
    ["converge", "ms", kroName, of("ours", "time"), of("kro", "time")],
    ["the controller's CPU", "ms", kroName, of("ours", "cpu"), of("kro", "cpu")],
    ["the cluster's CPU", "ms", "the bare applies", of("ours", "clusterCpu"), of("bareApplies", "clusterCpu")],
    ["the cluster's CPU", "ms", kroName, of("ours", "clusterCpu"), of("kro", "clusterCpu")],
    ["the controller's peak memory", "MB", kroName, of("ours", "memory"), of("kro", "memory")],
    ["memory for each further instance", "kB", kroName, growth("ours"), growth("kro")],
    ["the memory of a plan", "MB", "the budget", of("ours", "planMemory"), of("ours", "planMemory").map(() => 500)],
    ["an edit while a revision is checked", "ms", idle, of("ours", "editDuringCheck"), of("ours", "edit")],
    ["an edit while a new leader starts", "ms", idle, of("ours", "editDuringStart"), of("ours", "edit")],
    ["the first edit of a new leader", "ms", idle, of("ours", "firstEdit"), of("ours", "edit")],
    ...(["time", "rollout", "memory", "memoryInRollout"] as const).map((figure) => {
      const unit = figure.startsWith("memory") ? "MB" : "ms";
      return [
        `${figure}, against fewer instances`,
        unit,
        fewer,
        of("ours", figure),
        // A size that has run once is compared with all turns of the smaller one, not with the first.
        size > largestWithPeers
          ? [median(of("ours", figure, smaller ?? 0)) ?? []].flat()
          : of("ours", figure, smaller ?? 0),
      ] as const;
    }),
  ];
  return pairs.flatMap(([name, unit, peerName, own, peer]) =>
    peer.length === 0 ? [] : [row({ name, size, unit, peerName, ours: own, peer })],
  );
}
