/** A Database is one server. It is not replicated, it is down while its pod restarts, and its dumps stay in its namespace. */
import { action, defineKind, hook, verify } from "slipway/kinds";
import * as z from "zod";
import { StatefulSet } from "./imports/apps-v1.ts";
import { CronJob, Job } from "./imports/batch-v1.ts";
import { PersistentVolumeClaim, Secret, Service } from "./imports/core-v1.ts";
import { NetworkPolicy } from "./imports/networking-v1.ts";
import { keepNode } from "./lib/keep-node.ts";
import { labelsOf } from "./lib/labels.ts";
import { mirrors } from "./lib/mirrors.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { allowTraffic, networkPolicies, openPort } from "./lib/network.ts";
import { fixedUserIds } from "./lib/restricted.ts";
import { stages } from "./lib/stages.ts";
import { dumpJob, lastDumpJob, restoreJob, serverLabels, serverPod } from "./postgres/pods.ts";
import { databaseSpec } from "./specs/database.ts";
import { loginJob } from "./verify/jobs.ts";

const postgresUser = 999;

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "Database",
  catalog: { description: "One PostgreSQL server with scheduled dumps. It is not replicated.", category: "Databases" },
  name: nameOfAtMost(52),
  spec: databaseSpec,
  config: z.object({
    databaseMemory: z.string().default("256Mi"),
    databasePriorityClassName: z.string().optional(),
    postgresTagSuffix: z.string().default(""),
    fixedUserIds,
    mirrors,
    networkPolicies,
  }),
  status: z.object({ host: z.string(), secret: z.string(), dumps: z.string(), lastDump: z.string() }).partial(),
  columns: { Version: ".spec.version", Host: ".status.host", Dumped: ".status.lastDump" },
  creates: [CronJob, Job, NetworkPolicy, PersistentVolumeClaim, Secret, Service, StatefulSet],
  reads: [StatefulSet], // a restore runs beside the server whose dumps it reads
  credentials: ["credentials"],
  // A return cannot see what a server has changed in its data, such as their format.
  rollout: { stages, minReadySeconds: 30, returnOnFailure: true },
  render(chart, { name, namespace, spec, config, secret, observed, lookup }) {
    const labels = serverLabels(name);
    const jobLabels = labelsOf("database-client", name);
    const metadata = { name, labels };
    const user = config.fixedUserIds ? postgresUser : undefined;
    const image = `${config.mirrors["docker.io"]}/library/postgres:${spec.version}${config.postgresTagSuffix}`;
    const server = { name, jobLabels, user, image, priorityClassName: config.databasePriorityClassName };
    const dumps = { claimName: `${name}-dumps`, server: name };
    const disk = (size: number) => ({
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: `${size}Gi` } },
    });

    // The address has no namespace, so a copy that is restored into another one reaches its own server.
    const password = secret(spec.passwordVersion === 1 ? "password" : `password-${spec.passwordVersion}`);
    const stringData = { PGPASSWORD: password, DATABASE_URL: `postgres://app:${password}@${name}:5432/app` };
    new Secret(chart, "credentials", { metadata, stringData });
    new Service(chart, "service", {
      metadata,
      spec: { clusterIP: "None", selector: labels, ports: [{ name: "postgres", port: 5432 }] },
    });
    new StatefulSet(chart, "server", {
      metadata: { ...metadata, annotations: { "slipway/restart-on-config-change": "true" } },
      spec: {
        serviceName: name,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels, annotations: { ...keepNode, "backup.velero.io/backup-volumes-excludes": "shm" } },
          spec: serverPod(server, dumps, config.databaseMemory),
        },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: disk(spec.gigabytes) }],
      },
    });
    if (config.networkPolicies) {
      allowTraffic(chart, labels, { ingress: [openPort(5432)] });
      allowTraffic(chart, jobLabels);
    }
    verify(new Job(chart, "login", { metadata: { name: `${name}-login` }, spec: loginJob(server, name) }));

    // Like every claim, this one outlives the instance.
    new PersistentVolumeClaim(chart, "dumps", {
      metadata: { name: dumps.claimName, labels },
      spec: disk(spec.dumps.gigabytes ?? spec.gigabytes),
    });
    const jobTemplate = { spec: dumpJob(server, dumps, "scheduled", spec.dumps.keep) };
    const schedule = new CronJob(chart, "schedule", {
      metadata,
      spec: { schedule: spec.dumps.schedule, timeZone: "Etc/UTC", concurrencyPolicy: "Forbid", jobTemplate },
    });
    const backup = dumpJob(server, dumps, "requested", spec.dumps.keep);
    action(new Job(chart, "backup", { metadata: { name: `${name}-backup` }, spec: backup }), "backup");
    hook(
      new Job(chart, "last-dump", { metadata: { name: `${name}-last-dump` }, spec: lastDumpJob(server, dumps) }),
      "pre-delete",
    );
    if (spec.restore !== undefined) {
      const { claim: claimName, file } = spec.restore;
      const source = /^(.+)-dumps$/.exec(claimName)?.[1];
      const isMounted = source === name || (source !== undefined && lookup(StatefulSet, source) !== undefined);
      const job = restoreJob(server, { claimName, server: isMounted ? source : undefined }, file);
      hook(new Job(chart, "restore", { metadata: { name: `${name}-restore` }, spec: job }), "post-install");
    }
    const lastDump = observed(schedule)?.status?.lastSuccessfulTime;
    return { host: `${name}.${namespace}.svc`, secret: name, dumps: dumps.claimName, lastDump };
  },
});
