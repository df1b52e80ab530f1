/** A Site does not undo a migration, and its old pods serve while one runs, so each migration must suit both releases. */
import { action, defineKind } from "slipway/kinds";
import * as z from "zod";
import { Job } from "./imports/batch-v1.ts";
import { NetworkPolicy } from "./imports/networking-v1.ts";
import { Cache, Database, DatabaseCluster, WebApp } from "./imports/platform-example-v1.ts";
import { containerOf, withVariable } from "./lib/container.ts";
import { jobSpecOf } from "./lib/job-spec.ts";
import { labelsOf } from "./lib/labels.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { allowTraffic, networkPolicies } from "./lib/network.ts";
import { noteRelease } from "./lib/releases.ts";
import { checkCluster, checkDatabase, keepsData } from "./lib/same-data.ts";
import { stages } from "./lib/stages.ts";
import { cachePort, cacheSpec } from "./specs/cache.ts";
import { databaseSpec } from "./specs/database.ts";
import { databaseClusterSpec } from "./specs/database-cluster.ts";
import { webAppSpec } from "./specs/web-app.ts";

const text = z.string().optional();

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "Site",
  catalog: {
    description: "A WebApp with a Database or a DatabaseCluster, which is migrated before each release.",
    category: "Applications",
  },
  name: nameOfAtMost(46),
  spec: z
    .object({
      image: z
        .string()
        .meta({ example: "registry.example.com/shop:1.0" })
        .describe("The container image. It finds its database in DATABASE_URL."),
      migrate: z
        .array(z.string())
        .min(1)
        .meta({ example: ["npm", "run", "migrate"] })
        .describe(
          "The command in the image that migrates the database, with one item for each word. It must be safe to repeat.",
        ),
      ...webAppSpec.omit({ image: true, envFrom: true }).shape,
      database: databaseSpec.prefault({}),
      databaseCluster: databaseClusterSpec.optional().describe("Uses a DatabaseCluster in place of the Database."),
      cache: cacheSpec.optional().describe("Adds a Cache, whose address the image finds in CACHE_ADDRESS."),
    })
    .meta(keepsData),
  config: z.object({ networkPolicies }),
  protectedBy: "spec.databaseCluster.deletionProtection",
  status: z.object({ url: text, migration: text, archive: text, restorableFrom: text, restorableUntil: text }),
  columns: { Image: ".spec.image", URL: ".status.url" },
  creates: [Cache, DatabaseCluster, Database, Job, NetworkPolicy, WebApp],
  reads: [Job],
  // A Site that a release breaks returns to the earlier code, unless a changed migration has run. Slipway cannot see pods that migrate as they start.
  rollout: { stages, minReadySeconds: 30, returnOnFailure: true },
  render(chart, { name, namespace, spec, config, observed, lookup }) {
    const { migrate, database: databaseSettings, databaseCluster, cache: cacheSettings, ...webSettings } = spec;
    // The Site carries the protection, because a protected child would make its deletion hang.
    const cluster =
      databaseCluster &&
      new DatabaseCluster(chart, "cluster", {
        metadata: { name: `${name}-pg` },
        spec: { ...databaseCluster, deletionProtection: false },
      });
    const database =
      cluster ?? new Database(chart, "database", { metadata: { name: `${name}-db` }, spec: databaseSettings });
    action(database, "backup");
    const cache =
      cacheSettings && new Cache(chart, "cache", { metadata: { name: `${name}-cache` }, spec: cacheSettings });
    const env = cache ? withVariable("CACHE_ADDRESS", `${cache.name}:${cachePort}`, spec.env) : spec.env;
    // Either database puts its credentials into a Secret of its own name.
    const settings = { ...webSettings, env, envFrom: database.name };
    const web = new WebApp(chart, "web", { metadata: { name }, spec: settings });
    const site = { name, namespace, used: observed(web)?.spec.envFrom };
    if (cluster) checkCluster(site, observed(cluster) !== undefined, databaseCluster.moveFrom);
    else checkDatabase(site, lookup(Job, `${name}-pg-move`));
    const { archive, restorableFrom, restorableUntil } = (cluster && observed(cluster)?.status) ?? {};
    const status = { url: observed(web)?.status?.url, archive, restorableFrom, restorableUntil };
    const services = cache ? [database, cache] : [database];

    // The tool of an earlier release might refuse the newer schema, or drop its columns.
    if (noteRelease([spec.image, ...migrate], { database, web }, observed).isWayBack) {
      web.addDependency(...services);
      return {
        ...status,
        migration: "It was skipped, because this is an earlier release. The database keeps its schema.",
      };
    }
    const labels = labelsOf("migration", name);
    const containers = [{ ...containerOf("migrate", settings), command: migrate }];
    const migration = new Job(chart, "migration", {
      metadata: { name: `${name}-migrate`, annotations: { "slipway/replace-on-change": "true" } },
      spec: jobSpecOf(labels, 3, { containers }),
    });
    if (config.networkPolicies) migration.addDependency(allowTraffic(chart, labels));
    migration.addDependency(...services);
    web.addDependency(migration);
    return status;
  },
});
