import { X509Certificate } from "node:crypto";
import { certificateRequests } from "@slipway/controller/kinds";
import { textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startControllers } from "../../start-controllers.ts";
import { startTestCluster } from "../../testing/testing.ts";
import { issueAuthority, signClientRequest } from "./issue-certificate.ts";

/** Made by OpenSSL, for /O=shop/CN=jane and /O=system:masters/CN=eve. */
const jane = `-----BEGIN CERTIFICATE REQUEST-----
MIHZMIGAAgEAMB4xDTALBgNVBAoMBHNob3AxDTALBgNVBAMMBGphbmUwWTATBgcq
hkjOPQIBBggqhkjOPQMBBwNCAAQ9nWA1HUtIn8T9Vcm36o1r+Q8fSjZXY4YOLcgL
MAf8N4gGkAICTp8eYn3vUKNSZ10Yf5GaCr0SIJaFYkReyUPkoAAwCgYIKoZIzj0E
AwIDSAAwRQIgNRSpKUn9kTIzV9yNxvhopEB1xXR89g0RSzJqZ5i3QdkCIQDOo73c
dk6LJD3P8VdnDoWSK4LQg/FrioYe5/U76G3uuA==
-----END CERTIFICATE REQUEST-----
`;
const eve = `-----BEGIN CERTIFICATE REQUEST-----
MIGmMFoCAQAwJzEXMBUGA1UECgwOc3lzdGVtOm1hc3RlcnMxDDAKBgNVBAMMA2V2
ZTAqMAUGAytlcAMhAOP+A6JNO9G1dMZGYxoi2LXwFRR4Nz6zME5f8nPl4h4HoAAw
BQYDK2VwA0EAQpN9tzZxfPqVyTEeFDEF9gXwGpEzGtlip1/8XCsukc05u3z3+sSA
hnC7DrzcetocAVzzpy4HTef/0Eeo1IaDCQ==
-----END CERTIFICATE REQUEST-----
`;

const validity = { notBefore: new Date("2025-01-01"), notAfter: new Date("2035-01-01") };
const authority = issueAuthority("ca", validity);

test("a CertificateSigningRequest is issued once it is approved", async () => {
  await using cluster = await startTestCluster();
  const { client, clock } = cluster;
  const host = { ...clock, logError: (message: string) => expect.fail(message) };
  await using _controllers = startControllers({
    client,
    host,
    set: "basic",
    certificate: "ca",
    signRequest: signClientRequest.bind(undefined, authority),
  });
  const spec = {
    request: btoa(jane),
    signerName: "kubernetes.io/kube-apiserver-client",
    usages: ["client auth"],
    expirationSeconds: 86_400,
  };
  const ref = (name: string) => ({ ...certificateRequests, namespace: "", name });
  for (const name of ["pending", "approved"])
    await client.create({
      apiVersion: "certificates.k8s.io/v1",
      kind: certificateRequests.kind,
      metadata: { name },
      spec,
    });
  const value = { conditions: [{ type: "Approved", status: "True" }] };
  await client.patch({ ...ref("approved"), subresource: "approval" }, [{ op: "add", path: "/status", value }]);
  const { status } = await cluster.reach(ref("approved"), (request) => textAt(request, "status", "certificate") !== "");
  const certificate = new X509Certificate(atob(textAt(status, "certificate")));
  expect([certificate.subject, certificate.ca, certificate.validTo.slice(0, 6)]).toEqual([
    "O=shop\nCN=jane",
    false,
    "Jan  2",
  ]);
  expect(certificate.verify(new X509Certificate(authority.certificate).publicKey)).toBe(true);
  expect((await client.get(ref("pending")))?.status).toEqual({});
});

test("a forged request, and one for system:masters, get no certificate", () => {
  const forged = jane.replace(/\n[^-]+/, (body) => btoa(atob(body).replace("jane", "root")));
  expect(() => signClientRequest(authority, forged, validity)).toThrow("signature");
  expect(() => signClientRequest(authority, eve, validity)).toThrow("system:masters");
});
