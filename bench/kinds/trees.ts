import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { mapBounded } from "@slipway/deploy/engine";
import { conditionOf, type KubeClient, textAt } from "@slipway/objects";
import { cpuMs } from "../lib/process-figures.mjs";
import { row } from "../lib/statistics.mjs";
import {
  type Contender,
  type Figures,
  instancesOf,
  measure,
  repository,
  start,
  untilIdle,
  workers,
} from "./compare.ts";
import { pauseMs } from "./operate.ts";

const [group, kinds] = ["acme.example", ["Store", "Front", "Shop"]] as const;
const definitions = { group: "kinds.slipway", version: "v1alpha1", kind: "KindDefinition" };

const others: Readonly<Record<string, readonly string[]>> = {
  Shop: [`stores.${group}`, `fronts.${group}`],
  Store: ["cronjobs.batch", "jobs.batch"],
};
const pod = { restartPolicy: "Never", containers: [{ name: "dump", image: "dump" }] };
const cronJobSpec = JSON.stringify({ schedule: "@yearly", jobTemplate: { spec: { template: { spec: pod } } } });

/** A Shop nests a Store, which has a CronJob, and a Front that depends on it. Each of the three writes its release into a ConfigMap. */
function moduleOf(kind: string): string {
  const nested = (inner: string): string =>
    `new ApiObject(chart, "${inner}", { apiVersion: "${group}/v1", kind: "${inner}", metadata: { name }, spec: {} })`;
  return `import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";

export default defineKind({
  apiVersion: "${group}/v1",
  kind: "${kind}",
  spec: { type: "object", properties: {} },
  config: { type: "object", properties: { release: { type: "string", default: "1" } } },
  creates: ${JSON.stringify(["configmaps", ...(others[kind] ?? [])])},
  render(chart, { name, config }) {
    new ApiObject(chart, "map", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: name + "-${kind.toLowerCase()}" }, data: config });
    ${kind === "Shop" ? `${nested("Front")}.addDependency(${nested("Store")});` : ""}
    ${kind === "Store" ? `new ApiObject(chart, "dumps", { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec: ${cronJobSpec} });` : ""}
  },
});
`;
}

function releaseOf(checkout: string): Contender {
  return async (cluster, client, size) => {
    const [command, folder] = [join(checkout, "packages/cli/dist/bin.js"), mkdtempSync(join(tmpdir(), "trees-"))];
    using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
    symlinkSync(join(checkout, "node_modules"), join(folder, "node_modules"));
    for (const kind of kinds) writeFileSync(join(folder, `${kind}.ts`), moduleOf(kind));
    await using controller = start(
      process.execPath,
      [command, "controller", "--port", "0", "--workers", `${workers}`],
      cluster,
    );
    const { pid = 0 } = controller;
    await cluster.run(["wait", "--for=create", "--timeout=60s", "lease/slipway-controller", "-n", "slipway-kinds"]);
    const [code] = await once(
      start(process.execPath, [command, "apply", "--yes", "--set", "trees", folder], cluster),
      "close",
    );
    if (code !== 0) throw new Error(`slipway apply ended with ${code}`);
    await mapBounded(instancesOf(size), workers, (metadata) =>
      client.create({ apiVersion: `${group}/v1`, kind: "Shop", metadata, spec: {} }),
    );
    while ((await countReady(client)) < size) await sleep(2_000);
    await untilIdle(pid);

    const [started, cpuBefore] = [performance.now(), cpuMs(pid)];
    const refs = kinds.map((kind) => ({ ...definitions, namespace: "", name: `${kind.toLowerCase()}s.${group}` }));
    for (const ref of refs) await client.patch(ref, [{ op: "add", path: "/spec/config", value: { release: "2" } }]);
    // It polls, because a watch would deliver the whole bundle with every change of the status.
    for (const ref of refs)
      for (; ; await sleep(pauseMs)) {
        const live = await client.get(ref);
        const ready = conditionOf(live, "Ready");
        if (conditionOf(live, "Stalled")?.status === "True") throw new Error(textAt(ready, "message"));
        if (ready?.status === "True" && ready.observedGeneration === live?.metadata.generation) break;
      }
    return {
      time: performance.now() - started,
      cpu: cpuMs(pid) - cpuBefore,
      memory: Number.NaN,
      clusterCpu: Number.NaN,
    };
  };
}

async function countReady(client: KubeClient): Promise<number> {
  const { items } = await client.list({ group, version: "v1", kind: "Shop" });
  return items.filter((each) => conditionOf(each, "Ready")?.status === "True").length;
}

export async function compareTrees(
  release: string,
  { size, turns, log }: { size: number; turns: number; log: (text: string) => void },
): Promise<object[]> {
  const commit = execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: release, encoding: "utf8" }).trim();
  const [ours, peer]: [Figures[], Figures[]] = [[], []];
  for (let turn = 0; turn < turns; turn++) {
    ours.push(await measure(releaseOf(repository), size));
    peer.push(await measure(releaseOf(release), size));
    log(JSON.stringify({ ours: ours.at(-1), release: peer.at(-1) }));
  }
  return (
    [
      ["a release", "time"],
      ["the controller's CPU", "cpu"],
    ] as const
  ).map(([name, figure]) => {
    const read = (figures: Figures): number => figures[figure];
    return row({ name, size, unit: "ms", peerName: `release ${commit}`, ours: ours.map(read), peer: peer.map(read) });
  });
}
