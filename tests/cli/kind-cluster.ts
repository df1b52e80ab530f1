/** One cluster with the controller for all tests of a file, and the command that reaches it. */
import { main } from "@slipway/cli";
import { conditionOf, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { afterAll, expect } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

export const isReady = (each: KubernetesObject | undefined) => conditionOf(each, "Ready")?.status === "True";

export async function kindCluster() {
  const folder = kindFolder();
  const cluster = await startTestCluster({ definitions: [folder.kind("thing.ts", "")] });
  const { client, clock } = cluster;
  clock.run();
  /** A test may replace `handle`, to disturb the command's requests. */
  const front = { handle: cluster.server.handle };
  const server = await serve((request) => front.handle(request));
  afterAll(async () => {
    for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
  });
  return {
    folder,
    client,
    clock,
    front,
    /** Resolves to all that the command has printed. */
    async run(expected: number, ...args: string[]) {
      const { host, stdout, stderr } = streams(folder.path);
      const code = await main([...args, "--kubeconfig", server.kubeconfig], host);
      expect(code, stdout() + stderr()).toBe(expected);
      return stdout() + stderr();
    },
    /** Waits until the instance is ready, and resolves to a function that reads it. */
    async order(kind: string, name: string, spec: JsonObject = {}, namespace = "default") {
      const ref = refOf(
        await client.create({ apiVersion: "acme.example/v1", kind, metadata: { name, namespace }, spec }),
      );
      await cluster.reach(ref, isReady);
      return () => client.get(ref);
    },
    /** The key `value` of a ConfigMap. */
    valueIn: async (name: string, namespace = "default") =>
      textAt(await client.get({ group: "", version: "v1", kind: "ConfigMap", namespace, name }), "data", "value"),
  };
}

/** Code for `render` that adds a ConfigMap. Both arguments are code. */
export const configMap = (name: string, value: string) =>
  `new ApiObject(chart, "settings", { apiVersion: "v1", kind: "ConfigMap", metadata: { name: ${name} }, data: { value: ${value} } });`;
