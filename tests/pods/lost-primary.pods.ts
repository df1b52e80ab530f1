import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { namedContext } from "./cluster.ts";
import { slowly, useYear } from "./year.ts";

const openYear = useYear(3);
const options = { timeout: 3_600_000 };

test.skipIf(namedContext)("a move outlasts a drain, and its servers the loss of a node", options, async () => {
  await using year = await openYear();
  const { cluster, a, sites, step, slipway, publish } = year;
  const primary = "cnpg.io/instanceRole=primary";
  const sitesOn = async (node: string) => {
    const selector = `--field-selector=spec.nodeName=${node},status.phase=Running`;
    const namespaces = await cluster.run(["get", "pods", "-A", selector, "-ojsonpath={.items[*].metadata.namespace}"]);
    return sites.filter(({ namespace }) => namespaces.split(" ").includes(namespace));
  };
  // The operator and its store stay on the first node. Their label spares them a drain.
  await cluster.run(["cordon", "node-2", "node-3"]);
  await year.installOperator();
  for (const namespace of ["cnpg-system", "object-store"])
    await cluster.run(["label", "pods", "--all", "--namespace", namespace, "run=always"]);
  await cluster.run(["uncordon", "node-2", "node-3"]);
  await year.writeStarter();
  await slipway("install", "--kinds", "--image", images.slipway, "--yes");
  await publish();
  await year.orderAll("Three tenants order a Site", { replicas: 2 });

  // Only the operator names its servers, so this row is slow to copy, and takes longer than a pod may to end.
  const pause = "pg_sleep(case current_setting('cluster_name') when 'shop-pg' then 45 else 0 end)";
  await a.sql(`create table slow (n int check (${pause}::text = '')); insert into slow values (1)`);
  await a.patch({ databaseCluster: { moveFrom: "shop-db" } });
  const moving = await year.nodeOf(a, "job-name=shop-pg-move");
  await step("The node of a move is drained", await sitesOn(moving), async () => {
    const show = ["psql", "-U", "app", "-XAtc", "show default_transaction_read_only"];
    await expect.poll(() => a.kubectl("exec", "shop-db-0", "--", ...show), { ...slowly, interval: 500 }).toBe("on\n");
    await year.drained(moving);
  });
  expect(await a.sql("show cluster_name; table slow")).toBe("shop-pg\n1\n");

  if ((await year.nodeOf(a, primary)) === "node")
    await step("The primary leaves the first node", await sitesOn("node"), () => year.drained("node"));
  await expect.poll(() => a.field("cluster/shop-pg", ".status.readyInstances"), slowly).toBe("3");
  const doomed = await year.nodeOf(a, primary);
  await step("The node of the primary is killed", await sitesOn(doomed), async () => {
    const boot = await year.kill(doomed);
    const before = (await a.acknowledged()).length;
    await expect.poll(async () => (await a.acknowledged()).length, slowly).toBeGreaterThan(before + 40);
    await boot();
  });
  await year.audit();
});
