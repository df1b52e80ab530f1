/** Records a fixture with a release itself: `npm run tool -- compat/data COMMIT`. */
import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { JsonObject } from "@slipway/objects";
import { startEtcd } from "../../testbed/src/index.ts";
import { type HttpsClient, startProcess } from "../support/control-plane-process.ts";
import { type Fixture, writeFixture } from "./data-fixture.ts";
import { children, historyCommands, kindCommands, kindInputs, page } from "./data-kind-inputs.ts";
import { ensureCheckout, releases } from "./releases.ts";

const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

function crd(group: string, kind: string, name?: string): JsonObject {
  const plural = `${kind.toLowerCase()}s`;
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: open } }];
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: name ?? `${plural}.${group}` },
    spec: { group, scope: "Namespaced", names: { kind, plural }, versions },
  };
}

function applicationDefinition(kind: string, plural: string): JsonObject {
  const name = kind.toLowerCase();
  const chartRef = { kind: "ExternalArtifact", name, namespace: "cozy-system" };
  return {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name },
    spec: {
      application: { kind, plural, singular: name, openAPISchema: JSON.stringify(open) },
      release: { prefix: `${name}-`, chartRef },
    },
  };
}

/** Kubernetes refuses these definitions. Only the first release accepted them. */
const laxKinds = [
  ["shop", "Cart"],
  ["shop.k8s.io", "Order"],
  ["example.com", "Invoice", "bills"],
] as const;

const key = { name: "fixture", secret: Buffer.alloc(32, 1).toString("base64") };
const inputs = {
  "definitions/widgets.yaml": crd("example.com", "Widget"),
  "definitions/redis.yaml": applicationDefinition("Redis", "redises"),
  "definitions/greeting.yaml": applicationDefinition("Greeting", "greetings"),
  "set/settings.json": {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "settings" },
    data: { a: "1", b: "2" },
  },
  "set/token.json": { apiVersion: "v1", kind: "Secret", metadata: { name: "token" }, stringData: { token: "ü" } },
  "encryption.yaml": {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys: [key] } }] }],
  },
  "main.ts": `import { ApiObject, App, Chart } from "@slipway/core";
const app = new App();
for (const name of ["kept", "dropped"]) {
  const data = { a: "on", b: "010", c: "ü\\n" };
  new ApiObject(new Chart(app, name), "settings", { apiVersion: "v1", kind: "ConfigMap", data });
}
app.synth();
`,
};

const at = (apiVersion: string, plural: string): string =>
  `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/tenant-root/${plural}`;

/** Returns the paths of the objects that stay. */
async function fill(client: HttpsClient, isFirstRelease: boolean): Promise<string[]> {
  const paths: string[] = [];
  async function send(...request: Parameters<HttpsClient["send"]>) {
    const { status, text, body } = await client.send(...request);
    if (status >= 300) throw new Error(`${request[0]} ${request[1]}: ${text}`);
    return body;
  }
  async function create(apiVersion: string, kind: string, metadata: JsonObject, rest: JsonObject = {}) {
    const path = at(apiVersion, kind === "Redis" ? "redises" : `${kind.toLowerCase()}s`);
    const { name, uid } = (await send("POST", `${path}?fieldManager=author`, { apiVersion, kind, metadata, ...rest }))
      .metadata;
    paths.push(`${path}/${name}`);
    return { apiVersion, kind, name, uid };
  }
  const widget = (metadata: JsonObject) => create("example.com/v1", "Widget", metadata, { spec: { text: "ü 😀" } });
  const widgets = at("example.com/v1", "widgets");
  const applications = "apps.cozystack.io/v1alpha1";

  await create("v1", "Secret", { name: "password" }, { data: { binary: "AP8A/w==" } });
  const cache = await create(applications, "Redis", { name: "cache" }, { spec: { size: "1Gi" } });
  await create(applications, "Greeting", { name: "hello" }, { spec: { to: "world" } });
  const owner = await widget({ name: "owner" });
  await widget({ name: "child", ownerReferences: [owner] });
  await widget({ name: "child-of-cache", ownerReferences: [cache] });
  const held = await widget({ name: "held", finalizers: ["example.com/hold"] });
  const gone = await widget({ name: "gone" });
  paths.pop();
  await widget({ name: "orphan", ownerReferences: [gone] });
  await widget({ name: "orphan-of-held", ownerReferences: [held] });
  await widget({ name: "orphan-in-part", ownerReferences: [gone, owner] });
  for (const { name } of [gone, held]) await send("DELETE", `${widgets}/${name}?propagationPolicy=Orphan`);
  const definitions = "/apis/cozystack.io/v1alpha1/applicationdefinitions";
  paths.push(`${definitions}/redis`);
  if (isFirstRelease) {
    for (const [group, kind] of laxKinds) await create(`${group}/v1`, kind, { name: "first" }, { spec: { total: 3 } });
    return paths;
  }
  // A deleted definition is saved while it has applications.
  await send("DELETE", `${definitions}/greeting`);
  const saved = "/api/v1/namespaces/kube-system/secrets/saved-definition.greeting";
  const isSettled = async (): Promise<boolean> =>
    (await client.send("GET", saved)).status === 200 && !(await client.send("GET", widgets)).text.includes('"orphan"]');
  while (!(await isSettled())) await sleep(100);
  return [...paths, saved];
}

