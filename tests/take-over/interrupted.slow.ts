import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { oldKind, withBusyTenants } from "./scene.ts";

const folder = kindFolder();
const definitions = [folder.kind("thing.ts", "")];

/** Interrupts a take-over after some writes, runs it again, and checks the result. Resolves to whether it had more to write. */
async function interruptAfter(allowed: number, controller: "kro" | "operator"): Promise<boolean> {
  await using cluster = await startTestCluster({ definitions });
  cluster.clock.run();
  const scene = { client: cluster.client, folder };
  const old = await oldKind(scene, controller, 1);
  const check = await withBusyTenants(old, scene);
  const [first, second] = [streams(folder.path), streams(folder.path)];
  let left = allowed;
  // No later write gets through, as after a kill. Only the set's lock is given back, which would otherwise have to expire.
  await using server = await serve((request) => {
    const isWrite = request.method !== "GET" && !/dryRun|\/leases|reviews/.test(request.url);
    if (!isWrite || left-- > 0) return cluster.server.handle(request);
    first.interrupt.abort();
    return cluster.server.handle({
      ...request,
      headerLines: undefined,
      headers: { ...request.headers, "impersonate-user": "nobody" },
    });
  });
  const args = ["adopt", old.module(), "--remove-finalizer=acme.example/clean-up", "--kubeconfig", server.kubeconfig];
  const code = await main(args, first.host);
  const isInterrupted = left < 0;
  expect(code !== 0, `after ${allowed} writes: ${first.stderr()}`).toBe(isInterrupted);
  left = Number.POSITIVE_INFINITY;
  expect(await main(args, second.host), `after ${allowed} writes: ${second.stdout()}${second.stderr()}`).toBe(0);
  await check();
  return isInterrupted;
}

test.for(["kro", "operator"] as const)(
  "a take-over from %s is finished after an interruption at any write",
  { timeout: 1_800_000 },
  async (controller) => {
    let allowed = 0;
    while (await interruptAfter(allowed, controller)) allowed += 1;
    expect(allowed).toBeGreaterThan(30);
  },
);
