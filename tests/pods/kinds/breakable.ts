import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** A web server behind a Service, each part of which a revision can get wrong. */
export default defineKind({
  apiVersion: "pods.example/v1",
  kind: "App",
  spec: z.object({}),
  config: z.object({
    image: z.string(),
    workload: z.string().default("Deployment"),
    container: z.looseObject({}).default({}),
    pod: z.looseObject({}).default({}),
    service: z.looseObject({}).default({}),
    mode: z.string().default("good"),
    migration: z.string().optional(),
  }),
  creates: ["configmaps", "deployments.apps", "jobs.batch", "services", "statefulsets.apps"],
  rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["delete"] }],
  rollout: { minReadySeconds: 35, progressDeadlineSeconds: 60 },
  render(chart, { name, config }) {
    const { image } = config;
    const labels = { app: name };
    const add = (apiVersion: string, kind: string, body: object, annotations = {}) =>
      new ApiObject(chart, kind, { apiVersion, kind, metadata: { name, annotations }, ...body });
    const container = {
      name: "web",
      image,
      ports: [{ name: "http", containerPort: 8080 }],
      envFrom: [{ configMapRef: { name } }],
      command: ["sh", "-c", "[ $MODE = good ] && echo good >/tmp/index.html && exec httpd -f -p 8080 -h /tmp"],
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2, timeoutSeconds: 10 },
      ...config.container,
    };
    const template = {
      metadata: { labels },
      spec: { terminationGracePeriodSeconds: 1, containers: [container], ...config.pod },
    };
    add("v1", "ConfigMap", { data: { MODE: config.mode } });
    add("v1", "Service", { spec: { selector: labels, ports: [{ port: 80, targetPort: "http" }], ...config.service } });
    const restarts = { "slipway/restart-on-config-change": "true" };
    add("apps/v1", config.workload, { spec: { selector: { matchLabels: labels }, template } }, restarts);
    if (config.migration === undefined) return;
    const containers = [{ name: "migrate", image, command: ["sh", "-c", config.migration] }];
    add("batch/v1", "Job", { spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers } } } });
  },
});
