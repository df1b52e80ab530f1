import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "WebApp",
  catalog: { description: "A stateless web server behind a Service.", category: "Applications" },
  spec: z.object({
    image: z.string().describe("The container image to run."),
    replicas: z.int().min(1).max(20).default(2),
    port: z.int().min(1).max(65535).default(8080).describe("The port on which the container listens."),
    envFrom: z.string().optional().describe("A Secret whose keys become environment variables."),
  }),
  status: z.object({ url: z.string().optional() }),
  columns: { Image: ".spec.image", URL: ".status.url" },
  creates: ["deployments.apps", "services"],
  render(chart, { name, namespace, spec }) {
    const labels = { "app.kubernetes.io/name": "web-app", "app.kubernetes.io/instance": name };
    const metadata = { name, labels };
    const container = {
      name: "web",
      image: spec.image,
      ports: [{ name: "http", containerPort: spec.port }],
      envFrom: spec.envFrom === undefined ? undefined : [{ secretRef: { name: spec.envFrom } }],
      readinessProbe: { tcpSocket: { port: "http" } },
      resources: { requests: { cpu: "50m", memory: "64Mi" } },
    };
    new ApiObject(chart, "deployment", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    });
    new ApiObject(chart, "service", {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ name: "http", port: 80, targetPort: "http" }] },
    });
    return { url: `http://${name}.${namespace}.svc` };
  },
});
