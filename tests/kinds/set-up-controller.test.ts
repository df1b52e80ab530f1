import { startTestCluster } from "@slipway/apiserver/testing";
import { setUpController } from "@slipway/kinds/operations";
import { expect, test } from "vitest";

test("a controller whose namespace is being deleted names the command that ends the deletion", async () => {
  await using cluster = await startTestCluster();
  const { client } = cluster;
  const metadata = { name: "slipway-kinds", finalizers: ["example.com/hold"] };
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata });
  await client.delete({ group: "", version: "v1", kind: "Namespace", namespace: "", name: metadata.name });
  const settingUp = setUpController(client, () => {}, new AbortController().signal);
  await expect(settingUp).rejects.toThrow("slipway uninstall --kinds");
});
