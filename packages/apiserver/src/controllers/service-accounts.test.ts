import { configMaps, namespaces, serviceAccounts } from "@slipway/controller/kinds";
import { textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../testing/testing.ts";

const account = { ...serviceAccounts, namespace: "default", name: "default" };
const certificate = { ...configMaps, namespace: "default", name: "kube-root-ca.crt" };

test("each namespace has an account and the certificate, which come back when they are deleted or changed", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  const { client } = cluster;
  await expect.poll(() => client.get(account)).toBeDefined();
  await expect.poll(() => client.get(certificate)).toMatchObject({ data: { "ca.crt": "the certificate\n" } });
  const before = await client.get(account);
  await client.delete(account);
  await expect
    .poll(async () => (await client.get(account))?.metadata.uid ?? before?.metadata.uid)
    .not.toBe(before?.metadata.uid);
  await client.patch(certificate, [{ op: "add", path: "/data", value: { more: "y" } }]);
  await expect.poll(async () => (await client.get(certificate))?.data).toEqual({ "ca.crt": "the certificate\n" });
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "later" } });
  await expect.poll(() => client.get({ ...account, namespace: "later" })).toBeDefined();
});

test("a namespace that is going away gets no new account, and ends", async () => {
  await using cluster = await startTestCluster({ controllers: "basic", namespaces: ["shop"] });
  await expect.poll(() => cluster.client.get({ ...account, namespace: "shop" })).toBeDefined();
  const namespace = { ...namespaces, namespace: "", name: "shop" };
  await cluster.client.delete(namespace);
  await expect.poll(() => cluster.client.get(namespace), { timeout: 5000 }).toBeUndefined();
});

test("the token in a token Secret is valid until the Secret is deleted", async () => {
  await using cluster = await startTestCluster({ controllers: "basic", roles: true });
  const ref = { group: "", version: "v1", kind: "Secret", namespace: "default", name: "token" };
  await cluster.reach({ ...ref, kind: "ServiceAccount", name: "default" }, () => true);
  const metadata = {
    name: "token",
    namespace: "default",
    annotations: { "kubernetes.io/service-account.name": "default" },
  };
  await cluster.client.create({
    apiVersion: "v1",
    kind: "Secret",
    metadata,
    type: "kubernetes.io/service-account-token",
  });
  await expect.poll(() => cluster.client.get(ref), { timeout: 60_000 }).toHaveProperty("data.token");
  const headers = { authorization: `Bearer ${atob(textAt(await cluster.client.get(ref), "data", "token"))}` };
  const ask = () => cluster.request("GET", "/api/v1/pods", { headers, anonymous: true });
  expect((await ask()).text).toContain("system:serviceaccount:default:default");
  await cluster.client.delete(ref);
  expect((await ask()).status).toBe(401);
});
