/** What Kubernetes 1.37 adds is accepted, while all else stays as in 1.36. */
import { findErrorsWithExpressions } from "@slipway/apiserver/validation";
import { kubernetesTypeFiles } from "@slipway/inputs/import";
import type { JsonObject } from "@slipway/objects";
import { checkObjects } from "@slipway/objects/check";
import { findType, loadDescriptions } from "@slipway/objects/kubernetes";
import { expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { capabilitiesOf } from "../../packages/kinds/src/render/capabilities.ts";

const metadata = { name: "a", namespace: "default" };
const labels = { app: "a" };
const containers = [{ name: "a", image: "a", readinessProbe: { httpGet: { port: 80, protocol: "HTTP2" } } }];
const pod = { containers, volumes: [{ name: "a", emptyDir: { mode: 0o700 } }] };
const set = (type: string) => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata,
  spec: { selector: { matchLabels: labels }, updateStrategy: { type }, template: { metadata: { labels }, spec: pod } },
});
const autoscaler = (...metrics: JsonObject[]) => ({
  apiVersion: "autoscaling/v2",
  kind: "HorizontalPodAutoscaler",
  metadata,
  spec: {
    minReplicas: 0,
    maxReplicas: 2,
    scaleTargetRef: { apiVersion: "apps/v1", kind: "StatefulSet", name: "a" },
    metrics,
  },
});
const bundle = (name: string) => ({
  apiVersion: "certificates.k8s.io/v1",
  kind: "ClusterTrustBundle",
  metadata: { name },
  spec: { signerName: "acme.example/ca", trustBundle: "certificates" },
});
const added = [
  set("RollingUpdate"),
  autoscaler({ type: "External", external: { metric: { name: "queue" }, target: { type: "Value", value: "1" } } }),
  bundle("acme.example:ca:first"),
  {
    apiVersion: "resource.k8s.io/v1",
    kind: "DeviceTaintRule",
    metadata: { name: "a" },
    spec: { taint: { key: "a", effect: "NoSchedule" } },
  },
  {
    apiVersion: "storagemigration.k8s.io/v1",
    kind: "StorageVersionMigration",
    metadata: { name: "a" },
    spec: { resource: { group: "apps", resource: "deployments" } },
  },
];
const refusedIn = (...objects: object[]) =>
  checkObjects(objects, { findErrors: findErrorsWithExpressions }).map(({ field }) => field);

test("the checks accept the additions, and still refuse what neither version takes", () => {
  expect(refusedIn(...added, set("Recreate"))).toEqual([]);
  expect(refusedIn(set("Never"), autoscaler(), bundle("first"))).toEqual([
    "spec.updateStrategy",
    "spec.minReplicas",
    "spec.metrics",
    "metadata.name",
  ]);
});

test("dev stores them", async () => {
  await using cluster = await startTestCluster();
  for (const object of added)
    expect(await cluster.client.apply(object, { fieldManager: "test" })).toMatchObject(object);
});

test("the classes gain them, and keep a field that 1.37 has dropped", async () => {
  const files = kubernetesTypeFiles(await loadDescriptions(), "slipway/core");
  expect(files.get("certificates-v1.ts")).toContain("class ClusterTrustBundle ");
  expect(files.get("core-v1.ts")).toContain("readonly bindMountOptions?:");
  expect(findType("core.v1.NodeAllocatableResourceClaimStatus")?.fields.get("resources")?.isRequired).toBe(true);
});

test("without a cluster, charts still see 1.36", () => {
  expect(capabilitiesOf().kubeVersion).toBe("v1.36.0");
  expect(capabilitiesOf().apiVersions).not.toContain("certificates.k8s.io/v1/ClusterTrustBundle");
});
