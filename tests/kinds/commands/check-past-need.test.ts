/** What `check` and `kinds render` do about code that only a cluster would let a render reach. */
import { basename, join } from "node:path";
import { main } from "@slipway/cli";
import { readInput } from "@slipway/inputs";
import { expect, test, vi } from "vitest";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";

vi.setConfig({ testTimeout: 60_000 });

const folder = kindFolder();
let count = 0;

/** A project with the kind Thing in `thing.ts`, where `body` begins in line 10. */
function project(body: string, spec = "z.object({})") {
  const name = `project-${count++}`;
  const cwd = join(folder.path, name);
  const write = (file: string, text: string) => folder.write(join(name, file), text);
  const kind = (file: string, kind: string, body: string) =>
    folder.kind(
      join(name, file),
      `kind: "${kind}", spec: ${spec}, status: z.object({ id: z.string().optional() }), reads: ["configmaps", "secrets", "services", "zones.cloud.example"],
      creates: ["configmaps", "services", "pods", "vpcs.cloud.example", "subnets.cloud.example", ...${kind === "Thing"} ? ["inners.acme.example"] : []],
      render(chart, { name, spec, config, observed, lookup, list }) {
        const add = (apiVersion, kind, rest) => new ApiObject(chart, kind, { apiVersion, kind, metadata: { name }, ...rest });
        const pod = (more) => add("v1", "Pod", { spec: { containers: [{ name: "main", image: "a", ...more }] } });
        ${body} }`,
      'import * as z from "zod"; import { annotate, need } from "slipway/kinds";',
    );
  kind("thing.ts", "Thing", body);
  write("order.yaml", "metadata: { name: shop }\napiVersion: acme.example/v1\nkind: Thing\n");
  const standIns = (...list: string[]) =>
    write("cloud.ts", `import { defineStandIn } from "slipway/testing";\nexport default [${list.join()}];`);
  async function run(...args: string[]) {
    const { host, stdout, stderr } = streams(cwd);
    const code = await main(args, host);
    return `${code} ${stderr()}${stdout()}`;
  }
  return { cwd, write, kind, standIns, run, check: (...flags: string[]) => run("check", "--strict", ...flags) };
}

const standIn = (kind: string, result: string) =>
  `defineStandIn({ apiVersion: "cloud.example/v1", kind: "${kind}" }, (live) => (${result}))`;
const vpc = standIn("Vpc", '{ status: { id: "vpc-1" } }');
const subnet = standIn(
  "Subnet",
  '{ objects: [{ apiVersion: "v1", kind: "Secret", metadata: { name: "net" }, stringData: { id: live.spec.vpc + "-a" } }] }',
);
const twoNeeds = `const vpc = need(observed(add("cloud.example/v1", "Vpc"))?.status?.id, "a network");
  observed(add("cloud.example/v1", "Subnet", { spec: { vpc } }));
  const id = atob(need(lookup("secrets", "net")?.data.id, "a subnet"));`;
const address = 'observed(add("v1", "Service", { spec: { ports: [{ port: 80 }] } }))?.spec.clusterIP';
const clean = /^0 \d+ objects .*0 warnings\n$/;

test("each stand-in leads check one need further, up to the mistake", async () => {
  const { check, run, standIns } = project(`${twoNeeds} pod({ envFrm: [] });`);
  expect(await check()).toMatch(/^0 thing\.ts:10:\d+: note: .*a network.*one for Vpc\..*\n.*some code was not checked/);
  standIns(vpc);
  expect(await check()).toMatch(/^0 thing\.ts:12:\d+: note: .*a subnet.*one for Subnet, .*lookup\("secrets", "net"\)/);
  standIns(vpc, subnet);
  expect(await check()).toMatch(/^1 warning: .*envFrm.*\n.*1 warning\n$/);
  expect(await run("check")).toMatch(/^0 warning/);
});

test("kinds render goes on with stand-ins, and prefers the objects of --observed", async () => {
  const { run, standIns, write } = project(`${twoNeeds} pod(); return { id };`);
  const render = (...flags: string[]) => run("kinds", "render", "order.yaml", ...flags);
  expect(await render()).toMatch(/^0 note: thing\.ts:10:.*stopped .*a network.*one for Vpc.*--observed/);
  standIns(vpc, subnet);
  expect(await render()).toMatch(/^0 note: stand-ins play.*id: vpc-1-a.*kind: Pod/s);
  write("live.yaml", "apiVersion: cloud.example/v1\nkind: Vpc\nmetadata: { name: shop }\nstatus: { id: mine }");
  expect(await render("--observed", "live.yaml")).toContain("id: mine-a");
});

test("a stand-in that is broken or does not help is named, and fails nothing", async () => {
  const { check, standIns } = project(twoNeeds);
  for (const [code, remedy] of [
    [standIn("Vpc", "live.no.such"), /^0 .*the stand-in for Vpc\/sample failed: .*such/],
    ["missing()", /^0 .*cloud\.ts: missing is not defined/],
    [standIn("Vpc", "{ status: { other: Math.random() } }"), /^0 .*return that value/],
  ] as const) {
    standIns(code);
    expect(await check()).toMatch(remedy);
  }
});

test("reading a kind to publish it uses no stand-in, and says nothing of a need", async () => {
  const { cwd, standIns } = project(`${twoNeeds} pod({ envFrm: [] });`);
  standIns(vpc, subnet);
  const warn = vi.fn();
  await readInput(["thing.ts"], { cwd, env: {}, interrupted: new AbortController().signal, warn });
  expect(warn).not.toHaveBeenCalled();
});

