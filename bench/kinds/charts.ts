import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { mapBounded } from "@slipway/deploy/engine";
import { ensurePrograms, runProgram } from "../../testbed/src/index.ts";
import { cpuMs, peakMemoryMb } from "../lib/process-figures.mjs";
import { row } from "../lib/statistics.mjs";
import {
  type Contender,
  converge,
  type Figures,
  here,
  instancesOf,
  measure,
  slipway,
  start,
  untilIdle,
  workers,
} from "./compare.ts";
import { pauseMs, timeEdit, timeEdits } from "./operate.ts";

const chart = join(here, "chart");
const podLimitMb = 2 ** 30 / 1e6;
/** Larger sizes run once, and without `helm install`. */
const largestWithPeer = 200;

const kindModule = `import { defineKind } from "slipway/kinds";
import { Web } from "./web.ts";
export default defineKind({
  apiVersion: "kro.run/v1alpha1",
  kind: "Bundle",
  spec: { type: "object", properties: { image: { type: "string" } } },
  creates: ["configmaps", "deployments.apps", "secrets", "serviceaccounts", "services"],
  render: (chart, { spec, secret }) => void new Web(chart, "web", { values: { ...spec, password: secret("web") } }),
});`;

const helmInstalls: Contender = async ({ kubeconfig }, _, size) => {
  const started = performance.now();
  await mapBounded(instancesOf(size), workers, ({ name, namespace }) =>
    runProgram("helm", ["install", name, chart, "--wait", "--namespace", namespace, "--kubeconfig", kubeconfig]),
  );
  return { time: performance.now() - started, cpu: Number.NaN, clusterCpu: Number.NaN, memory: Number.NaN };
};

const ours: Contender = async (cluster, client, size) => {
  const args = [slipway, "controller", "--port", "0", "--workers", `${workers}`];
  const edited = instancesOf(size).slice(-10);
  let [pid, memory] = [0, 0];
  using _ = setInterval(() => {
    memory = Math.max(memory, memoryWithChildren(pid));
  }, 50);
  let figures: Figures;
  {
    await using controller = start(process.execPath, args, cluster);
    pid = controller.pid ?? 0;
    await cluster.run(["wait", "--for=create", "--timeout=60s", "lease/slipway-controller", "-n", "slipway-kinds"]);
    await publish(cluster.kubeconfig);
    figures = await converge(cluster, client, size, controller);
    figures = { ...figures, edit: await timeEdits(client, edited, (count) => sleep(pauseMs, count < edited.length)) };
  }
  await using next = start(process.execPath, args, cluster);
  pid = next.pid ?? 0;
  const firstEdit = await timeEdit(client, edited[0] as (typeof edited)[0]);
  const editDuringStart = await timeEdits(client, edited, async (count) => {
    const before = cpuMs(pid);
    await sleep(pauseMs);
    return count < edited.length && cpuMs(pid) - before > 30;
  });
  await untilIdle(pid);
  return { ...figures, memory, firstEdit, editDuringStart };
};

async function publish(kubeconfig: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "slipway-bench-"));
  try {
    await writeFile(join(folder, "kind.ts"), kindModule);
    await runProgram(process.execPath, [slipway, "import", chart, "--output", folder]);
    await runProgram(process.execPath, [
      slipway,
      "apply",
      "--yes",
      join(folder, "kind.ts"),
      "--kubeconfig",
      kubeconfig,
    ]);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** The peaks of the controller and of its running helm processes. Pages that those share count for each. */
function memoryWithChildren(pid: number): number {
  try {
    const children = (readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [])
      // Until it has become helm, a child reports the memory of its parent.
      .filter((child) => readFileSync(`/proc/${child}/comm`, "utf8").startsWith("helm"));
    return [pid, ...children].reduce<number>((sum, each) => sum + (peakMemoryMb(Number(each)) || 0), 0);
  } catch {
    return 0; // one of them has just ended
  }
}

export async function compareCharts({
  size,
  turns,
  log,
}: {
  size: number;
  turns: number;
  log: (text: string) => void;
}): Promise<object[]> {
  process.env.PATH = dirname((await ensurePrograms(["helm"])).helm) + delimiter + process.env.PATH;
  const [own, installs]: [Figures[], number[]] = [[], []];
  for (let turn = 0; turn < (size <= largestWithPeer ? turns : 1); turn++) {
    own.push(await measure(ours, size));
    if (size <= largestWithPeer) installs.push((await measure(helmInstalls, size)).time);
    log(JSON.stringify({ ours: own.at(-1), helm: installs.at(-1) }));
  }
  const of = (figure: keyof Figures): number[] => own.map((figures) => figures[figure] ?? Number.NaN);
  const idle = { unit: "ms", peerName: "the same edit with an idle controller", peer: of("edit") };
  return [
    { name: "converge", unit: "ms", ours: of("time"), peerName: "helm install --wait", peer: installs },
    {
      name: "peak memory with helm",
      unit: "MB",
      ours: of("memory"),
      peerName: "the pod's limit",
      peer: own.map(() => podLimitMb),
    },
    { name: "an edit while a new leader renders", ours: of("editDuringStart"), ...idle },
    { name: "the first edit of a new leader", ours: of("firstEdit"), ...idle },
  ].flatMap((each) => (each.peer.length === 0 ? [] : row({ ...each, size })));
}
