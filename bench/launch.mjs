/**
 * `slipway apply` and `slipway diff` beside `kubectl apply --server-side` and `kubectl diff`, whole processes, on one real
 * cluster: everything new, then nothing changed. Each turn has a namespace for each of the two.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { startRealCluster } from "../testbed/dist/index.js";
import { cpuMs, peakMemoryMb } from "./lib/process-figures.mjs";
import { row } from "./lib/statistics.mjs";

const bin = fileURLToPath(new URL("../packages/cli/dist/bin.js", import.meta.url));

/** Four kinds in equal parts, without pods: the cluster has no nodes. */
function manifests(size, namespace) {
  return Array.from({ length: size }, (_, index) => {
    const metadata = { name: `object-${index}`, namespace, labels: { app: `app-${index}` } };
    const selector = { app: `app-${index}` };
    const container = {
      name: "web",
      image: "web:1",
      ports: [{ containerPort: 8080 }],
      env: [{ name: "A", value: "b" }],
    };
    return [
      { apiVersion: "v1", kind: "ConfigMap", metadata, data: { settings: "x".repeat(1000) } },
      { apiVersion: "v1", kind: "Secret", metadata, data: { password: "c2VjcmV0" } },
      { apiVersion: "v1", kind: "Service", metadata, spec: { clusterIP: "None", selector, ports: [{ port: 80 }] } },
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata,
        spec: {
          replicas: 0,
          selector: { matchLabels: selector },
          template: { metadata: { labels: selector }, spec: { containers: [container] } },
        },
      },
    ][index % 4];
  });
}

/** @returns what the process took, and what kube-apiserver took for it */
async function measure(command, args, serverPid) {
  await untilIdle(serverPid);
  const cpuBefore = cpuMs(serverPid);
  const started = performance.now();
  const child = spawn(command, args, { stdio: ["ignore", "ignore", "pipe"] });
  let stderr = "";
  child.stderr.setEncoding("utf8").on("data", (text) => {
    stderr += text;
  });
  let memory = 0;
  const timer = setInterval(() => {
    if (child.exitCode === null) memory = peakMemoryMb(child.pid) || memory;
  }, 25);
  const [code] = await once(child, "close");
  clearInterval(timer);
  if (code !== 0) throw new Error(`${command} ${args.join(" ")} ended with ${code}:\n${stderr.slice(-2000)}`);
  return { time: performance.now() - started, server: cpuMs(serverPid) - cpuBefore, memory };
}

/** Controllers keep the server busy for a while after an apply. That must not count against the next command. */
async function untilIdle(serverPid) {
  for (let before = Number.NEGATIVE_INFINITY; cpuMs(serverPid) - before > 40; await sleep(400))
    before = cpuMs(serverPid);
}

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const folder = await mkdtemp(join(tmpdir(), "slipway-bench-"));
  const cluster = await startRealCluster();
  const pid = cluster.programs.find(({ name }) => name === "kube-apiserver")?.pid ?? 0;
  const works = {
    "first apply": [
      ["apply", "--no-wait"],
      ["apply", "--server-side"],
    ],
    "apply, nothing changed": [
      ["apply", "--no-wait"],
      ["apply", "--server-side"],
    ],
    "diff, nothing changed": [["diff"], ["diff", "--server-side"]],
  };
  /** What kubectl needs to check everything first, as `slipway apply` does. */
  const dryRuns = [];
  const figures = new Map(Object.keys(works).map((name) => [name, { ours: [], peer: [] }]));
  try {
    for (let turn = 0; turn < turns; turn++) {
      for (const who of turn % 2 === 0 ? ["ours", "peer"] : ["peer", "ours"]) {
        const namespace = `${who}-${turn}`;
        const file = join(folder, `${namespace}.json`);
        await cluster.run(["create", "namespace", namespace]);
        await writeFile(file, JSON.stringify({ apiVersion: "v1", kind: "List", items: manifests(size, namespace) }));
        const target = ["--kubeconfig", cluster.kubeconfig];
        if (who === "peer") {
          const args = ["apply", "--server-side", "--dry-run=server", "-f", file, ...target];
          dryRuns.push(await measure(cluster.kubectl, [...args, "--cache-dir", join(folder, "cache")], pid));
        }
        for (const [name, [ours, peer]] of Object.entries(works)) {
          const taken =
            who === "ours"
              ? await measure(process.execPath, [bin, ...ours, file, ...target, "-n", namespace], pid)
              : await measure(
                  cluster.kubectl,
                  [...peer, "-f", file, ...target, "--cache-dir", join(folder, "cache")],
                  pid,
                );
          figures.get(name)[who].push(taken);
          log(
            `${namespace}, ${name}: ${Math.round(taken.time)} ms, server CPU ${taken.server} ms, ${Math.round(taken.memory)} MB`,
          );
        }
      }
    }
  } finally {
    await cluster[Symbol.asyncDispose]();
    await rm(folder, { recursive: true, force: true });
  }
  const first = figures.get("first apply");
  const checked = row({
    name: "first apply, with a dry run before it",
    size,
    unit: "ms",
    peerName: "kubectl apply --server-side --dry-run=server, then without it",
    ours: first.ours.map(({ time }) => time),
    peer: first.peer.map(({ time }, turn) => time + dryRuns[turn].time),
  });
  const rows = [...figures].flatMap(([name, { ours, peer }]) => {
    const peerName = `kubectl ${works[name][1].join(" ")}`;
    const of = (what, part, unit) =>
      row({
        name: what,
        size,
        unit,
        peerName,
        ours: ours.map((each) => each[part]),
        peer: peer.map((each) => each[part]),
      });
    return [
      of(name, "time", "ms"),
      of(`${name}, CPU of kube-apiserver`, "server", "ms"),
      of(`${name}, peak memory`, "memory", "MB"),
    ];
  });
  return [checked, ...rows];
}

export const sizes = [1_000];
