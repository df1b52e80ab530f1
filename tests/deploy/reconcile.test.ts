import { startTestCluster } from "@slipway/apiserver/testing";
import { connect } from "@slipway/deploy/node";
import { planPass } from "@slipway/deploy/reconcile";
import { createValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { serve } from "../kube-client/test-server.ts";

test("a pass over HTTP refuses a child whose name cannot be part of a path", async () => {
  await using cluster = await startTestCluster();
  await using server = await serve(cluster.server.handle);
  await using client = await connect({ kubeconfig: server.kubeconfig, env: {} });
  const named = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: "default", name } });
  const child = { value: createValue(named("a/100%")), instance: "shop", component: "map", transformer: "ApiObject" };
  const { refusal } = await planPass([child], client, {
    parent: { object: await client.create(named("shop")), labels: { parent: "shop" }, fieldManager: "test" },
    recorded: [],
    cached: [],
    kinds: await client.kinds(),
    cause: "edit",
    reader: client,
  });
  expect(refusal).toEqual({ reason: "ApplyFailed", message: expect.stringContaining("Correct the name") });
});
