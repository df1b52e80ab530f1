import { startTestCluster } from "@slipway/apiserver/testing";
import { afterAll, beforeAll } from "vitest";
import { engineRules } from "./rules/index.ts";

let cluster: Awaited<ReturnType<typeof startTestCluster>>;
let ticks: NodeJS.Timeout;
beforeAll(async () => {
  cluster = await startTestCluster({ controllers: "simulated" });
  ticks = setInterval(() => cluster.clock.advance(100), 10);
});
afterAll(async () => {
  clearInterval(ticks);
  await cluster[Symbol.asyncDispose]();
});

engineRules("the embedded cluster", async () => cluster.client, Number(process.env.SLIPWAY_RANDOM_EDITS ?? "2"));
