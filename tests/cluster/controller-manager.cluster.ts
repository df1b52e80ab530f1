import { expect, test } from "vitest";
import { soakControllerManager } from "../soak/controller-manager.ts";

test("the real kube-controller-manager takes all workloads through their life cycles on our server", async () => {
  // Rounds end on the minute, when their CronJob has run, so this takes two of them and up to two minutes.
  expect((await soakControllerManager(65_000)).problems).toEqual([]);
}, 600_000);
