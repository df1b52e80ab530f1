import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";

let folder: string;
let cluster: TestCluster;
let server: Awaited<ReturnType<typeof serve>>;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-input-"));
  cluster = await startTestCluster();
  server = await serve(cluster.server.handle);
});
afterAll(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function slipway(line: string, content: string | Buffer, hasColors = false) {
  await writeFile(join(folder, "in.yaml"), content);
  const { host, stdout, stderr } = streams(folder);
  const flags = ["in.yaml", "--kubeconfig", server.kubeconfig, "-n", "default"];
  const code = await main([...line.split(" "), ...flags], { ...host, hasColors });
  return { code, out: stdout(), text: stdout() + stderr() };
}

const head = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n";
const json = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a"},"data":{"k":"1","k":"1"}}';
const role = (name: string) => `apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: ${name}\n`;

test.for<[string, string, string | Buffer, number, string]>([
  ["UTF-16", "diff", Buffer.from(`\ufeff${head}data: {k: grüezi}\r\n`, "utf16le"), 1, "k: grüezi"],
  [
    "CR line ends",
    "plan",
    `${head}---\n${head.replace("name: a", "name: b")}`.replaceAll("\n", "\r"),
    0,
    "2 to create",
  ],
  ["a no-break space after a key", "plan", head.replace("kind: ", "kind:\xa0"), 1, "2:6: this is a no-break space"],
  ["a no-break space in the only key", "plan", head.replace("name: ", "name:\xa0"), 1, "4:8: this is a no-break space"],
  ["no-break spaces as indentation", "plan", head.replace("  ", "\xa0\xa0"), 1, "4:1: this is a no-break space"],
  ["a Markdown fence", "plan", ["```yaml", head, "```"].join("\n"), 1, "1:1: this is a Markdown code fence"],
  ["an empty namespace", "plan", `${head}  namespace:\n`, 0, "ConfigMap/default/a"],
  ["a repeated value", "plan", `${head}data: {k: a, k: a}\n`, 0, "with the same value"],
  ["a repeated value in JSON", "plan", json, 0, "with the same value"],
  ["two values", "plan", `${head}data: {k: a, k: b}\n`, 1, "pass --allow-duplicate-keys"],
  ["two values in JSON", "plan", json.replace('"1"', '"2"'), 1, "pass --allow-duplicate-keys"],
  ["two values, allowed", "diff --allow-duplicate-keys", `${head}data: {k: a, k: b}\n`, 1, "k: b"],
  [
    "one cluster-scoped object in two namespaces",
    "plan",
    `${role("{name: r, namespace: a}")}---\n${role("{name: r, namespace: b}")}rules: []\n`,
    1,
    "2 rendered objects share one identity",
  ],
])("%s", async ([, line, content, code, text]) => {
  const result = await slipway(line, content);
  expect(result.text).toContain(text);
  expect(result.code).toBe(code);
});

test("a no-break space inside a block of text is no mistake", async () => {
  expect((await slipway("plan", `${head}data:\n  k: |\n    Prix:\xa05\n`)).text).not.toContain("no-break");
});

const escapes = role(String.raw`{name: "a\e[2J\x9b\rb"}`);

test.for(["plan", "diff", "plan -o name", "apply --yes", "status", "delete --yes"])(
  "%s prints control characters as text",
  async (line) => {
    const { text } = await slipway(line, escapes);
    expect(text).toContain(String.raw`a\u001b[2J\u009b\u000db`);
    expect(text).not.toMatch(/[^\P{Cc}\n]/u);
  },
);

test("JSON keeps its values, and our own colours pass", async () => {
  expect(JSON.stringify(JSON.parse((await slipway("plan -o json", escapes)).out))).toContain("\x9b");
  vi.stubEnv("FORCE_COLOR", "1");
  const { text } = await slipway("plan", escapes, true).finally(() => vi.unstubAllEnvs());
  expect(text).toContain("\x1b[32m+ ClusterRole/a\\u001b[2J");
});
