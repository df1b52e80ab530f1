import { expect, test } from "vitest";
import { soakControllerManager } from "../soak/controller-manager.ts";

test("the real kube-controller-manager takes all workloads through their life cycles on our server", async () => {
  expect((await soakControllerManager(0)).problems).toEqual([]);
}, 600_000);
