import assert from "node:assert/strict";
import { AppsV1Api, KubeConfig } from "@kubernetes/client-node";
import { startTestCluster } from "@slipway/apiserver/testing";

/** Two clusters at once, each with a client over TLS, a rollout, a fault and a reset. */
export async function useTwoClusters() {
  await Promise.all([useCluster(), useCluster()]);
}

async function useCluster() {
  const cluster = await startTestCluster({ controllers: "simulated", definitions: ["../recordings/kube/crds"] });
  try {
    const config = new KubeConfig();
    config.loadFromString(cluster.kubeconfig);
    const apps = config.makeApiClient(AppsV1Api);
    const web = { namespace: "default", name: "web" };
    const template = { metadata: { labels: web }, spec: { containers: [{ name: "web", image: "nginx" }] } };
    await apps.createNamespacedDeployment({
      ...web,
      body: { metadata: web, spec: { selector: { matchLabels: web }, template } },
    });
    await cluster.reach(
      { group: "apps", version: "v1", kind: "Deployment", ...web },
      ({ status }) => status.readyReplicas === 1,
    );
    cluster.disturb({ fault: "too many requests", times: 1 });
    await assert.rejects(apps.readNamespacedDeployment(web), { code: 429 });
    await cluster.reset();
    await assert.rejects(apps.readNamespacedDeployment(web), { code: 404 });
  } finally {
    await cluster.stop();
  }
}
