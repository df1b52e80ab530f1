import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { namedContext } from "./cluster.ts";
import { onFirstNode, slowly, useYear } from "./year.ts";

const openYear = useYear(3);
const server = "app.kubernetes.io/name=database";

test.skipIf(namedContext)("a drain loses no row, and fails no Job", { timeout: 3_600_000 }, async () => {
  await using year = await openYear();
  const { cluster, a, b, c, sites, step, slipway, publish, revise } = year;
  await year.writeStarter();
  for (const kind of ["database", "site", "web-app"])
    revise(`kinds/${kind}.ts`, "minReadySeconds: 30", "minReadySeconds: 5");
  await slipway("install", "--kinds", "--image", images.slipway, "--yes");
  await publish();
  await year.orderAll("Three tenants order a Site with two pods", {}, { replicas: 2 });
  const nodes = await a.kubectl("get", "pods", "-lapp.kubernetes.io/name=web-app", "-ojsonpath={..nodeName}");
  expect(
    nodes.split(" ").filter((node) => node === "node-3"),
    "a pod in each zone",
  ).toHaveLength(1);

  const read = `trap exit TERM; while sleep 0.5; do for host; do
    timeout 10 wget -qO- "http://$host/" >/dev/null 2>&1 && echo served || echo "$(date +%T) $host failed"; done; done`;
  const hosts = sites.map(({ id }) => `${id}.example.com`);
  await cluster.run(["run", "reader", `--image=${images.web}`, onFirstNode, "--", "sh", "-c", read, "sh", ...hosts]);

  const homes = await year.each((site) => year.nodeOf(site, server));
  const livingOn = (node: string) => sites.filter((_, index) => homes[index] === node);
  for (const node of ["node", "node-2", "node-3"]) {
    await step(`${node} is drained, with ${livingOn(node).length} of the databases`, livingOn(node), () =>
      year.drained(node, async () => {
        for (const site of livingOn(node))
          await expect.poll(() => site.message(), slowly).toMatch(/shop-db-0: Unschedulable.*were unschedulable/);
      }),
    );
  }

  const allow = await b.holdMigration();
  const migrating = await year.nodeOf(b, "job-name=shop-migrate");
  await step("The node of a migration is drained", livingOn(migrating), async () => {
    await year.drained(migrating);
    await expect.poll(allow, slowly).toBe("");
  });
  expect(await b.field("job/shop-migrate", ".status.failed")).toBe("");

  await step("The node of a backup is drained", livingOn(homes[2] ?? ""), async () => {
    await c.sql("create table slow (n int)");
    const lock = c.sql("begin; lock table slow; select pg_sleep(600)").catch(() => "ended by the drain");
    const locks = () => c.sql("select count(*) from pg_locks where relation = 'slow'::regclass");
    await expect.poll(locks).toBe("1\n");
    const backup = slipway("kinds", "run", "site/shop", "backup", "-n", c.namespace, "--env=staging", "--timeout=600");
    const node = await year.nodeOf(c, "job-name=shop-db-backup");
    expect(node).toBe(homes[2]);
    await year.drained(node);
    await Promise.all([backup, lock]);
  });
  expect(await c.kubectl("logs", "job/shop-db-backup")).toContain("requested.dump");

  await step("A node is drained during a release of the platform", livingOn("node-3"), async () => {
    revise("kinds/web-app.ts", "periodSeconds: 3", "periodSeconds: 2");
    const release = publish();
    const period = () => a.field("deployment/shop", "..readinessProbe.periodSeconds");
    await expect.poll(period, { ...slowly, interval: 500 }).toBe("2");
    await Promise.all([year.drained("node-3"), release]);
  });

  const answers = (await cluster.run(["logs", "reader"])).trim().split("\n");
  expect(answers.filter((answer) => answer !== "served")).toEqual([]);
  process.stdout.write(`All ${answers.length} requests that need no database were served.\n`);
  await year.audit();
});
