import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import { conditionOf } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startDev, streams } from "../../support/dev-run.ts";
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

async function run(line: string, code = 0, cwd = folder.path) {
  const { host, stdout, stderr } = streams(cwd);
  expect(await main(line.split(" "), { ...host, env }), stdout() + stderr()).toBe(code);
  return stdout() + stderr();
}

/** Writes a Server with these fields, and a Stack that sets them. No pod runs here, so a Server with a Job never gets ready. */
function write(fields: string[], hangs = false) {
  const properties = Object.fromEntries(fields.map((name) => [name, { type: "string" }]));
  const job = { template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] } } };
  const add = (apiVersion: string, kind: string, more: string) =>
    `new ApiObject(chart, "${kind}", { apiVersion: "${apiVersion}", kind: "${kind}", metadata: { name }, ${more} });`;
  const server = folder.kind(
    "kinds/server.ts",
    `kind: "Server", creates: ["configmaps", "jobs.batch"], spec: ${JSON.stringify({ type: "object", properties })}, rollout: { progressDeadlineSeconds: 1 },
    render(chart, { name, spec }) { ${add("v1", "ConfigMap", "data: spec")} ${hangs ? add("batch/v1", "Job", `spec: ${JSON.stringify(job)}`) : ""} }`,
  );
  const spec = JSON.stringify(Object.fromEntries(fields.map((name) => [name, "set"])));
  const stack = folder.kind(
    "kinds/a-stack.ts",
    `kind: "Stack", creates: ["servers.acme.example"], config: { type: "object", properties: { domain: { type: "string" } } },
    render(chart, { name }) { ${add("acme.example/v1", "Server", `spec: ${spec}`)} }`,
  );
  return { server, stack };
}

const shop = { group: "", version: "v1", kind: "ConfigMap", namespace: "default", name: "shop" };
const stack = { ...shop, group: "acme.example", kind: "Stack" };
const fields = async () => Object.keys((await client.get(shop))?.data ?? {}).join("");
const patience = { timeout: 60_000 };

test("kinds that were published one by one join their folder's set, and a set of its manifests keeps them", async () => {
  write(["a"]);
  folder.write("kinds/shop.yaml", "{ apiVersion: acme.example/v1, kind: Stack, metadata: { name: shop }, spec: {} }");
  for (const file of ["server.ts", "a-stack.ts", "shop.yaml"]) await run(`apply kinds/${file} --yes`);
  const before = await client.get(stack);
  expect(await run("apply kinds --yes")).toContain("Apply its manifests as another set: kinds/shop.yaml");
  expect(await run("apply kinds --set shop --yes")).toContain("1 unchanged");
  await run("delete --set servers-acme-example --yes");
  await run("diff kinds");
  expect(await client.get(stack)).toEqual(before);
});

test("a run with another manifest means the same the second time", async () => {
  folder.write("extra.yaml", "{ apiVersion: v1, kind: ConfigMap, metadata: { name: extra } }");
  await run("apply kinds extra.yaml --set kinds --yes");
  await run("diff kinds extra.yaml --set kinds");
  await run("apply kinds --set kinds --yes");
});

test("each kind takes the keys that it declares", async () => {
  folder.write("config.yaml", "domain: example.com");
  expect((await run("diff kinds --config config.yaml", 1)).match(/example\.com/g)).toHaveLength(1);
  await run("diff kinds/server.ts --set kinds --no-prune --config config.yaml");
  folder.write("config.yaml", "domian: example.com");
  expect(await run("plan kinds --config config.yaml", 1)).toMatch(/config.domian: .* Did you mean domain\?/);
});

test("a run does not prune a kind that has instances", async () => {
  expect(await run("apply kinds/server.ts --set kinds --yes", 1)).toContain("it has instances: default/shop");
  expect(await run("apply kinds/a-stack.ts --set kinds --yes", 1)).toContain("stacks.acme.example nests it");
  await run("diff kinds");
});

test("an outer kind waits while the inner one is stopped or undone, and follows its fix", async () => {
  write(["a", "b"], true);
  expect(await run("apply kinds --yes", 1)).toContain("the nested kind Server, which is stopped");
  expect(await run("kinds resume Stack", 2)).toContain("waits for that of the nested kind Server");
  await run("kinds undo Server");
  await expect.poll(() => run("kinds status Stack"), patience).toContain("which is withdrawn");
  await expect.poll(async () => conditionOf(await client.get(stack), "Ready")?.status, patience).toBe("True");
  expect(await fields()).toBe("a");
  write(["a", "b"]);
  await run("apply kinds --yes");
  expect(await fields()).toBe("ab");
});

test("a release that adds a field and uses it can be rolled back", async () => {
  await run("rollback --set kinds --yes");
  expect(await fields()).toBe("a");
  await run("apply kinds --yes");
});

test("an outer revision that arrives long before the inner one is checked again", async () => {
  const modules = write(["a", "b", "c"]);
  await publishKind(await buildKind(modules.stack), client);
  await expect.poll(() => run("kinds status Stack"), patience).toContain("it fails for 1 of 1");
  await publishKind(await buildKind(modules.server), client);
  await expect.poll(fields, patience).toBe("abc");
});

test("in a folder with one kind, no command asks for it", async () => {
  folder.write("one/stack.ts", 'export { default } from "../kinds/a-stack.ts";');
  const one = join(folder.path, "one");
  await expect.poll(() => run("kinds status Stack"), patience).toContain("Complete");
  expect(await run("kinds render ../kinds/shop.yaml", 0, one)).toContain("kind: Server");
  expect(await run("kinds undo", 0, one)).toContain("Stack: revision");
  expect(await run("kinds resume", 2)).toContain("the kind is missing");
});
