import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { HttpsClient } from "../support/control-plane-process.ts";
import { type DevRun, startDev, startServing } from "../support/dev-run.ts";
import { expectServed, expectSetKept } from "./data-checks.ts";
import { type Fixture, readFixtures, unpack } from "./data-fixture.ts";
import { releases } from "./releases.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "slipway-released-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const widgets = "/apis/example.com/v1/namespaces/tenant-root/widgets";
const definitions = "/apis/cozystack.io/v1alpha1/applicationdefinitions";
const mergePatch = { "content-type": "application/merge-patch+json" };
const fixtures = readFixtures();

const dev = ({ flags }: Fixture, ...args: string[]): Promise<DevRun> =>
  startDev(folder, ["--data", "data", "--definitions", "definitions", ...flags, ...args]);

test("every release has a fixture", () => {
  expect(new Set(fixtures.map(({ release }) => release))).toEqual(new Set(releases));
});

describe.for(fixtures)("the data folder of $release", (fixture) => {
  beforeEach(() => unpack(fixture.files, folder));

  test("is served whole at every start, and its objects can be updated", async () => {
    for (const start of ["first", "second"]) {
      await using run = await dev(fixture);
      await expectServed(run.client, fixture.served);
      expect(run.stderr()).not.toContain("not served");
      expect((await run.client.send("GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles")).text).toContain(
        "apps.cozystack.io",
      );
      if (start === "first") continue;
      for (const path of Object.keys(fixture.served)) {
        const { body } = await run.client.send("PATCH", path, { metadata: { labels: { start } } }, mergePatch);
        expect(body, path).toMatchObject({ metadata: { labels: { start } } });
      }
    }
  });

  test("keeps orphans, while other children still follow their owners", async () => {
    await using run = await dev(fixture, "--workloads", "simulated");
    const { client } = run;
    const ownersOf = async (name: string): Promise<unknown> => {
      const { body } = await client.send("GET", `${widgets}/${name}`);
      expect(body.kind, name).toBe("Widget");
      return (body.metadata.ownerReferences ?? []).map((owner: { name: string }) => owner.name);
    };
    expect(await ownersOf("orphan-in-part")).toEqual(["owner"]);
    await client.send("PATCH", `${widgets}/held`, { metadata: { finalizers: null } }, mergePatch);
    await client.send("DELETE", `${widgets}/owner`);
    await client.send("DELETE", "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/redises/cache");
    for (const name of ["child", "child-of-cache", "orphan-in-part"]) {
      await expect.poll(async () => (await client.send("GET", `${widgets}/${name}`)).status).toBe(404);
    }
    expect([await ownersOf("orphan"), await ownersOf("orphan-of-held")]).toEqual([[], []]);
  });

  test("keeps the user's own definitions when the examples are loaded", async () => {
    const own = `${definitions}/redis`;
    const served = { [own]: fixture.served[own] ?? {} };
    {
      const args = ["dev", "--port", "0", "--data", "data", "--workloads", "none", ...fixture.flags];
      await using _ = await startServing(folder, args, "KUBECONFIG=");
      const client = await HttpsClient.fromKubeconfig(join(folder, "data/kubeconfig"));
      await expectServed(client, served);
      expect((await client.send("GET", `${definitions}/postgres`)).status).toBe(200);
      await client.send("PATCH", own, { metadata: { labels: { edited: "yes" } } }, mergePatch);
      client.close();
    }
    // The file still counts as loaded, so it does not undo the edit.
    await using run = await dev(fixture);
    expect((await run.client.send("GET", own)).body.metadata.labels).toEqual({ edited: "yes" });
  });

  if ("set/token.json" in fixture.files) {
    test("has a set that is still applied and pruned", async () => {
      await using run = await dev(fixture);
      await expectSetKept(run.client, folder);
    });
  }
});

test("an example yields to a definition of its kind, and stays deleted when a later release changes it", async () => {
  const withExamples = ["dev", "--port", "0", "--data", "data", "--workloads", "none"];
  const fixture = fixtures.find(({ release }) => release === "8d24727") as Fixture;
  unpack(fixture.files, folder);
  rmSync(join(folder, "data"), { recursive: true });
  const file = join(folder, "definitions/redis.yaml");
  writeFileSync(file, readFileSync(file, "utf8").replace('"metadata":{"name":"redis"}', '"metadata":{"name":"own"}'));
  await (await dev(fixture))[Symbol.asyncDispose]();
  writeFileSync(join(folder, "data/loaded-definitions.json"), '{"bucket": "the hash of an earlier example"}');
  await using run = await startServing(folder, withExamples, "KUBECONFIG=");
  const client = await HttpsClient.fromKubeconfig(join(folder, "data/kubeconfig"));
  const statusOf = async (name: string) => (await client.send("GET", `${definitions}/${name}`)).status;
  expect(await Promise.all(["own", "redis", "bucket", "postgres"].map(statusOf))).toEqual([200, 404, 404, 200]);
  expect(run.stderr()).not.toContain("not served");
  client.close();
});

describe("what only the first release allowed", () => {
  const first = fixtures.find(({ release }) => release === "8d24727") as Fixture;
  const carts = "/apis/shop/v1/namespaces/tenant-root/carts";

  test("the references that orphans lose are kept in an annotation", async () => {
    unpack(first.files, folder);
    await using run = await dev(first);
    const { annotations } = (await run.client.send("GET", `${widgets}/orphan`)).body.metadata;
    expect(first.served[`${widgets}/orphan`]).toMatchObject({
      metadata: { ownerReferences: JSON.parse(annotations["slipway/former-owners"]) },
    });
    expect(run.stderr()).toContain("upgraded: 3 objects");
  });

  test("a definition that Kubernetes refuses is served with a warning, also without objects", async () => {
    unpack(first.files, folder);
    {
      await using run = await dev(first);
      expect(run.stderr()).toMatch(/warning: definitions.Cart.yaml: .*at least one dot/);
      expect((await run.client.send("DELETE", `${carts}/first`)).status).toBe(200);
    }
    await using run = await dev(first);
    expect((await run.client.send("GET", carts)).body.items).toEqual([]);
  });

  test("a corrected definition is stored, and has the old objects", async () => {
    unpack(first.files, folder);
    const file = join(folder, "definitions/Invoice.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace('"bills"', '"invoices.example.com"'));
    await using run = await dev(first);
    expect(run.stderr()).not.toContain("Invoice.yaml");
    await expectServed(run.client, first.served);
  });

  test("a new data folder refuses such a definition at every start", async () => {
    unpack(first.files, folder);
    rmSync(join(folder, "data"), { recursive: true });
    for (const start of ["first", "second"]) {
      await using run = await dev(first);
      expect(run.stderr(), start).toMatch(/not served: definitions.Cart.yaml/);
      expect((await run.client.send("GET", carts)).status).toBe(404);
    }
  });
});