export async function main([release = ""]: readonly string[]): Promise<number> {
  if (!releases.includes(release)) {
    process.stderr.write(`Name one of ${releases.join(", ")}. Add a new release to tests/compat/releases.ts first.\n`);
    return 2;
  }
  const checkout = await ensureCheckout(release);
  const cwd = mkdtempSync(join(tmpdir(), "slipway-fixture-"));
  const bin = resolve(checkout, "packages/cli/dist/bin.js");
  const slipway = (...args: string[]) => execFileSync(process.execPath, [bin, ...args], { cwd, encoding: "utf8" });
  const isFirstRelease = !slipway("dev", "--help").includes("--storage");
  const hasKinds = /^\s+kinds\b/m.test(slipway("--help"));
  const lax = laxKinds.map(([group, kind, name]) => [`definitions/${kind}.yaml`, crd(group, kind, name)] as const);
  for (const [path, content] of [
    ...Object.entries({ ...inputs, ...(hasKinds && kindInputs) }),
    ...(isFirstRelease ? lax : []),
  ]) {
    if (isFirstRelease && /^(set|encryption)/.test(path)) continue;
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), typeof content === "string" ? content : JSON.stringify(content));
  }
  const flags = isFirstRelease ? [] : ["--encryption-provider-config", "encryption.yaml"];

  const start = (options: readonly string[]) =>
    startProcess(process.execPath, [bin, "dev", "--port", "0", "--definitions", "definitions", ...flags, ...options], {
      cwd,
    });
  function runAll(commands: readonly string[], kubeconfig: string): void {
    for (const command of commands) slipway(...command.split(" "), "--kubeconfig", kubeconfig);
  }

  async function run(...storage: string[]): Promise<Fixture["served"]> {
    const { client, kubeconfig, stop } = await start(storage);
    try {
      const paths = await fill(client, isFirstRelease);
      if (!isFirstRelease) runAll(["apply set --set shop -n default --yes"], kubeconfig);
      if (hasKinds) {
        runAll(kindCommands, kubeconfig);
        paths.push(page, ...children);
      }
      return Object.fromEntries(
        await Promise.all(paths.map(async (path) => [path, (await client.send("GET", path)).body])),
      );
    } finally {
      await stop("SIGINT");
    }
  }

  async function recordHistory(): Promise<void> {
    const { kubeconfig, stop } = await start(["--data", "data", "--workloads", "none"]);
    try {
      runAll(historyCommands, kubeconfig);
    } finally {
      await stop("SIGINT");
    }
  }

  async function runOnEtcd(): Promise<NonNullable<Fixture["etcd"]>> {
    await using etcd = await startEtcd();
    const served = await run("--data", "member", "--storage", `etcd://${etcd.endpoints[0]}`);
    const body = JSON.stringify({ key: btoa("\0"), range_end: btoa("\0") });
    const response = await fetch(`http://${etcd.endpoints[0]}/v3/kv/range`, { method: "POST", body });
    const { kvs } = (await response.json()) as { kvs: { key: string; value: string }[] };
    return { served, pairs: kvs.map(({ key, value }) => ({ key, value })) };
  }

  try {
    symlinkSync(resolve(checkout, "node_modules"), join(cwd, "node_modules"), "junction");
    const served = await run("--data", "data");
    if (hasKinds) await recordHistory();
    const etcd = isFirstRelease ? {} : { etcd: await runOnEtcd() };
    slipway("synth", "main.ts", "-o", "out");
    // Certificates expire, and would make the tests depend on the date.
    for (const path of ["node_modules", "member", "data/certificates", "data/kubeconfig", "data/reserve"]) {
      rmSync(join(cwd, path), { recursive: true, force: true });
    }
    const files = readdirSync(cwd, { recursive: true, encoding: "utf8" })
      .filter((path) => statSync(join(cwd, path)).isFile())
      .map((path) => [path, readFileSync(join(cwd, path), "base64")]);
    writeFixture(release, { files: Object.fromEntries(files), flags, served, ...etcd });
    return 0;
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
