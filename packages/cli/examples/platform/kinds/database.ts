import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

const immutable = { "x-kubernetes-validations": [{ rule: "self == oldSelf", message: "cannot be changed" }] };

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "Database",
  catalog: { description: "One PostgreSQL server with a volume and a generated password.", category: "Databases" },
  spec: z.object({
    version: z.enum(["16", "17"]).meta(immutable).default("17").describe("The major version of PostgreSQL."),
    gigabytes: z.int().min(1).max(1000).default(1).describe("The size of the volume. It can only grow."),
  }),
  status: z.object({ host: z.string().optional(), secret: z.string().optional() }),
  columns: { Version: ".spec.version", Host: ".status.host" },
  creates: ["secrets", "services", "statefulsets.apps"],
  rules: [{ apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["patch"] }],
  credentials: ["credentials"],
  render(chart, { name, namespace, spec, secret }) {
    const labels = { "app.kubernetes.io/name": "database", "app.kubernetes.io/instance": name };
    const metadata = { name, labels };
    const host = `${name}.${namespace}.svc`;
    // PostgreSQL reads the password only when it initialises its volume. Both outlive the instance.
    const password = secret("password");
    new ApiObject(chart, "credentials", {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      stringData: { PGPASSWORD: password, DATABASE_URL: `postgres://app:${password}@${host}:5432/app` },
    });
    const container = {
      name: "postgres",
      image: `postgres:${spec.version}`,
      ports: [{ name: "postgres", containerPort: 5432 }],
      env: [
        { name: "POSTGRES_USER", value: "app" },
        { name: "POSTGRES_PASSWORD", valueFrom: { secretKeyRef: { name, key: "PGPASSWORD" } } },
        { name: "PGDATA", value: "/data/postgres" },
      ],
      volumeMounts: [{ name: "data", mountPath: "/data" }],
      readinessProbe: { exec: { command: ["pg_isready", "--host=127.0.0.1", "--username=app"] } },
      resources: { requests: { cpu: "100m", memory: "256Mi" } },
    };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: `${spec.gigabytes}Gi` } } };
    new ApiObject(chart, "server", {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        serviceName: name,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      },
    });
    new ApiObject(chart, "service", {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { clusterIP: "None", selector: labels, ports: [{ name: "postgres", port: 5432 }] },
    });
    return { host, secret: name };
  },
});
