import { slipwayVersion } from "../version.ts";

const main = `import { App, Chart } from "@slipway/core";
import { Deployment } from "./imports/apps-v1.ts";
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

const test = `import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const slipway = fileURLToPath(new URL("dist/bin.js", import.meta.resolve("@slipway/cli/package.json")));

test("the shop runs on more than one pod", () => {
  const args = [slipway, "synth", "main.ts", "--stdout", "--format", "json"];
  const { items } = JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
  const deployment = items.find(({ kind }) => kind === "Deployment");
  assert.ok(deployment.spec.replicas > 1);
});
`;

const compilerOptions = {
  target: "ES2023",
  module: "nodenext",
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
  skipLibCheck: true,
};

/** The files of a new project, by name. */
export function projectFiles(name: string): ReadonlyMap<string, string> {
  const manifest = {
    name,
    private: true,
    type: "module",
    scripts: { synth: "slipway synth main.ts", test: "node --test" },
    dependencies: { "@slipway/core": `^${slipwayVersion}`, constructs: "^10.0.0" },
    devDependencies: { "@slipway/cli": `^${slipwayVersion}` },
  };
  return new Map([
    ["main.ts", main],
    ["main.test.mjs", test],
    ["package.json", formatJson(manifest)],
    ["tsconfig.json", formatJson({ compilerOptions, include: ["*.ts"] })],
  ]);
}

function formatJson(value: object): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
