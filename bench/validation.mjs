/**
 * Validation against the largest public definition, `prometheuses`, with its CEL rules. Every request is a dry run, so nothing is
 * stored. The size is the number of sidecar containers and of remote write targets; a rule applies to each target.
 */
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { runnerImport } from "vite";
import { readYaml } from "../packages/objects/dist/yaml.js";
import { cpuMs } from "./lib/process-figures.mjs";
import { load, startOurs, startPeer } from "./lib/servers.mjs";
import { row } from "./lib/statistics.mjs";

const { module: testData } = await runnerImport(
  fileURLToPath(new URL("../tests/support/test-data.ts", import.meta.url)),
);
const path = "crds-public/monitoring.coreos.com_prometheuses.yaml";
const file = testData.locateTestData(path);

export const sizes = [1, 30];
export const skipped = file === undefined ? testData.describeMissingData(path) : undefined;

const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const collection = "/apis/monitoring.coreos.com/v1/namespaces/default/prometheuses?dryRun=All";

function prometheus(size, sigv4) {
  const times = (make) => Array.from({ length: size }, (_, index) => make(index));
  const resources = { requests: { cpu: "100m", memory: "64Mi" } };
  const spec = {
    replicas: 2,
    retention: "30d",
    containers: times((index) => ({
      name: `sidecar-${index}`,
      image: "proxy:1",
      ports: [{ containerPort: 80 }],
      resources,
    })),
    remoteWrite: times((index) => ({ url: `https://metrics-${index}.example.com`, remoteTimeout: "30s", sigv4 })),
  };
  return { apiVersion: "monitoring.coreos.com/v1", kind: "Prometheus", metadata: { name: "main" }, spec };
}

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const definition = readYaml(await readFile(file, "utf8"), { source: "prometheuses" });
  const servers = { ours: await startOurs(), peer: await startPeer() };
  const compare = async (name, task) => {
    const figures = { ours: [], peer: [] };
    for (let turn = 0; turn <= turns; turn++) {
      for (const [who, server] of Object.entries(servers)) {
        const before = cpuMs(server.pid);
        await load(server, { task: "ask", ...task });
        if (turn > 0) figures[who].push((cpuMs(server.pid) - before) / task.count); // the first turn warms up
      }
    }
    log(name);
    return row({ name: `${name}, CPU`, size, unit: "ms", peerName: "kube-apiserver", ...figures });
  };
  try {
    const itself = await compare("check the definition", {
      collection: `${definitions}?dryRun=All`,
      object: definition,
      count: 2,
    });
    // The peer comes first, so that it has established the kind by the time it is asked.
    for (const server of [servers.peer, servers.ours])
      await load(server, { task: "ask", collection: definitions, object: definition, count: 1 });
    const valid = prometheus(size, { externalId: "id", roleArn: "arn" });
    const invalid = prometheus(size, { externalId: "id" });
    return [
      itself,
      await compare("accept a Prometheus", { collection, object: valid, count: 150 }),
      await compare("refuse a Prometheus by a rule", { collection, object: invalid, count: 150, status: 422 }),
    ];
  } finally {
    await servers.ours.stop();
    await servers.peer.stop();
  }
}
