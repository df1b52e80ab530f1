import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { connect } from "@slipway/deploy/node";
import type { KubeClient } from "@slipway/objects";
import { afterAll } from "vitest";
import { type RealCluster, startRealCluster } from "../../testbed/src/index.ts";
import { badConnection } from "../deploy/bad-connection.ts";
import { deployContract } from "../deploy/deploy-contract.ts";
import { randomSets } from "../deploy/random-sets.ts";
import { rollouts } from "../deploy/rollouts.ts";
import { engineRules } from "../deploy/rules/index.ts";
import { deployVectors } from "../deploy/vectors.ts";

const toClose: AsyncDisposable[] = [];
afterAll(async () => {
  for (const each of toClose.splice(0).reverse()) await each[Symbol.asyncDispose]();
});

let started: Promise<{ readonly cluster: RealCluster; readonly client: KubeClient }> | undefined;

/** One cluster for all suites of this file. */
function open(): Promise<{ readonly cluster: RealCluster; readonly client: KubeClient }> {
  started ??= startRealCluster().then(async (cluster) => {
    toClose.push(cluster);
    const client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
    const host = hostWithTimers({ now: () => new Date(), logError: () => {} }); // node.cluster.ts checks its errors
    toClose.push(client, runSimulatedNode({ client, host, startMs: 50 }));
    return { cluster, client };
  });
  return started;
}

const name = "a real kube-apiserver";
deployContract(name, async () => ({ client: (await open()).client, hasControllers: true }));
deployVectors(name, async () => (await open()).client);
rollouts(name, async () => (await open()).client);
engineRules(name, async () => (await open()).client, Number(process.env.SLIPWAY_RANDOM_EDITS ?? "5"));
badConnection(name, async () => (await open()).cluster.kubeconfig);
randomSets(name, async () => (await open()).client, Number(process.env.SLIPWAY_RANDOM_SETS ?? "100"));
