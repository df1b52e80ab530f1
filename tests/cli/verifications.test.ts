/** What the commands say about verifications, with Jobs that the simulated node runs. */
import { refOf } from "@slipway/objects/cluster";
import { expect, onTestFinished, test } from "vitest";
import { configMap, kindCluster } from "./kind-cluster.ts";

const { folder, client, clock, run, order, valueIn } = await kindCluster();

const head = `import { action, hook, verify } from "slipway/kinds";
const job = (chart, name, id, script) => new ApiObject(chart, id, { apiVersion: "batch/v1", kind: "Job", metadata: { name: name + "-" + id },
  spec: { backoffLimit: 0, template: { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "busybox", command: ["sh", "-c", script] }] } } } });`;
const module = (kind: string, body: string, ...creates: string[]) =>
  folder.numberedKind(
    kind,
    `kind: "${kind}", creates: ${JSON.stringify(["configmaps", "jobs.batch", ...creates])}, render(chart, { name }) { ${body} }`,
    head,
  );
const job = (id: string, script = "exit 0") => `job(chart, name, "${id}", "${script}")`;
const nest = (kind: string) =>
  `new ApiObject(chart, "inner", { apiVersion: "acme.example/v1", kind: "${kind}", metadata: { name }, spec: {} });`;
const apply = (code: number, set: string, ...modules: string[]) =>
  run(code, "apply", ...modules, "--set", set, "--yes");

test("a failure stops apply with the Job's last lines, and an undo verifies again", async () => {
  const front = (value: string, script?: string) =>
    module("Front", `${configMap("name", `"${value}"`)} verify(${job("request", script)});`);
  const site = module("Site", nest("Front"), "fronts.acme.example");
  await apply(0, "site", site, front("old"));
  for (const name of ["a", "b"]) await order("Site", name);
  expect(await run(0, "kinds", "run", "site/a", "verify")).toContain("Front/default/a: verify.request succeeded");

  const output = await apply(1, "site", site, front("new", "echo it answers 404; exit 1"));
  expect(output).toContain("Verification\n  Front: verify.request has to pass after each move (2 instances)");
  expect(output).toMatch(/verify.request passed before the move, and fails now.*it answers 404/s);
  expect([await valueIn("a"), await valueIn("b")]).toEqual(["new", "old"]);
  expect(await run(1, "kinds", "run", "site/a", "verify")).toContain("it answers 404");
  const bare = module("Front", configMap("name", '"new"'));
  expect(await run(1, "plan", site, bare, "--set", "site", "--strict")).toContain("is removed although it fails");
  expect(await run(0, "kinds", "undo", "Front")).toContain("Front/default/a: verify.request succeeded");
}, 120_000);

test("a plan says that only readiness verifies, and what has changed or is a test but will not run", async () => {
  const store = (value: string) =>
    module(
      "Store",
      `${configMap("name", `"${value}"`)} hook(${job("dump", `echo ${value}`)}, "pre-delete"); action(${job("load", `echo ${value}`)}, "restore"); action(${job("same")}, "same");`,
    );
  const shop = module("Shop", `${nest("Store")} hook(${job("smoke")}, "post-upgrade");`, "stores.acme.example");
  await apply(0, "shop", shop, store("old"));
  await order("Shop", "c");
  const plan = await run(0, "plan", shop, store("new"), "--set", "shop");
  expect(plan.split("\nVerification\n")[1]?.split("\n", 4)).toEqual([
    expect.stringContaining("Only readiness verifies this release"),
    "  Store: the action restore has changed, and will not run in this release (1 instance)",
    "  Store: the pre-delete hook Job/c-dump has changed, and will not run in this release (1 instance)",
    expect.stringContaining("Shop: the post-upgrade hook Job/c-smoke will not run"),
  ]);
}, 60_000);

test.for([
  ["count/jobs.batch", "Tight"],
  ["pods", "Full"],
])(
  "a tree whose quota of %s refuses the run waits, and holds up nobody",
  { timeout: 120_000 },
  async ([counter = "", kind = ""]) => {
    const name = kind.toLowerCase();
    const namespace = `a-${name}`;
    const code = (value: string) => module(kind, `${configMap("name", `"${value}"`)} verify(${job("request")});`);
    await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    const quota = await client.create({
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name, namespace },
      spec: { hard: { [counter]: "0" } },
    });
    await apply(0, name, code("old"));
    for (const each of [namespace, "default"]) await order(kind, name, {}, each);
    const haste = setInterval(() => clock.advance(1_000), 100);
    onTestFinished(() => clearInterval(haste));
    expect(await apply(0, name, code("new"))).toMatch(/waits for a result of verify.request .*exceeded quota/);
    expect([await valueIn(name, namespace), await valueIn(name)]).toEqual(["old", "new"]);
    await client.delete(refOf(quota));
    await expect.poll(() => valueIn(name, namespace), { timeout: 90_000 }).toBe("new");
  },
);
