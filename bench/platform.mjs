/**
 * Applications against kube-apiserver serving the same schema as a CustomResourceDefinition. `size` is the number of
 * applications. Watchers and kinds scale with it, to 1,000 and 500 at the default size.
 */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readYaml } from "../packages/objects/dist/yaml.js";
import { cpuMs } from "./lib/process-figures.mjs";
import { load, startOurs, startPeer } from "./lib/servers.mjs";
import { row } from "./lib/statistics.mjs";

const group = "apps.cozystack.io";
const apiVersion = `${group}/v1alpha1`;
const peerName = "kube-apiserver with CRDs";
const source = new URL("../examples/platform/definitions/redis.yaml", import.meta.url);
const { application, release } = readYaml(await readFile(source, "utf8"), { source: "redis.yaml" }).spec;

/** The request that defines a kind on each server. */
const definitions = {
  ours: (names) => ({
    collection: "/apis/cozystack.io/v1alpha1/applicationdefinitions",
    object: {
      apiVersion: "cozystack.io/v1alpha1",
      kind: "ApplicationDefinition",
      metadata: { name: names.singular },
      spec: { application: { ...application, ...names }, release: { ...release, prefix: `${names.singular}-` } },
    },
  }),
  peer: (names) => {
    const openAPIV3Schema = { type: "object", properties: { spec: JSON.parse(application.openAPISchema) } };
    const versions = [{ name: "v1alpha1", served: true, storage: true, schema: { openAPIV3Schema } }];
    return {
      collection: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      object: {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: `${names.plural}.${group}` },
        spec: { group, names, scope: "Namespaced", versions },
      },
    };
  },
};

const namesOf = (index) => ({ kind: `Cache${index}`, singular: `cache${index}`, plural: `cache${index}s` });
const collectionOf = (index) => `/apis/${apiVersion}/namespaces/tenant-root/${namesOf(index).plural}`;

/** Defines `count` kinds, and waits until the last one can be listed. */
function define(server, who, first, count) {
  const requests = Array.from({ length: count }, (_, index) => definitions[who](namesOf(first + index)));
  return load(server, { task: "define", requests, served: collectionOf(first + count - 1) });
}

const caches = {
  collection: collectionOf(0),
  object: { apiVersion, kind: "Cache0", metadata: { labels: { team: "blue" } }, spec: { replicas: 3, size: "10Gi" } },
};

const starts = { ours: startOurs, peer: startPeer };

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const folder = await mkdtemp(join(tmpdir(), "slipway-bench-"));
  const servers = {};
  const rows = [];
  const restart = async (who) => {
    await servers[who]?.stop();
    delete servers[who];
    servers[who] = await starts[who](join(folder, who));
    return servers[who].startMs;
  };
  const compare = async (name, count, measure, times = turns) => {
    const figures = { ours: [], peer: [] };
    for (let turn = 0; turn < times; turn++) {
      for (const who of ["peer", "ours"]) figures[who].push(await measure(servers[who], who, turn));
    }
    rows.push(row({ name, size: count, unit: "ms", peerName, ...figures }));
    log(name);
  };
  try {
    for (const who of Object.keys(starts)) {
      await restart(who);
      await define(servers[who], who, 0, 1);
      await load(servers[who], { ...caches, task: "create", count: size, clients: 8, prefix: "app" });
    }
    await compareApplications(compare, size);
    const kinds = Math.max(Math.round(size / 14), 2);
    await compare("define all kinds", kinds, async (server, who) => (await define(server, who, 1, kinds - 1)).ms, 1);
    await compare("restart with that many kinds", kinds, (_server, who) => restart(who), 1);
    await compareKinds(compare, kinds);
  } finally {
    for (const server of Object.values(servers)) await server.stop();
    await rm(folder, { recursive: true, force: true });
  }
  return rows;
}

const p50 = (task) => async (server, _who, turn) =>
  (await load(server, { ...caches, prefix: `c${task.clients}-${turn}-`, ...task })).p50;

async function compareApplications(compare, size) {
  await compare("list applications, p50", size, p50({ task: "list", count: 3 }));
  await compare("table of applications, p50", size, p50({ task: "list", count: 3, table: true }));
  await compare("create, 1 client, p50", size, p50({ task: "create", count: 100, clients: 1 }));
  await compare("create, 8 clients, p50", size, p50({ task: "create", count: 200, clients: 8 }));
  const watchers = Math.ceil(size / 7);
  // One long turn, because opening the connections takes longer than the measurement.
  await compare(`${watchers} watchers, CPU per change`, size, (server) => cpuPerChange(server, watchers), 1);
}

async function cpuPerChange(server, watchers) {
  const changes = 100;
  let before = 0;
  await load(server, { ...caches, task: "watch", watchers, changes, name: "app1" }, () => {
    before = cpuMs(server.pid);
  });
  return (cpuMs(server.pid) - before) / changes;
}

async function compareKinds(compare, kinds) {
  const openApi = { task: "list", collection: `/openapi/v3/apis/${apiVersion}` };
  const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
  await compare("OpenAPI v3 of the kinds, first request", kinds, p50({ ...openApi, count: 1 }), 1);
  await compare("OpenAPI v3 of the kinds, p50", kinds, p50({ ...openApi, count: 3 }));
  await compare("discovery of the kinds, p50", kinds, p50({ task: "list", collection: "/apis", count: 20, accept }));
  await compare(
    "until one more definition is served",
    kinds,
    async (server, who, turn) => (await define(server, who, kinds + turn, 1)).ms,
  );
}

export const sizes = [7000];
