import { type Controller, controllerRef, startController } from "slipway/controller";
import { numberAt, textAt } from "slipway/objects";
import { startTestCluster } from "slipway/testing";
import { expect, onTestFinished, test } from "vitest";

const deployments = { group: "apps", version: "v1", kind: "Deployment" };
const configMaps = { group: "", version: "v1", kind: "ConfigMap" };

const operator: Controller = {
  name: "availability",
  kind: deployments,
  owns: [configMaps],
  async reconcile(deployment, cluster) {
    const { namespace = "", name = "" } = deployment.metadata;
    const data = { available: String(numberAt(deployment, "status", "availableReplicas") ?? 0) };
    const present = cluster.objects(configMaps).get(namespace, name);
    if (present === undefined) {
      const metadata = { namespace, name, ownerReferences: [controllerRef(deployment)] };
      await cluster.create({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
    } else if (textAt(present, "data", "available") !== data.available) {
      await cluster.patch(present, [{ op: "add", path: "/data", value: data }]);
    }
  },
};

test("the operator tells how many pods are available", async () => {
  const cluster = await startTestCluster({ controllers: "simulated" });
  onTestFinished(() => cluster.stop());
  const { client, clock } = cluster;
  const errors: unknown[] = [];
  const running = startController(operator, { client, clock, onError: (_what, error) => errors.push(error) });
  onTestFinished(() => running.stop());

  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } };
  const metadata = { namespace: "default", name: "web" };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await client.create({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec });

  const report = { ...configMaps, ...metadata };
  await cluster.reach(report, (found) => textAt(found, "data", "available") === "2");
  await client.delete(report);
  await cluster.reach(report, (found) => textAt(found, "data", "available") === "2"); // it comes back
  expect(errors).toEqual([]);
});
