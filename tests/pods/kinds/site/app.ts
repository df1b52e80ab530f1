import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

const apiVersion = "pods.example/v1";

/** A site that nests a Database, and serves what it has read from the Database's address. No old pod covers for a new one. */
export default defineKind({
  apiVersion,
  kind: "App",
  spec: z.object({}),
  config: z.object({ image: z.string() }),
  creates: ["databases.pods.example", "deployments.apps", "services"],
  rollout: { progressDeadlineSeconds: 60 },
  render(chart, { name, config: { image }, observed }) {
    const [metadata, labels] = [{ name }, { app: name }];
    const nested = { apiVersion, kind: "Database", metadata: { name: `${name}-db` }, spec: {} };
    const database = new ApiObject(chart, "database", nested);
    const script = "until wget -O /tmp/index.html http://$DATABASE/; do sleep 1; done; exec httpd -f -p 8080 -h /tmp";
    const container = {
      name: "web",
      image,
      env: [{ name: "DATABASE", value: observed(database)?.status?.address ?? "" }],
      command: ["sh", "-c", script],
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
    };
    const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } };
    const spec = { selector: { matchLabels: labels }, strategy: { type: "Recreate" }, template };
    new ApiObject(chart, "pods", { apiVersion: "apps/v1", kind: "Deployment", metadata, spec }).addDependency(database);
    const service = { selector: labels, ports: [{ port: 80, targetPort: 8080 }] };
    new ApiObject(chart, "service", { apiVersion: "v1", kind: "Service", metadata, spec: service });
  },
});
