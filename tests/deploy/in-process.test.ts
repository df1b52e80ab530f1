import { startTestCluster } from "@slipway/apiserver/testing";
import type { KubeClient } from "@slipway/objects";
import { afterAll } from "vitest";
import { deployContract } from "./deploy-contract.ts";
import { randomSets } from "./random-sets.ts";
import { rollouts } from "./rollouts.ts";
import { deployVectors } from "./vectors.ts";

const toClose: AsyncDisposable[] = [];
afterAll(async () => {
  for (const each of toClose.splice(0)) await each[Symbol.asyncDispose]();
});

deployContract("the embedded cluster", async () => {
  const cluster = await startTestCluster();
  toClose.push(cluster);
  return { client: cluster.client, hasControllers: false };
});

async function open(): Promise<KubeClient> {
  const cluster = await startTestCluster({ roles: true });
  toClose.push(cluster);
  return cluster.client;
}

deployVectors("the embedded cluster", open);
randomSets("the embedded cluster", open, Number(process.env.SLIPWAY_RANDOM_SETS ?? "15"));

let simulated: Promise<KubeClient> | undefined;
rollouts("the embedded cluster", () => {
  simulated ??= startTestCluster({ controllers: "simulated" }).then((cluster) => {
    const ticks = setInterval(() => cluster.clock.advance(100), 10);
    toClose.push({ [Symbol.asyncDispose]: async () => clearInterval(ticks) }, cluster);
    return cluster.client;
  });
  return simulated;
});
