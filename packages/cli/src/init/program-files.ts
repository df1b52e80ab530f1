import { importLine } from "@slipway/inputs/import";

const main = `import { Deployment } from "./imports/apps-v1.ts";
import { Namespace, Service } from "./imports/core-v1.ts";

const app = new App();
const shop = new Chart(app, "shop", { namespace: "shop" });
const labels = { app: "web" };

new Namespace(shop, "namespace", { metadata: { name: "shop" } });

new Deployment(shop, "web", {
  metadata: { name: "web" },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: "web", image: "nginx:1.29", ports: [{ containerPort: 80 }] }] },
    },
  },
});

new Service(shop, "service", {
  metadata: { name: "web" },
  spec: { selector: labels, ports: [{ port: 80 }] },
});

app.synth();
`;

const test = (command: string): string => `import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import { test } from "node:test";

const require = createRequire(import.meta.url);
const manifest = require.resolve("${command}/package.json");
const slipway = join(manifest, "..", require(manifest).bin.slipway);

test("the shop runs on more than one pod", () => {
  const args = [slipway, "synth", "main.ts", "--stdout", "--format", "json"];
  const { items } = JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
  const deployment = items.find(({ kind }) => kind === "Deployment");
  assert.ok(deployment.spec.replicas > 1);
});
`;

/** A program and its test, by file name. */
export function programFiles(core: string, command: string): [string, string][] {
  return [
    ["main.ts", importLine("{ App, Chart }", core) + main],
    ["main.test.mjs", test(command)],
  ];
}
