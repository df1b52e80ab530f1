import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
const shop = join(import.meta.dirname, "../tenants/shop.ts");
const page = "acme.example/shop.md";
folder.write(
  "typo.yaml",
  "{ apiVersion: acme.example/v1, kind: Shop, metadata: { name: a }, spec: { host: a.apps.example, teir: paid } }",
);
folder.kind("kinds/thing.ts", "");

/** Resolves to the exit code and all that the command has printed. */
async function run(line: string, ...paths: string[]): Promise<string> {
  const { host, stdout, stderr } = streams(folder.path);
  return `${await main([...line.split(" "), ...paths], host)} ${stdout()}${stderr()}`;
}

function filesIn(name: string): Record<string, string> {
  const paths = readdirSync(join(folder.path, name), { recursive: true, encoding: "utf8" }).filter((path) =>
    /\.(?:md|json|yaml)$/.test(path),
  );
  return Object.fromEntries(paths.sort().map((path) => [path, readFileSync(join(folder.path, name, path), "utf8")]));
}

beforeAll(async () => {
  expect(await run("kinds schemas", shop)).toMatch(/^0 .*schemas: 4 files, 4 new\n$/s);
  // synth loads libraries with require, which cannot read the sources.
  const command = join(import.meta.dirname, "../../packages/cli/dist/bin.js");
  execFileSync(process.execPath, [command, "synth", shop, "-o", "published"], { cwd: folder.path, stdio: "pipe" });
});

test("a kind gets a CRD, a schema for each version and a page with a valid example, without its code or config", async () => {
  const files = filesIn("schemas");
  expect(Object.keys(files)).toEqual([
    page,
    "acme.example/shop_v1.json",
    "acme.example/shop_v1alpha1.json",
    "crds/shops.acme.example.yaml",
  ]);
  expect(Object.values(files).join()).not.toMatch(/platform-only|code-only|bundle/);
  const withoutKubernetesTexts = files[page]?.replaceAll(/^\| `spec\.sidecar\..*\n/gm, "");
  await expect(withoutKubernetesTexts).toMatchFileSnapshot("golden/shop.md");
  folder.write("example.yaml", /```yaml\n(.*?)```/s.exec(files[page] ?? "")?.[1] ?? "");
  expect(await run("check --strict example.yaml schemas/crds")).toMatch(/^0 .*2 objects/);
});

test("check takes the folder, and the output of synth as a folder or a file", async () => {
  const file = folder.write("published.yaml", Object.values(filesIn("published")).join("---\n"));
  for (const source of ["schemas", "published", file]) {
    const output = await run("check typo.yaml --schemas", source);
    expect(output).toMatch(/^1 .*spec\.teir: there is no such field/s);
    expect(output).not.toContain("warning:");
  }
});

test("check says why a JSON Schema or a malformed KindDefinition defines nothing", async () => {
  expect(await run("check typo.yaml --schemas schemas/acme.example")).toContain("pass the whole folder");
  folder.write(
    "half.yaml",
    "{ apiVersion: kinds.slipway/v1alpha1, kind: KindDefinition, metadata: { name: a }, spec: { kind: Shop } }",
  );
  expect(await run("check typo.yaml --schemas half.yaml")).toContain("skipped this KindDefinition, because it needs");
});

test("check does not pass an object whose schema it cannot read", async () => {
  const crd = filesIn("schemas")["crds/shops.acme.example.yaml"] ?? "";
  folder.write("edited.yaml", crd.replaceAll("maximum: 20", 'maximum: "20"'));
  expect(await run("check --strict typo.yaml --schemas edited.yaml")).toMatch(
    /^1 .*no Shop .* was validated.*maximum: .*must be a number/s,
  );
});

test("--check shows what a run would change, and a run removes only its own files", async () => {
  folder.write("out/acme.example/notes.md", "mine");
  await run("kinds schemas -o out kinds", shop);
  const before = filesIn("out");
  expect(await run("kinds schemas -o out --check", shop, "kinds")).toBe("0 out: up to date, 7 files\n");
  expect(await run("kinds schemas -o out --check")).toMatch(
    /^1 .*\n-# Shop\n.*4 obsolete files to remove\. Run slipway kinds schemas without --check/s,
  );
  expect(filesIn("out")).toEqual(before);
  expect(await run("kinds schemas -o out")).toContain("4 obsolete files removed");
  expect(Object.keys(filesIn("out"))).toEqual(Object.keys(before).filter((name) => !name.includes("shop")));
});

test("it refuses somebody else's file, the folder of synth, two sources, and two modules of one kind", async () => {
  folder.write(`taken/${page}`, "mine");
  expect(await run("kinds schemas -o taken", shop)).toMatch(/^1 .*shop\.md is in the way/);
  expect(filesIn("taken")).toEqual({ [page]: "mine" });
  expect(await run("kinds schemas -o published")).toMatch(/^1 .*holds the output of slipway synth/);
  expect(await run("kinds schemas kinds --cluster")).toMatch(/^2 .*either from modules or from a cluster/);
  expect(await run("kinds schemas kinds", folder.kind("more/twin/thing.ts", ""))).toMatch(
    /^2 .*defines things\.acme\.example too/,
  );
});

test("a page has the actions whose names are computed, and none from unused code or another function called action", async () => {
  const module = folder.kind(
    "more/tasks/thing.ts",
    `render(chart) { for (const name of ["dump", "vacuum"]) offer(action(chart, name), name); action(chart, "other"); }`,
    `import { action as offer } from "slipway/kinds"; function unused(job) { offer(job, "unused"); }
    function action(chart, name) { return new ApiObject(chart, name, { apiVersion: "batch/v1", kind: "Job", metadata: { name } }); }`,
  );
  expect(await run("kinds schemas -o tasks", module)).toMatch(/^0 /);
  const text = filesIn("tasks")["acme.example/thing.md"];
  expect(text?.match(/(?<=slipway\/run-)\w+/g)).toEqual(["dump", "vacuum"]);
  expect(text).toContain("there may be others");
});

test("a cluster gives its administrator the project's files, and a user without rights the same fields", async () => {
  await using cluster = await startTestCluster({ definitions: [shop], roles: true });
  let isDown = false;
  await using server = await serve((request) =>
    cluster.server.handle(
      isDown ? { ...request, url: request.url.replace("/openapi/v3/apis/acme", "/openapi/v3/apis/gone") } : request,
    ),
  );
  expect(await run("kinds schemas --check --kubeconfig", server.kubeconfig)).toBe("0 schemas: up to date, 4 files\n");

  const kubeconfig = parse(readFileSync(server.kubeconfig, "utf8"));
  kubeconfig.users[0].user.as = "ann";
  const ann = folder.write("ann.json", JSON.stringify(kubeconfig));
  expect(await run("kinds schemas -o ann --kubeconfig", ann)).toMatch(/^0 .*leave out the actions/s);
  const files = filesIn("ann");
  const specIn = (some: typeof files): unknown => JSON.parse(some["acme.example/shop_v1.json"] ?? "").properties.spec;
  expect(Object.keys(files)).toEqual(Object.keys(filesIn("schemas")));
  expect(specIn(files)).toEqual(specIn(filesIn("schemas")));
  expect(await run("check --strict ann/crds")).toMatch(/^0 /);
  expect(await run("check typo.yaml --schemas ann")).toMatch(/^1 .*spec\.teir/s);

  isDown = true;
  expect(await run("kinds schemas -o ann --kubeconfig", ann)).toMatch(/^1 .*acme\.example: the cluster does not give/s);
  expect(filesIn("ann")).toEqual(files);
});
