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

test("a CRD that would drop a field of the status is upgraded, once", async () => {
  await using cluster = await startTestCluster();
  const { client } = cluster;
  const setUp = async () => {
    const lines: string[] = [];
    await setUpController(client, (line) => lines.push(line), new AbortController().signal);
    return lines.filter((line) => line.endsWith("upgraded"));
  };
  await setUp();
  const crd = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition", namespace: "" };
  const path = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/rollout/properties/release";
  await client.patch({ ...crd, name: "kinddefinitions.kinds.slipway" }, [{ op: "remove", path }]);
  expect([await setUp(), await setUp()]).toEqual([[expect.stringContaining("kinddefinitions")], []]);
});
