/** The body of a kind's `render`, or that with further members of `defineKind`. */
export type Code = string | { readonly render: string; readonly members: string };

/** A kind whose spec takes anything, and whose `render` has a function for each common child. */
export function moduleOf(kind: string, code: Code): string {
  const { render, members } = typeof code === "string" ? { render: code, members: "" } : code;
  return `import { ApiObject } from "slipway/core";
import { action, defineKind, hook, verify } from "slipway/kinds";

const usual = {
  spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  creates: ["configmaps", "secrets", "services", "persistentvolumeclaims", "deployments.apps", "jobs.batch", "cronjobs.batch"],
};

export default defineKind({
  ...usual, apiVersion: "acme.example/v1", kind: "${kind}", plural: "${kind.toLowerCase()}s", ${members}
  render(chart, { name, spec, config, secret, lookup }) {
    const add = (apiVersion, kind, id, more) => new ApiObject(chart, id, { apiVersion, kind, metadata: { name: name + "-" + id }, ...more });
    const pod = (id, { failure, script, podSpec, ...container } = {}, restartPolicy) => ({
      metadata: { labels: { app: name + "-" + id }, annotations: failure && { "slipway/failure": failure } },
      spec: { restartPolicy, ...podSpec, containers: [{ name: id, image: "registry.example.com/shop:1.4", command: script && ["sh", "-c", script], ...container }] },
    });
    const deployment = (id, more) => add("apps/v1", "Deployment", id, { spec: { selector: { matchLabels: { app: name + "-" + id } }, template: pod(id, more) } });
    const job = (id, script, more) => add("batch/v1", "Job", id, { spec: { backoffLimit: 0, template: pod(id, { script, ...more }, "Never") } });
    const cronJob = (id, schedule) => add("batch/v1", "CronJob", id, { spec: { schedule, jobTemplate: { spec: { template: pod(id, {}, "Never") } } } });
    const claim = (id, storageClassName, storage = "1Gi") =>
      add("v1", "PersistentVolumeClaim", id, { spec: { accessModes: ["ReadWriteOnce"], storageClassName, resources: { requests: { storage } } } });
    const settings = (data) => add("v1", "ConfigMap", "settings", { data });
    ${render}
  },
});
`;
}
