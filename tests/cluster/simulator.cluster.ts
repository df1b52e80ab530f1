import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { connect } from "@slipway/deploy/node";
import { afterAll } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { simulatorContract } from "../simulator/contract.ts";

const cluster = await startRealCluster();
const client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
const host = hostWithTimers({ now: () => new Date(), logError: () => {} }); // node.cluster.ts checks its errors
const node = runSimulatedNode({ client, host, startMs: 50 });
afterAll(async () => {
  for (const each of [node, client, cluster]) await each[Symbol.asyncDispose]();
});

simulatorContract("a real kube-apiserver", async () => client);
