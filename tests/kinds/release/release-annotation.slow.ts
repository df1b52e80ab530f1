import { readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { buildKind } from "@slipway/kinds/build";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { textAt } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runProgram } from "../../../testbed/src/index.ts";
import { startDev, startServing, streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();
const env = { KUBECONFIG: join(folder.path, "data/kubeconfig") };
let dev: AsyncDisposable;
let client: Awaited<ReturnType<typeof connect>>;
beforeAll(async () => {
  dev = await startDev(folder.path, ["--data", "data"]);
  client = await connect({ env });
});
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await dev[Symbol.asyncDispose]();
});

async function run(line: string, code = 0, cluster = env) {
  const { host, stdout, stderr } = streams(folder.path);
  expect(await main(line.split(" "), { ...host, env: cluster }), stdout() + stderr()).toBe(code);
  return stdout() + stderr();
}

/** A Shop nests a Store. Each test has its own group, folder and set, all of one name. */
function project(name: string) {
  const refOf = (plural: string) => ({ ...kindDefinitionKind, namespace: "", name: `${plural}.${name}.example` });
  const write = (kind: "Shop" | "Store", version: number) =>
    folder.kind(
      `${name}/${kind}.ts`,
      `apiVersion: "${name}.example/v1", kind: "${kind}", creates: ["configmaps", ${kind === "Shop" ? `"${refOf("stores").name}"` : ""}],
      render(chart) { new ApiObject(chart, "a", { apiVersion: "v1", kind: "ConfigMap", data: { version: "${version}" } }); }`,
    );
  const stated = (from = client) =>
    Promise.all(
      ["shops", "stores"].map(async (plural) =>
        JSON.parse(textAt(await from.get(refOf(plural)), "metadata", "annotations", "slipway/release") || "null"),
      ),
    );
  write("Shop", 1);
  write("Store", 1);
  return {
    refOf,
    write,
    stated,
    async expectTogether() {
      const [shop, store] = await stated();
      expect(shop.with).toEqual({ [refOf("stores").name]: store.digest });
      expect(store.with).toEqual({ [refOf("shops").name]: shop.digest });
      return [shop, store];
    },
    /** Writes a file without the annotation, as earlier releases did. */
    async buildApart() {
      const built = await Promise.all(
        ["Shop", "Store"].map((kind) => buildKind(join(folder.path, name, `${kind}.ts`))),
      );
      folder.write(
        `${name}.json`,
        JSON.stringify({ apiVersion: "v1", kind: "List", items: built.flatMap(({ objects }) => objects) }),
      );
      return `${name}.json`;
    },
    revisions: async () => JSON.parse(await run(`history --set ${name} -o json`)).revisions.length,
  };
}

test("apply and rollback keep an unchanged definition's annotation true, and show no change of it", async () => {
  const { write, expectTogether } = project("pair");
  expect(await run("diff pair", 1)).not.toContain("slipway/release");
  await run("apply pair --yes");
  const first = await expectTogether();
  write("Store", 2);
  for (const format of ["text", "json", "markdown"])
    expect(await run(`plan pair -o ${format}`)).not.toContain("annotations");
  const output = await run("apply pair --yes");
  expect(output).toContain("1 changed");
  expect(output).not.toContain("KindDefinition/shops");
  expect(await expectTogether()).not.toEqual(first);
  await run("rollback --set pair --yes");
  expect(await expectTogether()).toEqual(first);
});

test("synth writes what apply does, and the same every time", async () => {
  const { expectTogether } = project("files");
  // Only the built command can write objects.
  const synth = [join(import.meta.dirname, "../../../packages/cli/dist/bin.js"), "synth", "files", "-o", "files-out"];
  for (const args of [synth, [...synth, "--check"]]) await runProgram(process.execPath, args, { cwd: folder.path });
  await run("apply files --yes");
  const [shop] = await expectTogether();
  expect(readFileSync(join(folder.path, "files-out/shops.files.example.k8s.yaml"), "utf8")).toContain(
    JSON.stringify(shop),
  );
});

test("a set, a saved plan and a history without the annotation keep working", async () => {
  const { write, stated, expectTogether, buildApart, revisions } = project("earlier");
  await run(`apply ${await buildApart()} --set earlier --yes`);
  await run("diff earlier --set earlier");
  await run("apply earlier --set earlier");
  await expectTogether();
  write("Store", 2);
  await run(`plan ${await buildApart()} --set earlier --out earlier.plan`);
  await run("apply earlier --set earlier --plan earlier.plan --yes");
  await expectTogether();
  expect(await revisions()).toBe(2);
  await run("rollback --set earlier --yes");
  expect(await stated()).toEqual([null, null]);
});

test("one module of a folder loses its annotation, and a rollback to that state waits for no digest", async () => {
  const { write, stated, expectTogether, revisions } = project("part");
  const applyStore = () => run("apply part/Store.ts --set part --no-prune --yes");
  await run("apply part --yes");
  const [shop] = await expectTogether();
  await applyStore();
  expect(await stated()).toEqual([shop, null]);
  write("Store", 2);
  await applyStore();
  expect(await revisions()).toBe(2);
  write("Shop", 2);
  await run("apply part --yes");
  await expectTogether();
  await run("rollback --set part --yes");
  expect(await stated()).toEqual([null, null]);
});

test("apply takes the annotation back from another manager", async () => {
  const { refOf, expectTogether } = project("edited");
  await run("apply edited --yes");
  const path = "/metadata/annotations/slipway~1release";
  await client.patch(refOf("stores"), [{ op: "replace", path, value: "{}" }], { fieldManager: "editor" });
  await run("diff edited");
  await run("apply edited");
  await expectTogether();
});

test("a save under dev removes what apply has stated", async () => {
  const { write, stated } = project("saved");
  await using _ = await startServing(
    folder.path,
    ["dev", "saved", "--port", "0", "--data", "saved-data"],
    "kubectl get",
  );
  const cluster = { KUBECONFIG: join(folder.path, "saved-data/kubeconfig") };
  await using own = await connect({ env: cluster });
  await run("apply saved --yes", 0, cluster);
  const [shop, store] = await stated(own);
  expect(shop).toMatchObject({ with: { "stores.saved.example": store.digest } });
  write("Shop", 2);
  await expect.poll(() => stated(own)).toEqual([null, store]);
});
