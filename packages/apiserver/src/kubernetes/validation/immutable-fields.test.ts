import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

const accessModes = ["ReadWriteOnce"];
const labels = { app: "a" };
const claim = (storage: string) => ({ accessModes, resources: { requests: { storage } } });
const containers = (memory: string) => [{ name: "a", image: "a", resources: { requests: { memory } } }];
const statefulSet = (size: string) => ({
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: containers("1Gi") } },
  volumeClaimTemplates: [{ metadata: { name: "a" }, spec: claim(size) }],
});
const job = (size: string) => ({ template: { spec: { restartPolicy: "Never", containers: containers(size) } } });
const volume = (key: string) => ({
  accessModes,
  capacity: { storage: "1Gi" },
  hostPath: { path: "/a" },
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "Exists" }] }] } },
});
const deviceClaim = (memory: string) => ({
  devices: { requests: [{ name: "a", exactly: { deviceClassName: "a", capacity: { requests: { memory } } } }] },
});
const sizes = ["1Gi", "1073741824", "1G"] as const;
const betaZone = "failure-domain.beta.kubernetes.io/zone";

test.for<readonly [path: string, spec: (value: string) => JsonObject, first: string, same: string, other: string]>([
  ["/api/v1/namespaces/default/persistentvolumeclaims", claim, ...sizes],
  ["/apis/apps/v1/namespaces/default/statefulsets", statefulSet, ...sizes],
  ["/apis/batch/v1/namespaces/default/jobs", job, ...sizes],
  ["/apis/resource.k8s.io/v1/namespaces/default/resourceclaims", deviceClaim, ...sizes],
  ["/api/v1/persistentvolumes", volume, betaZone, "topology.kubernetes.io/zone", betaZone],
])("%s: an immutable field may be respelled, but not changed", async ([path, spec, first, same, other]) => {
  await using cluster = await startTestCluster();
  await cluster.request("POST", path, { body: { metadata: { name: "a" }, spec: spec(first) } });
  const headers = { "content-type": "application/merge-patch+json" };
  const patch = (value: string) => cluster.request("PATCH", `${path}/a`, { headers, body: { spec: spec(value) } });
  expect(await patch(same)).toMatchObject({ status: 200 });
  expect(await patch(other)).toMatchObject({ status: 422 });
});
