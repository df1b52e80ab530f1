import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { kindCluster } from "../cli/kind-cluster.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { oldKind, withBusyTenants } from "./scene.ts";

const clusters = { kro: await kindCluster(), operator: await kindCluster() };

test.for(["kro", "operator"] as const)(
  "a take-over from %s is finished after an interruption at any write",
  { timeout: 1_800_000 },
  async (controller) => {
    const cluster = clusters[controller];
    for (let allowed = 0; ; allowed += 1) {
      const old = await oldKind(cluster, controller);
      const check = await withBusyTenants(old, cluster);
      const args = ["adopt", old.module(), "--remove-finalizer=acme.example/clean-up"];
      const { host, interrupt } = streams(cluster.folder.path);
      let writes = 0;
      // No later write gets through, as after a kill. Only the set's lock is given back, which would otherwise have to expire.
      await using server = await serve((request) => {
        const isWrite = request.method !== "GET" && !/dryRun|\/leases|reviews/.test(request.url);
        if (!isWrite || ++writes <= allowed) return cluster.front.handle(request);
        interrupt.abort();
        return cluster.front.handle({
          ...request,
          headerLines: undefined,
          headers: { ...request.headers, "impersonate-user": "nobody" },
        });
      });
      const code = await main([...args, "--kubeconfig", server.kubeconfig], host);
      expect(code === 0, `write ${allowed}`).toBe(writes <= allowed);
      await cluster.run(0, ...args);
      await check();
      if (writes <= allowed) return expect(writes).toBeGreaterThan(30);
    }
  },
);
