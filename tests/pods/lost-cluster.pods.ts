/** Follows docs/guide/back-up-and-restore.md with the real Velero, from one cluster into another. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { images, installVelero, loadObjectStore, saveObjectStore } from "../../testbed/src/index.ts";
import { blocksOf, readGuide } from "../support/guide-blocks.ts";
import { namedContext } from "./cluster.ts";
import type { LedgerSite } from "./ledger-site.ts";
import { slowly, useYear } from "./year.ts";

const openYear = useYear();
const [backUp = "", restore = ""] = blocksOf(readGuide("back-up-and-restore.md"), "bash").map(({ text }) => text);
const outcome = (resource: string) => `kubectl get -n velero ${resource}.velero.io/platform -ojsonpath={.status.phase}`;
const dumpsOf = (site: LedgerSite) => site.kubectl("exec", "shop-db-0", "--", "sh", "-c", "md5sum /dumps/*.dump");

/** Runs a platform, backs it up, and leaves nothing of it but its object store in this file. */
async function backUpAndLose(store: string) {
  await using year = await openYear();
  const { cluster, a, b, c, step, slipway } = year;
  await year.begin({ servers: 1 });
  const velero = await installVelero(cluster.node);
  const dump = (site: LedgerSite) =>
    slipway("kinds", "run", "site/shop", "backup", "-n", site.namespace, "--env=staging");
  await Promise.all([b, c].map(dump));
  const [, ...saved] = await year.each((site) => site.acknowledged());
  await step("Velero backs up the platform", [], () => velero(backUp));
  expect(await velero(outcome("backups")), await velero("velero backup describe platform --details")).toBe("Completed");

  // These rows are later than Velero's backup, so only the archive has them.
  const archived = await a.acknowledged();
  await a.kubectl("create", "job", "--from=cronjob/shop-pg", "scheduled-check");
  await a.kubectl("wait", "--for=condition=Complete", "--timeout=300s", "job/scheduled-check");
  await saveObjectStore(cluster.node, store);
  const archive = await a.field("site/shop", ".status.archive");
  return { rows: [archived, ...saved], archive, dumps: await Promise.all([b, c].map(dumpsOf)) };
}

test.skipIf(namedContext)("Velero brings a platform back in a new cluster", { timeout: 3_600_000 }, async () => {
  const folder = await mkdtemp(join(tmpdir(), "slipway-store-"));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const store = join(folder, "store.tar");
  const before = await backUpAndLose(store);

  await using year = await openYear({ isEmpty: true });
  const { cluster, a, b, c, slipway } = year;
  await Promise.all([year.installOperator(), slipway("install", "--kinds", "--image", images.slipway, "--yes")]);
  await loadObjectStore(cluster.node, store);
  const velero = await installVelero(cluster.node);
  await expect.poll(() => velero(outcome("backups")).catch(String), slowly).toBe("Completed");
  await velero(`timeout 600 ${restore}`);
  expect(await velero(outcome("restores")), await velero("velero restore describe platform")).toBe("Completed");
  await Promise.all([b, c].map((site) => site.settle()));
  expect(await Promise.all([b, c].map(dumpsOf))).toEqual(before.dumps);

  await expect.poll(() => a.message(), slowly).toContain(before.archive);
  expect(await a.kubectl("get", "clusters,pvc", "-oname")).toBe("");
  await a.patch({ databaseCluster: { deletionProtection: false } });
  await a.kubectl("delete", "site/shop", "--cascade=foreground", "--wait=false");
  await expect.poll(() => a.message()).toContain("To skip them: ");
  await cluster.node.run(["sh", "-c", (await a.message()).split("To skip them: ")[1] ?? "false"]);
  await a.kubectl("wait", "--for=delete", "--timeout=300s", "site/shop");
  await year.order(a, { databaseCluster: { servers: 1, restore: { archive: before.archive } } });

  for (const [index, site] of year.sites.entries()) {
    expect(before.rows[index]?.length).toBeGreaterThan(10);
    expect(await site.rows(), site.id).toEqual(expect.arrayContaining(before.rows[index] ?? []));
    const write = `http://${site.id}.example.com/cgi-bin/write?restored`;
    await expect.poll(() => cluster.node.run(["busybox", "wget", "-Y", "off", "-qO-", write])).toBe("v1\n");
  }
  process.stdout.write(`All ${before.rows.flat().length} rows that had been backed up or archived are back.\n`);
});
