import type { JsonObject, JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../../testing/testing.ts";

const requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const approved = { type: "Approved", status: "True", reason: "X" };

async function patch(cluster: TestCluster, subresource: string, status: JsonObject): Promise<JsonValue> {
  const headers = { "content-type": "application/merge-patch+json" };
  const answer = await cluster.request("PATCH", `${requests}/r/${subresource}`, { headers, body: { status } });
  return answer.json();
}

test("what was decided about a certificate request is changed by its approval only", async () => {
  await using cluster = await startTestCluster();
  const spec = {
    request: btoa("-----BEGIN CERTIFICATE REQUEST-----"),
    signerName: "example.dev/signer",
    usages: ["client auth"],
  };
  await cluster.request("POST", requests, { body: { metadata: { name: "r" }, spec } });
  const refusal = 'updates may not add a condition of type "Approved"';
  expect(await patch(cluster, "status", { conditions: [approved] })).toHaveProperty(
    "message",
    expect.stringContaining(refusal),
  );
  await patch(cluster, "approval", { conditions: [approved] });
  const other = { type: "Issued", status: "True" };
  const issued = await patch(cluster, "status", {
    certificate: "eA==",
    conditions: [{ ...approved, reason: "Y" }, other],
  });
  expect(issued).toMatchObject({ status: { certificate: "eA==", conditions: [approved, other] } });
});
