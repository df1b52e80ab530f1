import type { KubernetesObject } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ roles: true });
  await cluster.ready;
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "jane", namespace: "default" } };
  await cluster.client.create({
    ...rbac,
    kind: "Role",
    rules: [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get", "list", "update"] }],
  });
  await cluster.client.create({
    ...rbac,
    kind: "RoleBinding",
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "jane" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
  });
  await cluster.client.create(configMap("a"));
});
afterAll(() => cluster[Symbol.asyncDispose]());

const kind = { group: "", version: "v1", kind: "ConfigMap" };
const configMap = (name: string): KubernetesObject => {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } };
};

test("a client that acts as somebody has that user's rights", async () => {
  const jane = cluster.client.as({ name: "jane", groups: ["system:authenticated"] });
  expect((await jane.list(kind, { namespace: "default" })).items).toHaveLength(1);
  expect(await jane.get({ ...kind, namespace: "default", name: "a" })).toMatchObject({ metadata: { name: "a" } });
  await jane.update({ ...configMap("a"), data: { b: "c" } });
  const refusal = 'configmaps is forbidden: User "jane" cannot';
  await expect(jane.create(configMap("b"))).rejects.toThrow(`${refusal} create resource "configmaps"`);
  await expect(jane.list(kind)).rejects.toThrow(
    `${refusal} list resource "configmaps" in API group "" at the cluster scope`,
  );
  await expect(jane.delete({ ...kind, namespace: "default", name: "a" })).rejects.toThrow('User "jane" cannot delete');
  await expect(jane.watch(kind)[Symbol.asyncIterator]().next()).rejects.toThrow(`${refusal} watch`);
  await expect(jane.as({ name: "joe", groups: [] }).list(kind)).rejects.toThrow('User "joe"');
});
