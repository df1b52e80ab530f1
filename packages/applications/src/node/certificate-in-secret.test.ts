import { X509Certificate } from "node:crypto";
import { systemHost } from "@slipway/apiserver";
import { parseBundle } from "@slipway/apiserver/generic/node";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { certificateInSecret } from "./certificate-in-secret.ts";
import { apiServiceKind, secretKind } from "./names.ts";

const secret = { namespace: "default", name: "serving" };
const name = "v1alpha1.sdn.cozystack.io";

/** The certificate of a replica that starts so many days from now. */
async function startAfter({ client }: TestCluster, days: number): Promise<string> {
  const host = { ...systemHost(() => {}), now: () => new Date(Date.now() + days * 86_400_000) };
  let served = "";
  await certificateInSecret(secret)(({ certificate }) => (served = certificate), {
    client,
    host,
    signal: AbortSignal.abort(),
  });
  return served;
}

test("replicas share one certificate and renew it, and a replaced CA stays trusted for a while", async () => {
  await using cluster = await startTestCluster();
  const spec = {
    group: "sdn.cozystack.io",
    version: "v1alpha1",
    groupPriorityMinimum: 1,
    versionPriority: 1,
    service: secret,
  };
  await cluster.client.create({
    apiVersion: "apiregistration.k8s.io/v1",
    kind: "APIService",
    metadata: { name },
    spec,
  });
  const areTrusted = async (...certificates: string[]): Promise<boolean[]> => {
    const bundle = parseBundle(
      textAt(await cluster.client.get({ ...apiServiceKind, namespace: "", name }), "spec", "caBundle"),
    );
    return certificates.map((pem) => bundle.some(({ publicKey }) => new X509Certificate(pem).verify(publicKey)));
  };
  const [first, second] = await Promise.all([startAfter(cluster, 0), startAfter(cluster, 0)]);
  expect(second).toBe(first);
  const renewed = await startAfter(cluster, 350);
  expect(renewed).not.toBe(first);
  await cluster.client.delete({ ...secretKind, ...secret });
  const rotated = await startAfter(cluster, 350);
  expect(await areTrusted(renewed, rotated)).toEqual([true, true]);
  await startAfter(cluster, 351);
  expect(await areTrusted(renewed, rotated)).toEqual([false, true]);
});

test("a Secret of cert-manager is not overwritten", async () => {
  await using cluster = await startTestCluster();
  const annotations = { "cert-manager.io/certificate-name": "serving" };
  await cluster.client.create({ apiVersion: "v1", kind: "Secret", metadata: { ...secret, annotations } });
  await expect(startAfter(cluster, 0)).rejects.toThrow("Install with --cert-manager");
});
