import { afterAll } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { killedRuns } from "../support/killed-runs.ts";

const toClose: AsyncDisposable[] = [];
afterAll(async () => {
  for (const each of toClose.splice(0)) await each[Symbol.asyncDispose]();
});

killedRuns("a real kube-apiserver", async () => {
  const cluster = await startRealCluster();
  toClose.push(cluster);
  return cluster.kubeconfig;
});
