import { auditLog } from "@slipway/apiserver";
import { expect, test } from "vitest";
import { startPlatform } from "../cozystack/platform.ts";

test("the audit log names the user who wrote an application, and the server that wrote its release", async () => {
  const events: { annotations: object }[] = [];
  const requestLog = auditLog({
    policy: { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] },
    now: () => new Date(),
    write: (line) => void events.push(JSON.parse(line)),
  });
  await using platform = await startPlatform({ operation: { requestLog } });
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/redises";
  const headers = { "impersonate-user": "jane", "impersonate-group": "system:masters" };
  const body = { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Redis", metadata: { name: "a" } };
  await platform.request("POST", path, { headers, body });
  await platform.request("PUT", `${path}/a`, { headers, body: { ...body, spec: { replicas: 3 } } });
  await platform.request("DELETE", `${path}/a`, { headers });
  await platform.request("POST", path, { headers: { "impersonate-user": "joe" }, body });

  const both = {
    impersonatedUser: { username: "jane" },
    annotations: {
      "slipway/backend-user": "system:apiserver",
      "slipway/backend-object": "HelmRelease/tenant-root/redis-a",
    },
  };
  expect(events).toMatchObject([both, both, both, { responseStatus: { code: 403 } }]);
  expect(events[3]?.annotations).not.toHaveProperty("slipway/backend-user");
});
