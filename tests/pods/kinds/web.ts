import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** A web server behind a Service. */
export default defineKind({
  apiVersion: "pods.example/v1",
  kind: "App",
  spec: z.object({}),
  config: z.object({ image: z.string() }),
  creates: ["deployments.apps", "services"],
  render(chart, { name, config: { image } }) {
    const labels = { app: name };
    const container = {
      name: "web",
      image,
      ports: [{ name: "http", containerPort: 8080 }],
      readinessProbe: { httpGet: { port: "http" }, periodSeconds: 1, timeoutSeconds: 10 },
      // The server goes on answering until kube-proxy has stopped sending it requests.
      lifecycle: { preStop: { exec: { command: ["sleep", "20"] } } },
    };
    new ApiObject(chart, "pods", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    });
    new ApiObject(chart, "service", {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80, targetPort: "http" }] },
    });
  },
});
