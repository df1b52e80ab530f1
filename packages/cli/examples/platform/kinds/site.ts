import { ApiObject } from "slipway/core";
import { defineKind } from "slipway/kinds";
import * as z from "zod";

const apiVersion = "platform.example/v1";

export default defineKind({
  apiVersion,
  kind: "Site",
  catalog: { description: "A WebApp with a Database, which is migrated before each release.", category: "Applications" },
  spec: z.object({
    image: z.string().describe("The container image. It finds its database in DATABASE_URL."),
    migrate: z.array(z.string()).min(1).describe("The command in the image that migrates the database."),
    replicas: z.int().min(1).max(20).default(2),
    port: z.int().min(1).max(65535).default(8080).describe("The port on which the container listens."),
  }),
  status: z.object({ url: z.string().optional() }),
  columns: { Image: ".spec.image", URL: ".status.url" },
  creates: ["databases.platform.example", "jobs.batch", "webapps.platform.example"],
  render(chart, { name, spec: { image, migrate, replicas, port }, observed }) {
    const database = new ApiObject(chart, "database", {
      apiVersion,
      kind: "Database",
      metadata: { name: `${name}-db` },
      spec: {},
    });
    // A Database puts its credentials into a Secret of its own name.
    const container = { name: "migrate", image, command: migrate, envFrom: [{ secretRef: { name: database.name } }] };
    const migration = new ApiObject(chart, "migration", {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: `${name}-migrate`, annotations: { "slipway/replace-on-change": "true" } },
      spec: { backoffLimit: 3, template: { spec: { restartPolicy: "Never", containers: [container] } } },
    });
    const web = new ApiObject(chart, "web", {
      apiVersion,
      kind: "WebApp",
      metadata: { name },
      spec: { image, replicas, port, envFrom: database.name },
    });
    migration.addDependency(database);
    web.addDependency(migration);
    return { url: observed(web)?.status?.url };
  },
});
