import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** A kind whose spec and config switch on what the tests need. A change of its config is a new revision. */
export default defineKind({
  apiVersion: "test.example/v1",
  kind: "App",
  spec: z.object({
    image: z.string().default("web:1"),
    replicas: z.int().optional(),
    hasPods: z.boolean().default(true),
    size: z.enum(["small", "large"]).default("small"),
    tls: z.object({ port: z.int().default(443) }).prefault({}),
    note: z.string().optional(),
    settingsName: z.string().optional(),
    public: z.boolean().default(false),
    mounts: z.boolean().default(false),
    migration: z.string().optional(),
    theme: z.string().optional(),
    announces: z.boolean().default(false),
    password: z.boolean().default(false),
    widget: z.string().optional(),
    misbehaves: z.enum(["loop", "throw", "escape", "peek", "undeclared", "leak"]).optional(),
  }),
  config: z.object({
    release: z.string().default("1"),
    only: z.string().optional(),
    breaks: z.boolean().default(false),
    throwsFor: z.string().optional(),
    isEmpty: z.boolean().default(false),
    hasNoService: z.boolean().default(false),
  }),
  status: z.object({ address: z.string().optional() }),
  creates: ["configmaps", "deployments.apps", "jobs.batch", "secrets", "services"],
  reads: ["configmaps"],
  render(chart, { name, spec, config, secret, observed, lookup }) {
    const add = (id: string, apiVersion: string, kind: string, rest: object, metadata: object = {}) =>
      new ApiObject(chart, id, { apiVersion, kind, metadata: { name, ...metadata }, ...rest });
    if (config.isEmpty) return {};
    while (spec.misbehaves === "loop");
    if (spec.misbehaves === "throw" || config.throwsFor === name) {
      throw new Error(`cannot render ${spec.password ? secret("password") : name}`);
    }
    if (spec.misbehaves === "escape") add("escape", "v1", "ConfigMap", {}, { namespace: "kube-system" });
    if (spec.misbehaves === "peek") lookup("configmaps", "kube-root-ca.crt", "kube-system");
    if (spec.misbehaves === "undeclared") add("undeclared", "v1", "ServiceAccount", {});
    if (spec.misbehaves === "leak") return { address: `db://${secret("password")}@db` };

    const release = config.only === undefined || config.only === spec.note ? config.release : "1";
    const color = spec.theme && lookup("configmaps", spec.theme)?.data?.color;
    const data = { release, size: spec.size, port: `${spec.tls.port}`, note: spec.note, color };
    add("s".repeat(100), "v1", "ConfigMap", { data }, { name: spec.settingsName ?? name });
    if (spec.password) add("password", "v1", "Secret", { stringData: { password: secret("password") } });
    if (spec.widget) add("widget", spec.widget, "Widget", { spec: {} });
    if (!spec.hasPods) return {};

    if (spec.mounts) add("mounted", "v1", "ConfigMap", {}, { name: `${name}-mounted` });
    const envFrom = spec.mounts ? [{ configMapRef: { name: `${name}-mounted` } }] : undefined;
    const annotations = config.breaks ? { "slipway/failure": "ImagePullBackOff" } : undefined;
    const containers = [{ name: "web", image: spec.image, envFrom, env: [{ name: "RELEASE", value: release }] }];
    const web = add("web", "apps/v1", "Deployment", {
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: { app: name } },
        template: {
          metadata: { labels: { app: name }, annotations, creationTimestamp: null },
          spec: { containers, terminationGracePeriodSeconds: 0 },
        },
      },
    });
    if (spec.migration !== undefined) {
      const container = { name: "migrate", image: `migrate:${release}`, command: ["sh", "-c", spec.migration] };
      const template = { spec: { restartPolicy: "Never", containers: [container] } };
      const marks = { annotations: { "slipway/replace-on-change": "true" } };
      web.addDependency(add("migrate", "batch/v1", "Job", { spec: { backoffLimit: 0, template } }, marks));
    }
    if (spec.announces && observed(web)?.status?.readyReplicas) {
      add("announcement", "v1", "ConfigMap", {}, { name: `${name}-announcement` });
    }
    if (!spec.public || config.hasNoService) return {};
    const service = add("service", "v1", "Service", { spec: { selector: { app: name }, ports: [{ port: 80 }] } });
    return { address: observed(service)?.spec?.clusterIP };
  },
});
