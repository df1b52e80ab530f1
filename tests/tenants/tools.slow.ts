/** The real YAML language server and the real kubeconform read what `slipway kinds schemas` writes. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { formatYamlDocument, type JsonObject, mergePatch } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";
import { type Editor, openEditor } from "./language-server.ts";

// The globs of `yaml.schemas` match nothing below a folder whose name begins with a dot, such as our cache.
const folder = mkdtempSync(join(tmpdir(), "slipway-tenant-"));
afterAll(() => rmSync(folder, { recursive: true }));
const slipway = (...args: string[]): Promise<number> => main(args, streams(folder).host);
const modeline = (version: string): string =>
  `# yaml-language-server: $schema=schemas/acme.example/shop_${version}.json\n`;
const head = "apiVersion: acme.example/v1\nkind: Shop\nmetadata: { name: one }\nspec:\n  host: a.apps.example\n";

let editor: Editor;
beforeAll(async () => {
  expect(await slipway("kinds", "schemas", join(import.meta.dirname, "shop.ts"))).toBe(0);
  editor = await openEditor(folder, { "./schemas/acme.example/shop_v1.json": "shops/*.yaml" });
});
afterAll(() => editor[Symbol.dispose]());

/** A location of our own replaces kubeconform's default, which is on the internet. */
function kubeconform(input: string): string {
  const location = "schemas/{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json";
  const { status, stdout, error } = spawnSync("kubeconform", ["-summary", "-schema-location", location], {
    cwd: folder,
    input,
    encoding: "utf8",
  });
  if (error !== undefined) throw error;
  return `${status} ${stdout}`;
}

test("the editor completes a field and a value, and offers no former name", async () => {
  await editor.open("field.yaml", `${modeline("v1")}${head}  repl`);
  const fields = await editor.complete("field.yaml", 7, 7);
  expect(fields).toContain("replicas");
  expect(fields).not.toContain("replicaCount");
  await editor.open("value.yaml", `${modeline("v1")}${head}  tier: `);
  expect(await editor.complete("value.yaml", 7, 9)).toEqual(expect.arrayContaining(["free", "paid"]));
});

test("the editor marks a typo at its line, and kubeconform refuses it", async () => {
  const text = `${head}  replcias: 3\n`;
  expect(await editor.open("shops/typo.yaml", text)).toEqual(["6: Property replcias is not allowed."]);
  expect(kubeconform(text)).toMatch(/^1 .*'replcias' not allowed/);
});

test("a former version and a former name are valid, and the editor names their successors", async () => {
  const text = modeline("v1alpha1") + head.replace("/v1", "/v1alpha1").replace("host", "hostname");
  expect(kubeconform(text)).toMatch(/^0 .* Valid: 1,/);
  expect(await editor.open("former.yaml", text)).toEqual([
    expect.stringMatching(/^2: .*use acme.example\/v1 Shop/),
    "6: Use spec.host.",
  ]);
});

test.for(["namespace: one", "name: My_Shop"])("both tools refuse the metadata { %s }", async (metadata) => {
  const text = modeline("v1") + head.replace("name: one", metadata);
  expect(kubeconform(text)).toMatch(/^1 .* Invalid: 1,/s);
  expect(await editor.open(`${metadata.replace(": ", "-")}.yaml`, text)).toEqual([expect.stringMatching(/^4: /)]);
});

test("both tools read yes as a boolean", async () => {
  const text = `${head}  values: { debug: yes }\n`;
  expect(kubeconform(text)).toMatch(/^0 .* Valid: 1,/);
  expect(await editor.open("shops/yes.yaml", text)).toEqual([]);
});

const shop = { apiVersion: "acme.example/v1", kind: "Shop", metadata: { name: "one" } };

test.for<[string, boolean, JsonObject, JsonObject?]>([
  ["only the required field", true, {}],
  ["a missing field", false, { host: undefined }],
  ["an int-or-string as a number", true, { port: 80 }],
  ["an int-or-string as text", true, { port: "http" }],
  ["an int-or-string as a fraction", false, { port: 1.5 }],
  ["null for a default, and where it is allowed", true, { tier: null, notes: [null] }],
  ["null in a field that is merely optional", false, { share: null }],
  ["formats that other tools read differently", true, { address: "::ffff:192.0.2.1", timeout: "30s" }],
  ["fields that are named like keywords", true, { properties: { required: "a-b" } }],
  ["a text that does not fit a pattern with an escaped hyphen", false, { properties: { required: "a!" } }],
  ["an exclusive bound", false, { share: 1 }],
  ["a value within its bounds", true, { share: 0.5, replicas: 20 }],
  ["a text that fits a pattern beyond ASCII", true, { greeting: "привет" }],
  ["a text that does not fit it", false, { greeting: "hello" }],
  ["any field in an open object", true, { values: { any: { thing: 1 } } }],
  ["a wrong type in an open object", false, { values: { debug: 1 } }],
  ["a typo in the entry of a map", false, { limits: { web: { cpu: 1, cups: 1 } } }],
  ["one of Kubernetes' types", true, { sidecar: { name: "a", resources: { limits: { cpu: 1, memory: "1Gi" } } } }],
  ["a typo in one of Kubernetes' types", false, { sidecar: { name: "a", resources: { limts: {} } } }],
  ["an object from a cluster", true, {}, { metadata: { uid: "1", generation: 2 }, status: { url: "a" } }],
  ["a typo in the metadata", false, {}, { metadata: { lables: { a: "b" } } }],
  ["a label that is no text", false, {}, { metadata: { labels: { a: 1 } } }],
  ["a name that is too long", false, {}, { metadata: { name: "a".repeat(21) } }],
  ["a field beside the spec", false, {}, { replicas: 1 }],
])("both tools agree with slipway check on %s", async ([title, isValid, spec, patch = {}]) => {
  const name = `${title.replaceAll(/\W/g, "-")}.yaml`;
  const text =
    modeline("v1") + formatYamlDocument(mergePatch({ ...shop, spec: { host: "a.apps.example", ...spec } }, patch));
  writeFileSync(join(folder, name), text);
  expect(await slipway("check", name, "--schemas", "schemas")).toBe(isValid ? 0 : 1);
  expect(kubeconform(text)).toMatch(isValid ? /^0 .* Valid: 1,/ : /^1 .* Invalid: 1,/s);
  const marks = await editor.open(name, text);
  expect(marks.length === 0, marks.join("\n")).toBe(isValid);
});
