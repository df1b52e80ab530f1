/** A DatabaseCluster needs CloudNativePG with its Barman Cloud plugin, and an object store. database-cluster.md is its manual. */
import { JsonPatch } from "slipway/core";
import { action, defineKind, hook, need, readyWhen, verify } from "slipway/kinds";
import * as z from "zod";
import { archiveName, backupStore, barman, isRecent, plugin, restorableTimes, storeSpec } from "./cluster/archive.ts";
import { checkJob, closeJob, imageJob, moveJob } from "./cluster/jobs.ts";
import { allowServerTraffic } from "./cluster/network.ts";
import { serverSettings } from "./cluster/servers.ts";
import { StatefulSet } from "./imports/apps-v1.ts";
import { ObjectStore } from "./imports/barmancloud-cnpg-io-v1.ts";
import { CronJob, Job } from "./imports/batch-v1.ts";
import { PersistentVolumeClaim, Secret } from "./imports/core-v1.ts";
import { NetworkPolicy } from "./imports/networking-v1.ts";
import { Backup, Cluster, ScheduledBackup } from "./imports/postgresql-cnpg-io-v1.ts";
import { keepNode } from "./lib/keep-node.ts";
import { labelsOf } from "./lib/labels.ts";
import { mirrors } from "./lib/mirrors.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { allowTraffic, networkPolicies } from "./lib/network.ts";
import { refuseOldClaims } from "./lib/same-data.ts";
import { spreadConstraints } from "./lib/spread.ts";
import { stages } from "./lib/stages.ts";
import { databaseClusterSpec } from "./specs/database-cluster.ts";
import { loginJob } from "./verify/jobs.ts";

