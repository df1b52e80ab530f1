import type { KubeClient } from "@slipway/objects";
import { describe } from "vitest";
import { convergence } from "./convergence.ts";
import { dependencies } from "./dependencies.ts";
import { otherTools } from "./other-tools.ts";
import { outcomes } from "./outcomes.ts";
import { plans } from "./plans.ts";
import { pruning } from "./pruning.ts";
import { randomEdits } from "./random-edits.ts";
import { testsOn } from "./shop.ts";
import { volumes } from "./volumes.ts";

/** What makes `apply` safe for production, on a cluster with controllers and a simulated node. */
export function engineRules(where: string, connect: () => Promise<KubeClient>, randomRuns: number): void {
  const test = testsOn(connect);
  describe(`rules on ${where}`, () => {
    describe("it deletes only what the user dropped", () => pruning(test));
    describe("it leaves other tools their objects", () => otherTools(test));
    describe("one graph orders apply and delete", () => dependencies(test));
    describe("the exit code says what happened", () => outcomes(test));
    describe("the cluster ends up as the input says", () => convergence(test));
    describe("the plan is the truth", () => plans(test));
    describe("volumes grow", () => volumes(test));
    randomEdits(connect, randomRuns);
  });
}
