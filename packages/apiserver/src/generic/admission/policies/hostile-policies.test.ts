import { parseApiVersion } from "@slipway/objects";
import { expect, test } from "vitest";
import { startCluster } from "../../../cluster.ts";
import { startTestCluster } from "../../../testing/testing.ts";
import { systemHost } from "../../host.ts";
import { createMemoryStorage } from "../../storage/memory-storage.ts";

const apiVersion = "admissionregistration.k8s.io/v1";
const metadata = { name: "a" };
const configMaps = "/api/v1/namespaces/default/configmaps?dryRun=All";

test("a mutation that doubles its value in each variable runs out of budget", async () => {
  await using cluster = await startTestCluster();
  const variables = Array.from({ length: 40 }, (_, level) => ({
    name: `v${level}`,
    expression: level === 0 ? `dyn('${"x".repeat(1_000)}')` : `dyn([variables.v${level - 1}, variables.v${level - 1}])`,
  }));
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }];
  const jsonPatch = { expression: "[JSONPatch{op: 'test', path: '/data', value: variables.v39}]" };
  const mutations = [{ patchType: "JSONPatch", jsonPatch }];
  const spec = { matchConstraints: { resourceRules }, reinvocationPolicy: "Never", variables, mutations };
  await cluster.client.create({ apiVersion, kind: "MutatingAdmissionPolicy", metadata, spec });
  await cluster.client.create({
    apiVersion,
    kind: "MutatingAdmissionPolicyBinding",
    metadata,
    spec: { policyName: "a" },
  });
  expect((await cluster.request("POST", configMaps, { body: { metadata } })).status).toBe(413);
});

test("a corrupt policy stops the writes of users until an administrator deletes it", async () => {
  await using storage = createMemoryStorage();
  await storage.create("/admissionregistration.k8s.io/validatingadmissionpolicies//a", new Uint8Array([0]));
  await using cluster = startCluster({
    storage,
    host: systemHost(() => {}),
    authenticate: async () => undefined,
    authorize: () => true,
    version: {},
  });
  const jane = cluster.client.as({ name: "jane", groups: [] });
  const write = () => jane.create({ apiVersion: "v1", kind: "Namespace", metadata });
  await expect(write()).rejects.toMatchObject({ status: { reason: "StorageReadError", details: { name: "a" } } });
  await cluster.client.delete({
    ...parseApiVersion(apiVersion),
    kind: "ValidatingAdmissionPolicy",
    namespace: "",
    name: "a",
  });
  await expect(write()).resolves.toMatchObject({ metadata });
});
