import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

const immutable = { "x-kubernetes-validations": [{ rule: "self == oldSelf", message: "cannot be changed" }] };
const icon =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle cx="4" cy="4" r="4" fill="teal"/></svg>';

/** On a simulated node, only images of registry.example.com can be pulled. */
export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Website",
  catalog: { description: "A web server with an address and a password.", category: "Applications", icon },
  spec: z.object({
    image: z.string().describe("The container image to run."),
    replicas: z.int().min(1).max(20).default(2),
    region: z.enum(["east", "west"]).meta(immutable).default("east"),
    aliases: z.array(z.string()).optional(),
    headers: z.record(z.string(), z.string()).optional(),
  }),
  status: z.object({ url: z.string().optional() }),
  columns: { Image: ".spec.image" },
  creates: ["deployments.apps", "secrets", "services"],
  credentials: ["login"],
  render(chart, { name, namespace, spec: { image, replicas }, secret }) {
    const labels = { app: name };
    const metadata = { name, labels };
    const annotations = image.startsWith("registry.example.com/") ? {} : { "slipway/failure": "ImagePullBackOff" };
    const template = { metadata: { labels, annotations }, spec: { containers: [{ name: "web", image }] } };
    const stringData = { password: secret("password") };
    new ApiObject(chart, "login", { apiVersion: "v1", kind: "Secret", metadata, stringData });
    new ApiObject(chart, "server", {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas, selector: { matchLabels: labels }, template },
    });
    const spec = { selector: labels, ports: [{ name: "http", port: 80 }] };
    new ApiObject(chart, "service", { apiVersion: "v1", kind: "Service", metadata, spec });
    return { url: `http://${name}.${namespace}.svc` };
  },
});
