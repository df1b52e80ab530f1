import { expect, test } from "vitest";
import { namedContext } from "./cluster.ts";
import type { LedgerSite } from "./ledger-site.ts";
import { slowly, useYear } from "./year.ts";

const openYear = useYear();

test.skipIf(namedContext)(
  "backups bring a table back, and a wrong key stops at one database",
  { timeout: 3_600_000 },
  async () => {
    await using year = await openYear();
    const { cluster, a, b, c, step, slipway, publish, revise } = year;
    const restoreIn = ({ namespace }: LedgerSite, restore: object) => {
      const [metadata, spec] = [
        { name: "rescue", namespace },
        { servers: 1, deletionProtection: false, restore },
      ];
      const input = JSON.stringify({ apiVersion: "platform.example/v1", kind: "DatabaseCluster", metadata, spec });
      return cluster.run(["create", "-f", "-"], { input });
    };

    await year.begin({ servers: 1 });
    const { archive, restorableFrom } = JSON.parse(await a.field("databasecluster/shop-pg", ".status"));
    expect(Date.parse(restorableFrom)).toBeLessThan(Date.now());

    await step("A table is dropped, and comes back from a restore to the moment before", [a], async () => {
      const dropped = await a.sql("begin; drop table rows; select to_json(clock_timestamp()); commit");
      await slipway("kinds", "run", "site/shop", "backup", "-n", a.namespace);
      const restore = { archive, time: JSON.parse(dropped), sourceNamespace: a.namespace };
      await year.giveKey(b, "lent-key", a.namespace);
      await restoreIn(b, { ...restore, keySecret: "lent-key" });

      // The third tenant knows all but the key. Barman passes over the backups that it cannot read.
      await restoreIn(c, restore);
      const log = () => c.kubectl("logs", "-lcnpg.io/cluster=rescue", "-cplugin-barman-cloud", "--tail=50");
      await expect.poll(log, slowly).toContain("no target backup found");
      await c.kubectl("delete", "databasecluster/rescue", "--timeout=300s");

      await b.kubectl("wait", "--for=condition=Ready", "--timeout=600s", "databasecluster/rescue");
      const input = await b.kubectl("exec", "rescue-1", "--", "pg_dump", "--table=rows", "app");
      await cluster.run(["exec", "-i", "-n", a.namespace, "shop-pg-1", "--", "psql", "--single-transaction", "app"], {
        input,
      });
    });

    const keys = () =>
      cluster.run(["get", "-A", "objectstores", "-ojsonpath={.items[?(@.spec.retentionPolicy)]..accessKeyId.name}"]);
    await step("The platform ships a revision with a wrong key for the store, and undoes it", [], async () => {
      await year.each((site) => year.giveKey(site, "next-key", "nobody"));
      // The tenant has to keep the wrong key until its metric has been read.
      for (const kind of ["database-cluster", "site"]) revise(`kinds/${kind}.ts`, ", returnOnFailure: true", "");
      revise("environments/staging.yaml", "keySecret: backup-key", "keySecret: next-key");
      await expect(publish()).rejects.toThrow("has not reached the object store");
      expect(await keys()).toBe("next-key backup-key");
      const leaders = (await cluster.run(["get", "pods", "-n", "slipway-kinds", "-ojsonpath={..status.podIP}"])).split(
        " ",
      );
      const metrics = await cluster.node.run([
        "busybox",
        "wget",
        "-Y",
        "off",
        "-qO-",
        ...leaders.map((ip) => `http://${ip}:9440/metrics`),
      ]);
      expect(metrics).toMatch(/^slipway_kinds_instance_problem\{.*shop-pg.*ContinuousArchiving.*\} 1$/m);
      await slipway("kinds", "undo", "DatabaseCluster", "--env=staging");
    });
    expect(await keys()).toBe("backup-key backup-key");
    await year.audit();
  },
);
