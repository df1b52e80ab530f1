import { defineKind } from "slipway/kinds";
import * as z from "zod";
import { Deployment } from "./imports/apps-v1.ts";
import { Secret } from "./imports/core-v1.ts";
import { ExternalSecret } from "./imports/external-secrets-io-v1.ts";

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Backend",
  name: z.string().max(63),
  spec: z.object({
    image: z.string().describe("The container image to run."),
    replicas: z.int().min(1).max(20).default(2),
    store: z.string().default("team").describe("A SecretStore in the same namespace."),
    secrets: z
      .record(z.string(), z.string())
      .meta({ minProperties: 1 })
      .describe("Environment variables, each with the key of its value in the store."),
  }),
  creates: [ExternalSecret, Deployment],
  // The render reads no Secret. This right lets the controller notice that a value has changed.
  reads: [Secret],

  render(chart, { name, spec }) {
    // The operator copies the values into a Secret of the same name.
    const secrets = new ExternalSecret(chart, "secrets", {
      metadata: { name },
      spec: {
        // With a ClusterSecretStore, a tenant could ask for the keys of every other team that uses it.
        secretStoreRef: { kind: "SecretStore", name: spec.store },
        refreshInterval: "5m",
        data: Object.entries(spec.secrets).map(([variable, key]) => ({ secretKey: variable, remoteRef: { key } })),
      },
    });

    const labels = { "app.kubernetes.io/name": "backend", "app.kubernetes.io/instance": name };
    const server = new Deployment(chart, "server", {
      // A container reads its environment once, so a new value needs new pods.
      metadata: { name, annotations: { "slipway/restart-on-config-change": "true" } },
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: { containers: [{ name: "server", image: spec.image, envFrom: [{ secretRef: { name } }] }] },
        },
      },
    });
    // The Deployment is neither created nor changed until the store has answered.
    server.addDependency(secrets);
  },
});
