import { join } from "node:path";
import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { connect } from "@slipway/deploy/node";
import { vi } from "vitest";
import { type RealCluster, runProgram } from "../../testbed/src/index.ts";

export const bin = join(import.meta.dirname, "../../packages/cli/dist/bin.js");

/** Gives a real control plane simulated pods, and the built controller under its own account. */
export async function attachSlipway(cluster: RealCluster, toClose: AsyncDisposable[]): Promise<void> {
  const { kubeconfig } = cluster;
  const client = await connect({ kubeconfig, env: {} });
  const host = hostWithTimers({ now: () => new Date(), logError: () => {} });
  toClose.push(client, runSimulatedNode({ client, host, startMs: 50 }));
  const stop = new AbortController();
  const args = [bin, "controller", "--port=0", `--kubeconfig=${kubeconfig}`];
  const ended = runProgram(process.execPath, args, { signal: stop.signal });
  toClose.push({ [Symbol.asyncDispose]: async () => stop.abort() });
  const leases = () => cluster.run(["get", "leases", "--namespace=slipway-kinds", "-o=name"]);
  await Promise.race([ended, vi.waitUntil(leases, { timeout: 600_000, interval: 2_000 })]);
}
