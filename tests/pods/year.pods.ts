/** A year of the starter platform, from the example of an earlier release on. docs/a-year-in-one-test.md has the result. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { ensureRelease, images, runProgram } from "../../testbed/src/index.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext, openNode } from "./cluster.ts";
import { isServed, LedgerSite } from "./ledger-site.ts";

const folder = kindFolder();
const repository = resolve(import.meta.dirname, "../..");
const smokeTest = ["sh", "-c", 'timeout 20 wget -qO- "$URL" | grep ledger'];

// The test replaces the controller and uses fixed names, which it could not do in somebody's own cluster.
test.skipIf(namedContext)("a year loses no row, and no request during a release", { timeout: 3_600_000 }, async () => {
  const release = await ensureRelease("c7191abe");
  await using cluster = await openNode();
  await cluster.node.loadImages(release.archive);
  const commandOf =
    (root: string) =>
    (...args: string[]) =>
      runProgram(process.execPath, [join(root, "packages/cli/dist/bin.js"), ...args], {
        cwd: folder.path,
        env: { KUBECONFIG: cluster.kubeconfig, NO_COLOR: "1" },
      });
  const [earlier, slipway] = [commandOf(release.installed), commandOf(repository)];
  const publish = () => slipway("apply", "kinds", "--env=staging", "--yes", "--timeout=900");
  const revise = (file: string, from: string, to: string) => {
    const source = readFileSync(join(folder.path, file), "utf8");
    expect(source).toContain(from);
    folder.write(file, source.replace(from, to));
  };
  const [a, b, c] = [
    new LedgerSite(cluster, "team-a"),
    new LedgerSite(cluster, "team-b"),
    new LedgerSite(cluster, "team-c"),
  ];
  const copy = new LedgerSite(cluster, "team-a", "copy");
  const sites = [a, b, c];
  const each = <Result>(work: (site: LedgerSite) => Promise<Result>) => Promise.all(sites.map(work));
  const pods = () => each((site) => site.field("pods", '.items[?(@.status.phase=="Running")].metadata.uid'));

  const counted = new Map<LedgerSite, number>();
  /** Counts every request since the last step, until each Site has answered ten more in a row. Only `mayFail` may have failed any. */
  async function step(title: string, mayFail: readonly LedgerSite[], work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      process.stderr.write(await cluster.run(["get", "-A", "-owide", "sites,webapps,databases,pods"]));
      throw error;
    }
    const counts = await each(async (site) => {
      await site.settle();
      const end = (await site.requests()).length;
      const served = async () =>
        (await site.requests())
          .slice(end)
          .slice(-10)
          .filter(({ answer }) => isServed(answer));
      await expect.poll(served, { interval: 2_000 }).toHaveLength(10);
      const all = await site.requests();
      const requests = all.slice(counted.get(site));
      counted.set(site, all.length);
      const failed = requests.filter(({ answer }) => !isServed(answer));
      if (!mayFail.includes(site)) expect.soft(failed, title).toEqual([]);
      return { sent: requests.length, failed: failed.length };
    });
    const sum = (figure: "sent" | "failed") => counts.reduce((total, count) => total + count[figure], 0);
    process.stdout.write(`| ${title} | ${sum("sent")} | ${sum("failed")} |\n`);
  }

  await earlier("install", "--kinds", "--image", release.image, "--yes");
  const examples = join(release.installed, "packages/cli/examples/platform/kinds");
  await earlier(
    "apply",
    ...["database", "web-app", "site"].map((name) => join(examples, `${name}.ts`)),
    "--set=platform",
    "--yes",
  );
  await step("Three tenants order a Site of release c7191abe", [], () =>
    each(async (site) => {
      await cluster.run(["create", "namespace", site.namespace]);
      await site.order();
      await site.startClient();
    }),
  );

  const firstPods = await pods();
  await step("The controller is upgraded", [], async () => {
    await slipway("install", "--kinds", "--image", images.slipway, "--yes");
    const running = () => cluster.run(["get", "pods", "-n", "slipway-kinds", "-ojsonpath={..containers[*].image}"]);
    await expect.poll(running).not.toContain(release.image);
  });
  expect(await pods()).toEqual(firstPods);

  await slipway("init", "--platform");
  const context = (await cluster.run(["config", "current-context"])).trim();
  revise("package.json", '"context": "staging"', `"context": "${context}"`);
  await step("The starter's kinds replace the earlier example", sites, publish);

  await step("Each tenant releases, and turns on `restricted` and a smoke test; one adds a Cache", [], () =>
    each(async (site) => {
      await cluster.run(["label", "namespace", site.namespace, "pod-security.kubernetes.io/enforce=restricted"]);
      await site.edit({ image: images.nextLedger, restricted: true, smokeTest, ...(site === c && { cache: {} }) });
    }),
  );
  await each(async (site) => expect((await site.requests()).at(-1)?.answer).toBe("v2"));
  const askCache = "printf 'version\\r\\nquit\\r\\n' | nc $(echo $CACHE_ADDRESS | tr : ' ')";
  expect(await c.kubectl("exec", "deployment/shop", "--", "sh", "-c", askCache)).toContain("VERSION");

  // The claim for dumps is bound by the first dump, and can grow only then.
  await each(async (site) => {
    await site.kubectl("create", "job", "--from=cronjob/shop-db", "first-dump");
    await site.kubectl("wait", "--for=condition=Complete", "--timeout=300s", "job/first-dump");
    await site.kubectl("delete", "job/first-dump");
  });
  await step("Each grows its disk", [], () => each((site) => site.edit({ database: { gigabytes: 2 } })));
  await each(async (site) => expect(await site.field("pvc", "..requests.storage")).toBe("2Gi 2Gi"));

  await step("Each rotates its password", sites, () =>
    each(async (site) => {
      const former = atob(await site.field("secret/shop-db", ".data.DATABASE_URL"));
      await site.edit({ database: { passwordVersion: 2 } });
      const logIn = site.kubectl("exec", "shop-db-0", "--", "psql", former, "-c", "select 1");
      await expect(logIn).rejects.toThrow("password authentication failed");
    }),
  );

  const templates = () => each((site) => site.field("deployment/shop", ".spec.template"));
  revise("kinds/web-app.ts", "periodSeconds: 3", "periodSeconds: 4");
  await step("The platform ships a good revision", [], publish);
  const good = await templates();
  for (const template of good) expect(template).toContain('"periodSeconds":4');

  revise("kinds/web-app.ts", "ports: [{", 'command: ["false"], ports: [{');
  revise("kinds/web-app.ts", "minReadySeconds: 30", "minReadySeconds: 30, progressDeadlineSeconds: 60");
  await step("It ships a revision whose pods crash, and undoes it", [], async () => {
    await expect(publish()).rejects.toThrow("slipway kinds undo");
    expect((await templates()).filter((template) => template.includes('["false"]'))).toHaveLength(1);
    await slipway("kinds", "undo", "WebApp", "--env=staging");
  });
  expect(await templates()).toEqual(good);

  const restored = { restricted: true, database: { restore: { claim: "shop-db-dumps" } } };
  const beforeDump = await a.acknowledged();
  let inherited: string[] = [];
  await step("One Site is restored from a scheduled dump under another name", [], async () => {
    const lastDump = () => a.field("database/shop-db", ".status.lastDump");
    const first = await lastDump();
    await a.edit({ database: { dumps: { schedule: "* * * * *" } } });
    await expect.poll(lastDump, { interval: 2_000 }).not.toBe(first);
    await copy.order(restored);
    inherited = await copy.rows();
    await copy.startClient();
    sites.push(copy);
  });
  expect(inherited).toEqual(expect.arrayContaining(beforeDump));
  expect(await a.rows()).toEqual(expect.arrayContaining(inherited));

  await step("One is deleted with its disk, and brought back from its last dump", [b], async () => {
    await b.kubectl("delete", "site/shop", "--timeout=300s");
    await b.kubectl("delete", "pvc/data-shop-db-0", "--timeout=300s");
    await b.order(restored);
  });

  let total = 0;
  for (const site of sites) {
    const [acknowledged, rows] = [await site.acknowledged(), new Set(await site.rows())];
    expect(
      acknowledged.filter((row) => !rows.has(row)),
      `lost by ${site.id}`,
    ).toEqual([]);
    const foreign = [...rows].filter((row) => !row.startsWith(`${site.id}-`));
    expect(new Set(foreign), `foreign in ${site.id}`).toEqual(new Set(site === copy ? inherited : []));
    total += acknowledged.length;
  }
  process.stdout.write(`${total} acknowledged rows are in their own databases.\n`);
});
