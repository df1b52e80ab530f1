import { ApiStatusError, forbidden, type KubeClient, type UserInfo } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";
import type { Access } from "./authorization.ts";
import { askingAuthorizer } from "./delegating-authorizer.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ roles: true });
  await cluster.ready;
  await cluster.client.create({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    metadata: { name: "viewers", namespace: "default" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "viewers" }],
  });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const jane: UserInfo = { name: "jane", groups: ["viewers", "system:authenticated"], extra: { team: ["a"] } };
const readPods: Access = {
  isResource: true,
  verb: "get",
  apiGroup: "",
  apiVersion: "v1",
  resource: "pods",
  subresource: "",
  namespace: "default",
  name: "web",
};

/** The client of the cluster that decides, and how often it was asked. */
function counted(fail?: () => boolean): Pick<KubeClient, "create"> & { readonly asked: () => number } {
  let asked = 0;
  return {
    asked: () => asked,
    async create(object, options) {
      asked++;
      if (fail?.()) throw forbidden({ group: "", resource: "subjectaccessreviews" }, "", "no right to ask");
      return cluster.client.create(object, options);
    },
  };
}

test("the roles of the other cluster decide", async () => {
  const authorize = askingAuthorizer(cluster.client);
  expect(await authorize(jane, readPods)).toEqual({
    allowed: true,
    reason: 'RBAC: allowed by RoleBinding "viewers/default" of ClusterRole "view" to Group "viewers"',
  });
  expect(await authorize(jane, { ...readPods, namespace: "kube-system" })).toMatchObject({ allowed: false });
  expect(await authorize(jane, { ...readPods, subresource: "exec", verb: "create" })).toMatchObject({ allowed: false });
  expect(await authorize(jane, { isResource: false, verb: "get", path: "/version" })).toMatchObject({ allowed: true });
  expect(await authorize(jane, { isResource: false, verb: "get", path: "/metrics" })).toMatchObject({ allowed: false });
});

test("an answer holds for ten seconds, for the same question only", async () => {
  const client = counted();
  let now = 0;
  const authorize = askingAuthorizer(client, { monotonicMs: () => now });
  await Promise.all([authorize(jane, readPods), authorize(jane, readPods)]);
  now = 9_999;
  await authorize(jane, readPods);
  expect(client.asked()).toBe(1);
  now = 10_000;
  await authorize(jane, readPods);
  expect(client.asked()).toBe(2);
  await authorize({ ...jane, groups: [] }, readPods);
  await authorize(jane, { ...readPods, name: "db" });
  await authorize(jane, { ...readPods, name: "x".repeat(10_000) });
  await authorize(jane, { ...readPods, name: "x".repeat(10_000) });
  expect(client.asked()).toBe(6);
});

test("while the other cluster does not answer, nobody is let in, and its administrators do not need it", async () => {
  let isDown = true;
  const client = counted(() => isDown);
  const authorize = askingAuthorizer(client);
  await expect(authorize(jane, readPods)).rejects.toSatisfy((error) => !ApiStatusError.isApiStatusError(error));
  expect(await authorize({ name: "root", groups: ["system:masters"] }, readPods)).toBe(true);
  isDown = false;
  expect(await authorize(jane, readPods)).toMatchObject({ allowed: true });
});
