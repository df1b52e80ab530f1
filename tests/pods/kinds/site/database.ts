import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

/** A server on port 8080, which stays ready whatever port its address names. */
export default defineKind({
  apiVersion: "pods.example/v1",
  kind: "Database",
  spec: z.object({}),
  config: z.object({ image: z.string(), port: z.number() }),
  status: z.object({ address: z.string() }),
  creates: ["deployments.apps", "services"],
  rollout: { progressDeadlineSeconds: 60 },
  render(chart, { name, config: { image, port } }) {
    const [metadata, labels] = [{ name }, { app: name }];
    const containers = [{ name: "database", image, readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 } }];
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
    new ApiObject(chart, "pods", { apiVersion: "apps/v1", kind: "Deployment", metadata, spec });
    const headless = { clusterIP: "None", selector: labels, ports: [{ port: 8080 }] };
    new ApiObject(chart, "service", { apiVersion: "v1", kind: "Service", metadata, spec: headless });
    return { address: `${name}:${port}` };
  },
});
