import { ApiObject } from "slipway/core";
import { defineKind, hook } from "slipway/kinds";
import * as z from "zod";

/** A web server behind a Service. With `answer`, a smoke test checks what it says. */
export default defineKind({
  apiVersion: "pods.example/v1",
  kind: "App",
  spec: z.object({}),
  config: z.object({ image: z.string(), answer: z.string().optional() }),
  creates: ["deployments.apps", "jobs.batch", "services"],
  render(chart, { name, config: { image, answer } }) {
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
    if (answer === undefined) return;
    // The Service may lead to an old pod for a moment longer, so one right answer proves nothing.
    const ask = `timeout 5 wget -q -O - http://${name}/`;
    const script = `until ${ask}; do sleep 1; done; for n in $(seq 8); do [ "$(${ask})" = ${answer} ]; sleep 1; done`;
    const template = {
      spec: { restartPolicy: "Never", containers: [{ name: "smoke", image, command: ["sh", "-ec", script] }] },
    };
    const job = {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: `${name}-smoke` },
      spec: { backoffLimit: 1, template },
    };
    hook(new ApiObject(chart, "smoke", job), "post-install", "post-upgrade");
  },
});
