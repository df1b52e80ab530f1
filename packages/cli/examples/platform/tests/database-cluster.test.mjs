import assert from "node:assert/strict";
import { test } from "node:test";
import { render } from "./render.mjs";

const config = { backupStore: { path: "s3://backups/{namespace}" } };
const renderCluster = (spec, options) => render("database-cluster.ts", spec, { config, ...options });

test("without an object store it makes nothing, and says what to install", async () => {
  const { children, waiting } = await render("database-cluster.ts", {});
  assert.deepEqual(children, []);
  assert.match(waiting[0], /install CloudNativePG/);
});

test("each life of a name has an archive of its own", async () => {
  const archiveOf = async (uid) => (await renderCluster({}, { uid })).status.archive;
  assert.notEqual(await archiveOf("first"), await archiveOf("second"));
});

test("a restore cannot leave the folder of its namespace, or take another version", async () => {
  await assert.rejects(renderCluster({ restore: { archive: "../team-b/a-pg17" } }), /spec\.restore\.archive/);
  await assert.rejects(renderCluster({ restore: { archive: "a-pg16" } }), /version must be/);
});

test("the status tells which times can be restored, and the instance waits if that falls behind", async () => {
  const { child, status } = await renderCluster({});
  const serverRecoveryWindow = { [status.archive]: { firstRecoverabilityPoint: "2026-01-01T03:00:00Z" } };
  const checkedUntil = (lastScheduleTime) =>
    renderCluster(
      {},
      {
        observed: [
          child("Cluster"),
          { ...child("ObjectStore"), status: { serverRecoveryWindow } },
          { ...child("ScheduledBackup"), status: { lastCheckTime: "2026-01-09T03:00:00Z" } },
          { ...child("CronJob"), status: { lastScheduleTime, lastSuccessfulTime: "2026-01-09T12:00:20Z" } },
        ],
      },
    );
  const timely = await checkedUntil("2026-01-09T12:05:00Z");
  assert.equal(timely.status.restorableFrom, "2026-01-01T03:00:01Z");
  assert.equal(timely.status.restorableUntil, "2026-01-09T11:56:20Z");
  assert.deepEqual(timely.waiting ?? [], []);
  assert.match((await checkedUntil("2026-01-09T12:20:00Z")).waiting[0], /no check has reached the object store/);
});

test("the name leaves room for the operator's Jobs", async () => {
  const room = 63 - "-10-major-upgrade".length;
  await renderCluster({}, { name: "a".repeat(room) });
  await assert.rejects(renderCluster({}, { name: "a".repeat(room + 1) }), /name/);
});

test("five servers outlast the loss of two, and the log fits the disk", async () => {
  const { postgresql } = (await renderCluster({ servers: 5, gigabytes: 1 })).child("Cluster").spec;
  assert.equal(postgresql.synchronous.number, 2);
  for (const limit of ["max_slot_wal_keep_size", "max_wal_size", "wal_keep_size"])
    assert.equal(postgresql.parameters[limit], "256MB");
});

test("new data takes the platform's locale, and its version cannot go back", async () => {
  const cluster = (await renderCluster({}, { config: { ...config, icuLocale: "de" } })).child("Cluster");
  const { localeProvider, icuLocale } = cluster.spec.bootstrap.initdb;
  assert.deepEqual([localeProvider, icuLocale], ["icu", "de"]);
  const observed = [{ ...cluster, status: { pgDataImageInfo: { majorVersion: 17 } } }];
  await assert.rejects(renderCluster({ version: "16" }, { observed }), /cannot go back/);
});

test("backups and restores suit a private store, and a namespace with a quota", async () => {
  const backupStore = { ...config.backupStore, endpoint: "https://s3.test", region: "north", caSecret: "ca" };
  const { children } = await renderCluster({ restore: { archive: "a-pg17" } }, { config: { backupStore } });
  const stores = children.filter(({ kind }) => kind === "ObjectStore");
  assert.equal(stores.length, 2);
  for (const { spec } of stores) {
    const { env, resources } = spec.instanceSidecarConfiguration;
    const values = Object.fromEntries(env.map(({ name, value }) => [name, value]));
    assert.equal(values.AWS_DEFAULT_REGION, "north");
    assert.equal(values.AWS_REQUEST_CHECKSUM_CALCULATION, "when_required");
    assert.deepEqual(spec.configuration.endpointCA, { name: "ca", key: "ca.crt" });
    assert.ok(resources.requests.cpu && resources.requests.memory && resources.limits.memory);
  }
});

test("a Cluster that was deleted, or left out of a copy, is not replaced by an empty one", async () => {
  const { child, status } = await renderCluster({}, { uid: "original" });
  assert.equal(child("Cluster").metadata.labels["velero.io/exclude-from-backup"], "true");
  const copy = renderCluster({}, { uid: "copy", observed: [child("CronJob")] });
  await assert.rejects(copy, new RegExp(`is gone.*${status.archive}`));
});

test("a new Cluster does not start beside the claims that a backup tool has brought back", async () => {
  const metadata = { name: "shop-1", namespace: "team-a", labels: { "cnpg.io/cluster": "shop" } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata };
  await assert.rejects(renderCluster({}, { observed: [claim] }), /disks of an earlier one: shop-1/);
  const cluster = (await renderCluster({})).child("Cluster");
  assert.equal(cluster.spec.inheritedMetadata.labels["velero.io/exclude-from-backup"], "true");
  assert.match(JSON.stringify(cluster.spec.inheritedMetadata.annotations), /safe-to-evict.*scratch-data/);
  assert.ok((await renderCluster({}, { observed: [claim, cluster] })).child("Cluster"));
});
