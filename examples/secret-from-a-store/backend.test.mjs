import assert from "node:assert/strict";
import { test } from "node:test";
import { renderKind } from "slipway/testing";

function render(secrets) {
  const payments = { metadata: { name: "payments" }, spec: { image: "registry.example.com/payments:1", secrets } };
  return renderKind(new URL("backend.ts", import.meta.url), payments);
}

test("each variable comes from its key in the namespace's store", async () => {
  const { children } = await render({ API_TOKEN: "payments/api-token" });
  const { metadata, spec } = children.find(({ kind }) => kind === "ExternalSecret");
  assert.deepEqual(spec.secretStoreRef, { kind: "SecretStore", name: "team" });
  assert.deepEqual(spec.data, [{ secretKey: "API_TOKEN", remoteRef: { key: "payments/api-token" } }]);
  const [server] = children.find(({ kind }) => kind === "Deployment").spec.template.spec.containers;
  assert.deepEqual(server.envFrom, [{ secretRef: { name: metadata.name } }]);
});

test("a Backend without secrets is refused, as its ExternalSecret would be", async () => {
  await assert.rejects(render({}), /spec\.secrets/);
});
