/** In a history with hooks, the App has one for each event. */
import type { Live } from "../support/live.ts";

export const events = {
  prepare: "pre-install,pre-upgrade",
  seed: "post-install",
  smoke: "post-install,post-upgrade",
  dump: "pre-delete",
  clean: "post-delete",
};

export const containerOf = (workload: Live) => workload.spec.template.spec.containers[0];

/** Each hook has the image and the release of the Deployment, so that its Job shows what it has run for. */
export function hooksOf(deployment: Live) {
  const { image, env } = containerOf(deployment);
  return Object.entries(events).map(([hook, on]) => ({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name: `${deployment.metadata.name}-${hook}`,
      labels: { hook },
      annotations: { "helm.sh/hook": on, "helm.sh/hook-delete-policy": "hook-succeeded" },
    },
    spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: hook, image, env }] } } },
  }));
}

export const isOfAction = ({ metadata }: Live) => metadata.name?.endsWith("-backup") === true;

export const actionOf = (name: string) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: `${name}-backup`, annotations: { "slipway/action": "backup" } },
  spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "backup", image: "backup" }] } } },
});