test("--all-kinds reads subfolders, and fails on unchecked code", async () => {
  const { check, kind, standIns } = project("");
  kind("teams/a/deep.ts", "Deep", twoNeeds);
  kind("node_modules/other/kind.ts", "Other", "pod({ envFrm: [] });");
  expect(await check("--all-kinds")).toMatch(/^1 teams.a.deep\.ts:\d+:\d+: warning: Deep is not checked/);
  expect(await check("--all-kinds", "--allow", "UNCHECKED_CODE")).toMatch(/^0 /);
  standIns(vpc, subnet);
  expect(await check("--all-kinds")).toMatch(clean);
});

test("a nested kind and a Service need no stand-in", async () => {
  const { check, kind } = project(
    'need(observed(add("acme.example/v1", "Inner"))?.status?.id, "an id"); pod({ envFrm: [] });',
  );
  kind("inner.ts", "Inner", `return { id: ${address} };`);
  expect(await check(".")).toMatch(/^1 warning: .*envFrm/);
});

test("a Namespace needs no stand-in", async () => {
  const { check, cwd } = project("");
  folder.kind(
    join(basename(cwd), "thing.ts"),
    `scope: "Cluster", creates: ["namespaces"], render(chart, { observed }) {
      const home = new ApiObject(chart, "home", { apiVersion: "v1", kind: "Namespace" });
      need(observed(home)?.status.phase, "its Namespace"); }`,
    'import { need } from "slipway/kinds";',
  );
  expect(await check("--all-kinds")).toMatch(clean);
});

test.for([
  ["a value of a stand-in is no mistake", `${twoNeeds} pod({ imagePullPolicy: id });`, clean],
  ["a crash after a need is one", `${twoNeeds} spec.no.such;`, /^1 warning: Thing fails .*thing\.ts:12/],
  ["so is an edit that stalls", `${twoNeeds} pod({ args: [String(spec.on)] });`, /^1 .*edit of spec\.on would stall/],
  ["a refused value is a stop", `${twoNeeds} if (id.length < 9) throw new Error("short");`, /^0 .*note: .*short/],
  ["a need for an optional field is passed", 'need(spec.zone, "a zone");', clean],
  ["a need in one branch is not", 'if (spec.on) need(config.store, "a store");', /^0 .*note: .*a store.*--config/],
] as const)("%s", async ([, body, result]) => {
  const { check, standIns } = project(body, "z.object({ on: z.boolean(), zone: z.string().optional() })");
  standIns(vpc, subnet);
  expect(await check()).toMatch(result);
});

const settings = 'const { level, image } = lookup("configmaps", "settings")?.data ?? {};';

test.for([
  [`${settings} pod({ image: undefined, workingDir: level });`, /^1 .*image/],
  [`${settings} return { ib: "a", id: level };`, /^1 .*status\.ib/],
  [`${settings} spec.no.such;`, /^1 warning: Thing fails/],
  [`${settings} pod(); annotate("Pod/*-worker", {});`, /^1 .*has no effect/],
  ['lookup("zones.cloud.example", "a"); return { ib: "a" };', /^1 .*status\.ib/],
  [`${settings} pod({ image });`, clean],
  ['pod({ ports: [{ containerPort: list("services")[0]?.spec.ports[0].port }] });', clean],
  ['pod({ image: lookup("zones.cloud.example", "a")?.spec.image });', clean],
  [`${settings} if (level !== "on") throw new Error("turn it on");`, /^0 thing\.ts:10:\d+: note: .*turn it on/],
] as const)("a lookup excuses only what it could change: %s", async ([body, result]) => {
  expect(await project(body).check()).toMatch(result);
});

test("a key that appears once a child is live is not missing", async () => {
  const env = '[{ name: "A", valueFrom: { configMapKeyRef: { name, key: "host" } } }]';
  const body = `add("v1", "ConfigMap", { data: { port: "80", host: ${address} } }); pod({ env: ${env} });`;
  expect(await project(body).check()).toMatch(clean);
});

test.for([
  {
    what: "a need that another spec gets round",
    body: `const ip = ${address}; if (!spec.host) { need(ip, "an address"); pod({ envFrm: [] }); }`,
    says: /^1 .*envFrm/,
  },
  {
    what: "a branch that fails on an empty lookup",
    body: 'if (spec.host) lookup("secrets", "ca").data;',
    says: /^0 thing\.ts:10.*not checked/,
  },
  {
    what: "a port that is picked by its name",
    body: 'pod({ ports: [{ containerPort: lookup("services", "db")?.spec.ports.find((each) => each.name === "pg")?.port }] });',
    says: clean,
  },
])("check is right about $what", async ({ body, says }) => {
  expect(await project(body, "z.object({ host: z.string().optional() })").check()).toMatch(says);
});

test.for([
  String.raw`z.object({ mail: z.email(), id: z.uuid(), net: z.cidrv4(), role: z.string().regex(/^arn:aws:iam::\d{12}:role\/.+$/).optional() })`,
  `z.object({ role: z.string() }).meta({ example: { role: "rare" }, "x-kubernetes-validations": [{ rule: "self.role == 'rare'" }] })`,
])("check makes up a spec for %s", async (spec) => {
  expect(await project("if (spec.role) pod({ envFrm: [] });", spec).check()).toMatch(/^1 warning: .*envFrm/);
});
