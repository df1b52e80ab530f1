import { join } from "node:path";
import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { namedContext } from "./cluster.ts";
import { LedgerSite } from "./ledger-site.ts";
import { useYear } from "./year.ts";

const openYear = useYear();
const smokeTest = ["sh", "-c", 'timeout 20 wget -qO- "$URL" | grep ledger'];

test.skipIf(namedContext)("releases lose no row and no request", { timeout: 3_600_000 }, async () => {
  await using year = await openYear();
  const { cluster, a, b, c, sites, each, step, slipway, publish, revise } = year;
  const copy = new LedgerSite(cluster, "team-a", "copy");

  const { release, earlier } = await year.installRelease("c7191abe");
  const examples = join(release.installed, "packages/cli/examples/platform/kinds");
  await earlier(
    "apply",
    ...["database", "web-app", "site"].map((name) => join(examples, `${name}.ts`)),
    "--set=platform",
    "--yes",
  );
  await step("Three tenants order a Site of release c7191abe", [], () =>
    each(async (site) => {
      await site.order(); // that release's Site has no host name, so the clients call its Service
      await site.startClient();
    }),
  );

  await year.upgradeController(release.image);
  await year.writeStarter();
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
    const tried = await each((site) => site.field("replicasets", "..command"));
    expect(tried.filter((commands) => commands.includes('["false"]'))).toHaveLength(1);
    await expect.poll(templates, { interval: 2_000 }).toEqual(good);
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

  await year.audit({ inherited: new Map([[copy, inherited]]) });
});
