import { startTestCluster } from "@slipway/apiserver/testing";
import { afterAll } from "vitest";
import { simulatorContract } from "./contract.ts";

const shared = await startTestCluster({ controllers: "simulated" });
const ticks = setInterval(() => shared.clock.advance(500), 10);
afterAll(async () => {
  clearInterval(ticks);
  await shared[Symbol.asyncDispose]();
});

simulatorContract("the embedded cluster", async () => shared.client);