const text = z.string().optional();
const setUp = "the platform to install CloudNativePG with its Barman Cloud plugin, and to configure backupStore";
/** These volumes of the operator and its plugin hold no data, so they need not keep an autoscaler from removing a node. */
const scratchVolumes = { "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "scratch-data,plugins" };

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "DatabaseCluster",
  catalog: { description: "Replicated PostgreSQL with failover and continuous backups.", category: "Databases" },
  name: nameOfAtMost(46), // the operator names Jobs such as NAME-10-major-upgrade
  spec: databaseClusterSpec,
  config: z.object({
    backupStore: backupStore.optional(),
    clusterTagSuffix: z.string().default("-minimal-trixie"),
    icuLocale: z.string().min(1).optional(),
    mirrors,
    networkPolicies,
  }),
  status: z.object({ host: text, secret: text, archive: text, restorableFrom: text, restorableUntil: text }),
  columns: { Version: ".spec.version", Archive: ".status.archive", Restorable: ".status.restorableUntil" },
  creates: [Backup, Cluster, CronJob, Job, NetworkPolicy, ObjectStore, ScheduledBackup, Secret],
  reads: [PersistentVolumeClaim, StatefulSet],
  holdsData: [Cluster],
  protectedBy: "spec.deletionProtection",
  credentials: ["credentials"],
  // A return cannot see what a server has changed in its data, such as their format or a stored setting.
  rollout: { stages, minReadySeconds: 30, returnOnFailure: true, progressDeadlineSeconds: 3600 }, // a first backup or a restore takes its time
  render(chart, { name, namespace, uid, spec, config, secret, observed, lookup, list }) {
    const where = need(config.backupStore, setUp);
    const archive = archiveName({ name, uid, version: spec.version }, where);
    const image = `${config.mirrors["ghcr.io"]}/cloudnative-pg/postgresql:${spec.version}${config.clusterTagSuffix}`;
    const server = { name, image, jobLabels: labelsOf("database-cluster-client", name) };
    const named = (suffix: string) => ({ name: `${name}-${suffix}` });
    if (config.networkPolicies) {
      allowServerTraffic(chart, name, where.endpoint);
      allowTraffic(chart, server.jobLabels);
    }

    const password = secret(`password-${spec.passwordVersion}`);
    const DATABASE_URL = `postgres://app:${password}@${name}-rw:5432/app?sslmode=require`;
    new Secret(chart, "credentials", { metadata: { name }, stringData: { PGPASSWORD: password, DATABASE_URL } });
    const owner = new Secret(chart, "owner", {
      metadata: { ...named("owner"), labels: { "cnpg.io/reload": "true" } },
      type: "kubernetes.io/basic-auth",
      stringData: { username: "app", password },
    });

    // Every key is a Secret of the instance's own namespace, so a spec reaches only what the tenant's keys do.
    const { restore } = spec;
    const store = new ObjectStore(chart, "store", {
      metadata: { name: archive },
      spec: { ...storeSpec(where, namespace), retentionPolicy: `${where.retentionDays}d` },
    });
    if (restore !== undefined) {
      const source = storeSpec(where, restore.sourceNamespace ?? namespace, restore.keySecret);
      new ObjectStore(chart, "source", { metadata: named("source"), spec: source });
    }
    const app = { database: "app", owner: "app", secret: { name: owner.name } };
    const { icuLocale } = config;
    const initdb = { ...app, dataChecksums: true, icuLocale, localeProvider: icuLocale && "icu" };
    const recoveryTarget = restore?.time === undefined ? undefined : { targetTime: restore.time };
    // A restored Cluster would start empty, and a new one would take restored claims in place of its archive.
    const labels = { "velero.io/exclude-from-backup": "true" };
    const cluster = new Cluster(chart, "cluster", {
      metadata: { name, labels },
      spec: {
        inheritedMetadata: { labels, annotations: { ...scratchVolumes, ...(spec.servers === 1 && keepNode) } },
        topologySpreadConstraints: spreadConstraints({
          matchLabels: { "cnpg.io/cluster": name, "cnpg.io/podRole": "instance" },
        }),
        ...serverSettings(spec),
        imageName: image,
        plugins: [{ ...barman(store.name, archive), isWALArchiver: true }],
        bootstrap: restore ? { recovery: { ...app, source: "source", recoveryTarget } } : { initdb },
        externalClusters: restore && [{ name: "source", plugin: barman(`${name}-source`, restore.archive) }],
      },
    });
    const onDisk = observed(cluster)?.status?.pgDataImageInfo?.majorVersion ?? 0;
    if (onDisk > Number(spec.version))
      throw new Error(`spec.version: the data has version ${onDisk}, and cannot go back. Set it to "${onDisk}" again.`);

    // A backup is made at once and every night. Until one has succeeded, it is tried every five minutes.
    const since = observed(store)?.status?.serverRecoveryWindow?.[archive]?.firstRecoverabilityPoint;
    // The plugin may fail to report a backup, and would look again only after half an hour.
    const interval = since === undefined ? 15 : 1800;
    store.addJsonPatch(JsonPatch.add("/spec/instanceSidecarConfiguration/retentionPolicyIntervalSeconds", interval));
    const backup = {
      cluster: { name },
      method: "plugin",
      pluginConfiguration: { name: plugin },
      target: "primary",
    } as const;
    const schedule = since === undefined ? "0 */5 * * * *" : "0 0 3 * * *";
    const nightly = new ScheduledBackup(chart, "schedule", {
      metadata: { name: archive },
      spec: { ...backup, schedule, immediate: true, backupOwnerReference: "cluster" },
    });
    nightly.addDependency(cluster);
    readyWhen(
      nightly,
      () =>
        since !== undefined ||
        `no backup has arrived yet with the key in Secret/${where.keySecret}. A failed one is repeated within five minutes`,
    );

    // An idle database archives nothing, so a check commits and waits for the archive: regularly, and after each change.
    const checks = new CronJob(chart, "checks", {
      metadata: { name, annotations: { archive } },
      spec: { schedule: "*/5 * * * *", concurrencyPolicy: "Forbid", jobTemplate: { spec: checkJob(server) } },
    });
    checks.addDependency(cluster);
    // The checks come after the cluster. So if only they exist, it was lost, and a new one would lack its rows.
    const lost = !observed(cluster) && observed(checks)?.metadata.annotations?.archive;
    if (lost) throw new Error(`The Cluster ${name} is gone. Order a new instance with restore.archive: ${lost}.`);
    if (!observed(cluster))
      refuseOldClaims(name, namespace, list(PersistentVolumeClaim, { selector: { "cnpg.io/cluster": name } }));
    readyWhen(checks, (live) => isRecent(live) || "no check has reached the object store for 15 minutes");
    const check = new Job(chart, "check", { metadata: named("check"), spec: checkJob(server) });
    hook(check, "post-install", "post-upgrade");
    verify(new Job(chart, "login", { metadata: named("login"), spec: loginJob(server, `${name}-rw`) }));
    // The operator would wait for a server whose image is missing, even after an undo.
    hook(new Job(chart, "image", { metadata: named("image"), spec: imageJob(server) }), "pre-upgrade");
    if (spec.moveFrom !== undefined) {
      const move = moveJob(server, spec.moveFrom, lookup(StatefulSet, spec.moveFrom));
      hook(new Job(chart, "move", { metadata: named("move"), spec: move }), "post-install");
    }

    // These run in the order of their names. A cluster that has never had a primary has nothing to save.
    const extra = new Backup(chart, "backup", { metadata: named("backup"), spec: backup });
    for (const step of [extra, check]) action(step, "backup");
    if (observed(cluster)?.status?.currentPrimary) {
      const close = new Job(chart, "close", { metadata: named("close"), spec: closeJob(server) });
      for (const step of [extra, close]) hook(step, "pre-delete");
    }
    return { host: `${name}-rw.${namespace}.svc`, secret: name, archive, ...restorableTimes(since, observed(checks)) };
  },
});
