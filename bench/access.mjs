/**
 * What a decision costs: SubjectAccessReviews about a user with one binding, in a namespace where `size` others have theirs.
 * `npm start` and kube-apiserver take turns.
 */
import { startTestCluster } from "../packages/apiserver/dist/testing/testing.js";
import { mainThreadMs } from "./lib/main-thread.mjs";
import { cpuMs } from "./lib/process-figures.mjs";
import { load, startOurs, startPeer } from "./lib/servers.mjs";
import { median, row } from "./lib/statistics.mjs";

const apiGroup = "rbac.authorization.k8s.io";
const namespace = "tenant-root";
const binding = (user) => ({
  collection: `/apis/${apiGroup}/v1/namespaces/${namespace}/rolebindings`,
  object: {
    apiVersion: `${apiGroup}/v1`,
    kind: "RoleBinding",
    metadata: {},
    roleRef: { apiGroup, kind: "ClusterRole", name: "view" },
    subjects: [{ apiGroup, kind: "User", name: user }],
  },
});
const question = (verb) => ({
  collection: "/apis/authorization.k8s.io/v1/subjectaccessreviews",
  object: {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SubjectAccessReview",
    spec: { user: "jane", resourceAttributes: { namespace, verb, version: "v1", resource: "pods" } },
  },
});

const questions = 200;

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const servers = { ours: await startOurs(), peer: await startPeer() };
  try {
    for (const server of Object.values(servers)) {
      await load(server, { ...binding("somebody"), task: "create", count: size, clients: 8, prefix: "others-" });
      await load(server, { ...binding("jane"), task: "create", count: 1, clients: 1, prefix: "z-" });
      await load(server, { ...question("get"), task: "ask", count: questions }); // warm, and the bindings have arrived
    }
    log(`${size} bindings on both`);
    const rows = [];
    for (const [name, verb] of [
      ["allowed", "get"],
      ["refused", "delete"],
    ]) {
      const figures = { ours: [], peer: [] };
      for (let turn = 0; turn < turns; turn++) {
        for (const [who, server] of Object.entries(servers)) {
          const before = cpuMs(server.pid);
          await load(server, { ...question(verb), task: "ask", count: questions });
          figures[who].push((cpuMs(server.pid) - before) / questions);
        }
      }
      rows.push(row({ name: `access review, ${name}, CPU`, size, unit: "ms", peerName: "kube-apiserver", ...figures }));
      log(name);
    }
    return [...rows, await decisionsInProcess(size, turns, log)];
  } finally {
    await servers.ours.stop();
    await servers.peer.stop();
  }
}

const decisions = 100_000;

/** The authorizer alone, without HTTP. Half of the decisions allow. */
async function decisionsInProcess(size, turns, log) {
  const cluster = await startTestCluster({ roles: true, namespaces: [namespace] });
  await cluster.ready;
  const bind = (user) => cluster.client.create({ ...binding(user).object, metadata: { name: user, namespace } });
  const jane = { name: "jane", groups: ["system:authenticated"] };
  const pods = {
    isResource: true,
    apiGroup: "",
    apiVersion: "v1",
    resource: "pods",
    subresource: "",
    namespace,
    name: "",
  };
  const asked = ["get", "delete"].map((verb) => ({ ...pods, verb }));
  const measure = async () => {
    const microseconds = [];
    for (let turn = 0; turn <= turns; turn++) {
      const start = mainThreadMs();
      let allowed = 0;
      for (let index = 0; index < decisions; index++) {
        if ((await cluster.server.authorize(jane, asked[index % 2])).allowed) allowed++;
      }
      if (allowed !== decisions / 2) throw new Error(`${allowed} of ${decisions} decisions allowed`);
      microseconds.push(((mainThreadMs() - start) / decisions) * 1_000);
    }
    return microseconds.slice(1); // the first turn warms up
  };
  await bind("jane");
  const peer = await measure();
  for (let index = 0; index < size; index++) await bind(`other-${index}`);
  const ours = await measure();
  await cluster[Symbol.asyncDispose]();
  const name = `one decision in process (${Math.round(1_000 / median(ours))},000 per second), CPU`;
  log(name);
  return row({ name, size, unit: "µs", peerName: "the same with one binding", ours, peer });
}

export const sizes = [10, 10_000];
