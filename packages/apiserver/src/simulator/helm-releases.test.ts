import { readFileSync } from "node:fs";
import { isTrue } from "@slipway/controller";
import { helmReleases } from "@slipway/controller/kinds";
import type { KubernetesObject } from "@slipway/objects";
import { objectsAt, textAt } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";
import { expect, test } from "vitest";
import { startTestCluster } from "../testing/testing.ts";
import { failureAnnotation } from "./pod.ts";

const file = new URL("../../../applications/crds/helm.toolkit.fluxcd.io_helmreleases.yaml", import.meta.url);
const definition = readYaml(readFileSync(file, "utf8"), { source: file.pathname }) as KubernetesObject;

const ref = (name: string) => ({ ...helmReleases, namespace: "default", name });

function release(name: string, spec: KubernetesObject["spec"] = {}, failure?: string): KubernetesObject {
  const chart = { spec: { chart: "demo", version: "0.1.0", sourceRef: { kind: "HelmRepository", name: "demo" } } };
  return {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: {
      name,
      namespace: "default",
      ...(failure === undefined ? {} : { annotations: { [failureAnnotation]: failure } }),
    },
    spec: { chart, interval: "5m", ...(spec as object) },
  };
}

const readyOf = (object: KubernetesObject) =>
  objectsAt(object, "status", "conditions").find(({ type }) => type === "Ready");

test("a release becomes ready, and again after each change, and says that it is simulated", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated", definitions: [definition] });
  await cluster.client.create(release("ok"));
  const installed = await cluster.reach(ref("ok"), (each) => isTrue(each, "Ready"));
  expect(readyOf(installed)).toMatchObject({
    reason: "InstallSucceeded",
    message:
      "Helm install succeeded for release default/ok.v1 with chart demo@0.1.0+simulated: simulated, nothing is installed",
  });
  await cluster.client.patch(ref("ok"), [{ op: "add", path: "/spec/values", value: { size: "2Gi" } }]);
  const upgraded = await cluster.reach(ref("ok"), (each) => textAt(readyOf(each), "reason") === "UpgradeSucceeded");
  expect(objectsAt(upgraded, "status", "history").map(({ status, version }) => [status, version])).toEqual([
    ["deployed", 2],
    ["superseded", 1],
  ]);
  expect(objectsAt(upgraded, "status", "conditions").map(({ type }) => type)).toEqual(["Ready", "Released"]);
});

test("a release fails when it is told to, and one that depends on it waits", async () => {
  await using cluster = await startTestCluster({ controllers: "simulated", definitions: [definition] });
  await cluster.client.create(release("bad", {}, "yes"));
  await cluster.client.create(release("waits", { dependsOn: [{ name: "bad" }] }));
  const bad = await cluster.reach(ref("bad"), (each) => isTrue(each, "Stalled"));
  expect(readyOf(bad)).toMatchObject({ status: "False", reason: "InstallFailed" });
  const waits = await cluster.reach(ref("waits"), (each) => readyOf(each) !== undefined);
  expect(readyOf(waits)).toMatchObject({
    reason: "DependencyNotReady",
    message: "dependency 'default/bad' is not ready",
  });
});
