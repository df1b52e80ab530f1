import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { deploy } from "@slipway/deploy";
import { connect } from "@slipway/deploy/node";
import type { JsonObject } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { type Fault, type FaultyProxy, startFaultyProxy } from "../support/faulty-proxy.ts";
import { collect, compiled, configMap, type Run } from "./deploy-contract.ts";

const allFaults: readonly Fault[] = ["reset", "lost answer", "cut", "slow", 429, 500, 503];

/** Short waits, so that a run with many of them ends soon. Those of the lease are as long as ever. */
const host = {
  now: () => new Date(),
  random: () => 0.5,
  sleep: (ms: number, signal?: AbortSignal) => sleep(ms < 5_000 ? ms / 50 : ms, undefined, { signal }),
};

const widgets = (group: string): JsonObject => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `widgets.${group}` },
  spec: {
    group,
    names: { plural: "widgets", singular: "widget", kind: "Widget", listKind: "WidgetList" },
    scope: "Namespaced",
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
});

/** What a run does when the connection to the server is bad. @param open resolves to the path of a kubeconfig */
export function badConnection(name: string, open: () => Promise<string>, faults = allFaults): void {
  describe(`a bad connection to ${name}`, { timeout: 300_000 }, () => {
    test.for(faults)("%s, again and again: the run ends as it should, or the next one completes it", async (fault) => {
      const folder = await mkdtemp(join(tmpdir(), "slipway-proxy-"));
      await using proxy = await startFaultyProxy(await open(), join(folder, "kubeconfig"));
      const namespace = `bad-${String(fault).replace(" ", "-")}`;
      const home = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
      const first = [home, configMap("a"), configMap("b"), configMap("old")];
      // The definition is awaited with a watch, and its kind is new to the client.
      const definition = widgets(`${namespace}.example.com`);
      const widget = { apiVersion: `${namespace}.example.com/v1`, kind: "Widget", metadata: { name: "w" } };
      const second = [home, configMap("a", { a: "2" }), configMap("b"), configMap("new"), definition, widget];
      await apply(proxy, namespace, first);

      let count = 0;
      proxy.faultOf = () => (++count % 3 === 0 ? fault : undefined);
      const run = await apply(proxy, namespace, second).catch(String);
      proxy.faultOf = () => undefined;
      if (typeof run === "string" || run.summary?.failed !== 0) {
        // A run that has lost its last request still holds the lease: end it as time would.
        await using client = await connect({ kubeconfig: proxy.kubeconfig, env: {} });
        const lease = { group: "coordination.k8s.io", version: "v1", kind: "Lease", namespace, name: "slipway-shop" };
        await client.delete(lease).catch(() => {});
        expect((await apply(proxy, namespace, second)).summary, String(run)).toMatchObject({ failed: 0 });
      }
      proxy.writes.length = 0;
      expect((await apply(proxy, namespace, second)).summary).toMatchObject({ unchanged: 6, failed: 0 });
      expect(proxy.writes).toEqual([]);
      await using client = await connect({ kubeconfig: proxy.kubeconfig, env: {} });
      const { items } = await client.list({ group: "", version: "v1", kind: "ConfigMap" }, { namespace });
      const there = items.map(({ metadata, data }) => [metadata.name, data]);
      expect(there).toContainEqual(["a", { a: "2" }]);
      expect(there.map(([each]) => each)).not.toContain("old");
      await rm(folder, { recursive: true, force: true });
    });
  });
}

async function apply(proxy: FaultyProxy, namespace: string, objects: readonly JsonObject[]): Promise<Run> {
  await using client = await connect({ kubeconfig: proxy.kubeconfig, env: {}, sleep: host.sleep });
  const set = { name: "shop", namespace };
  return await collect(deploy(objects.map(compiled), client, { set, waits: false, host }));
}
