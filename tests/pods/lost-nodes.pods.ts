import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { namedContext } from "./cluster.ts";
import { slowly, useYear } from "./year.ts";

const openYear = useYear(3);
const options = { timeout: 3_600_000 };

test.skipIf(namedContext)("a rollout and a migration name the node that they have lost", options, async () => {
  await using year = await openYear();
  const { cluster, a, b, c, step, slipway, publish, revise } = year;
  const controllers = (...args: string[]) => cluster.run(["--namespace=slipway-kinds", ...args]);
  await year.writeStarter();
  revise("kinds/database.ts", "minReadySeconds: 30", "minReadySeconds: 90, progressDeadlineSeconds: 120");
  // A return would restart the canary's server once its node is back, during the step that allows no failed request.
  for (const kind of ["database", "site"]) revise(`kinds/${kind}.ts`, ", returnOnFailure: true", "");

  // The leader and the first tenant share the second node. The other tenants are on the first, and the third is spare.
  await cluster.run(["cordon", "node", "node-3"]);
  await slipway("install", "--kinds", "--image", images.slipway, "--yes");
  await publish();
  await year.order(a, {});
  await cluster.run(["uncordon", "node"]);
  await cluster.run(["cordon", "node-2"]);
  const leader = await controllers("get", "lease/slipway-controller", "-ojsonpath={.spec.holderIdentity}");
  const pods = (await controllers("get", "pods", "-ojsonpath={.items[*].metadata.name}")).split(" ");
  await controllers("delete", "pod", ...pods.filter((name) => !leader.includes(name)));
  await step("Three tenants order a Site", [], async () => {
    await Promise.all([b, c].map((site) => year.order(site, {})));
    await year.each(year.startClient);
  });
  await cluster.run(["uncordon", "node-2"]);

  await step("The node of the leader and of the canary is killed during a rollout", [a], async () => {
    revise("kinds/postgres/pods.ts", 'cpu: "100m"', 'cpu: "90m"');
    const cpu = ".spec.containers[0].resources.requests.cpu";
    const release = publish().then(String, String);
    const isReady = '.status.conditions[?(@.type=="Ready")].status';
    const canary = async () => `${await a.field("pod/shop-db-0", cpu)} ${await a.field("pod/shop-db-0", isReady)}`;
    await expect.poll(canary, { ...slowly, interval: 1_000 }).toBe("90m True");
    const boot = await year.kill("node-2");
    expect(await release).toMatch(/RolloutStopped.*its node node-2 is lost/s);
    expect(await b.field("pod/shop-db-0", cpu)).toBe("100m");
    await boot();
  });

  await step("The node of a migration is killed, and deleted", [], async () => {
    await cluster.run(["cordon", "node", "node-2"]);
    await cluster.run(["uncordon", "node-3"]);
    const allow = await b.holdMigration();
    await year.nodeOf(b, "job-name=shop-migrate");
    await cluster.run(["uncordon", "node", "node-2"]);
    await year.kill("node-3");
    await expect.poll(() => b.message(), slowly).toMatch(/shop-migrate.*its node node-3 is lost.*delete the Node/);
    await cluster.run(["delete", "node", "node-3"]);
    await allow();
  });
  await year.audit();
});
