/** The second promise: what a release has stored opens whole in this checkout. */

import { randomUUID } from "node:crypto";
import { cpSync, existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { runProgram } from "../../../testbed/src/index.ts";
import { isChosen } from "../../support/cases.ts";
import { HttpsClient } from "../../support/control-plane-process.ts";
import { linkPackages, makeFolder, writeFiles } from "../project.ts";
import { commandOf, ensureCheckout, releases, thisCheckout } from "../releases.ts";
import { startDev } from "../upgrade.ts";
import {
  applicationDefinition,
  bodies,
  customDefinition,
  definitions,
  fill,
  ownedBy,
  widget,
  widgets,
} from "./fill.ts";
import { keepingBodies, losesBodies } from "./keep-bodies.ts";
import { durable, expectGone, findLosses, readObjects, readRoutes, send } from "./server.ts";

const slipway = (checkout: string, cwd: string, ...args: string[]) =>
  runProgram(process.execPath, [commandOf(checkout), ...args], { cwd, env: { KUBECONFIG: "data/kubeconfig" } });

const providers = [{ aesgcm: { keys: [{ name: "test", secret: Buffer.alloc(32, 1).toString("base64") }] } }];
const member = (apiVersion: string, kind: string) => ({ apiVersion, kind, metadata: { name: "web" }, ...bodies[kind] });
const setFlags = ["--set=shop", "--namespace=shop", "--yes"];
const inputs = {
  "definitions/widgets.yaml": customDefinition("Widget", "Namespaced", ["v1", "v2"]),
  "definitions/gadgets.yaml": customDefinition("Gadget", "Cluster", ["v1"]),
  "encryption.yaml": {
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers }],
  },
  "set/config.json": member("v1", "ConfigMap"),
  "set/secret.json": member("v1", "Secret"),
  "set/service.json": member("v1", "Service"),
  "set/deployment.json": member("apps/v1", "Deployment"),
};

/** Reads the objects until the controllers have changed nothing between two readings. */
function readAtRest(client: HttpsClient): Promise<object> {
  let latest = {};
  const read = async () => {
    const previous = latest;
    latest = await readObjects(client);
    expect(latest).toEqual(previous);
    return latest;
  };
  return vi.waitFor(read, { timeout: 120_000, interval: 1000 });
}

async function expectWritable(client: HttpsClient, paths: readonly string[]): Promise<void> {
  const relabel = async (path: string) => {
    const object = await send(client, "GET", path);
    object.metadata.labels.team = "green";
    return (await send(client, "PUT", path, object)).metadata.labels.team;
  };
  // A controller may write in between.
  for (const path of paths) await expect.poll(() => relabel(path), { message: path }).toBe("green");
}

async function expectDeletionsEnd(client: HttpsClient, paths: readonly string[]): Promise<void> {
  for (const path of paths.filter((each) => each.endsWith("/held")))
    await send(client, "PATCH", path, { metadata: { finalizers: null } });
  await send(client, "DELETE", `${widgets}/owner`);
  for (const path of [`${widgets}/deleted`, `${widgets}/held`, `${widgets}/child`, "/api/v1/namespaces/leaving"])
    await expectGone(client, path);
}

async function expectSetOwned(client: HttpsClient, cwd: string): Promise<void> {
  expect(await slipway(thisCheckout, cwd, "apply", "set", ...setFlags)).toMatch(/\b4 unchanged/);
  rmSync(join(cwd, "set/secret.json"));
  writeFiles(cwd, {
    "set/config.json": { ...inputs["set/config.json"], data: { text: "new" }, binaryData: undefined },
  });
  await slipway(thisCheckout, cwd, "apply", "set", ...setFlags);
  const { data, binaryData } = await send(client, "GET", "/api/v1/namespaces/shop/configmaps/web");
  expect([data, binaryData]).toEqual([{ text: "new" }, undefined]);
  await expectGone(client, "/api/v1/namespaces/shop/secrets/web");
  await slipway(thisCheckout, cwd, "delete", ...setFlags);
  await expectGone(client, "/api/v1/namespaces/shop/services/web");
}

describe.for(releases.filter(isChosen))("%s", (commit) => {
  /** The first release had neither sets nor encryption. */
  const isFirst = commit === releases[0];

  test.for(["SIGINT", "SIGKILL"] as const)("its data folder opens whole after %s", async (signal) => {
    const [release, cwd] = [await ensureCheckout(commit), makeFolder()];
    const copying = { recursive: true, dereference: true };
    cpSync(join(release, "examples/platform/definitions"), join(cwd, "definitions"), copying);
    writeFiles(cwd, inputs);
    const flags = ["--definitions=definitions"];
    if (signal === "SIGKILL" && !isFirst) flags.push("--encryption-provider-config=encryption.yaml");
    const old = await startDev(release, cwd, flags, { nodeFlags: losesBodies.includes(commit) ? [keepingBodies] : [] });
    const created = await fill(old.client);
    if (!isFirst) await slipway(release, cwd, "apply", "set", ...setFlags);
    const [routes, objects] = [await readRoutes(old.client), await readAtRest(old.client)];
    expect(Object.keys(objects)).toEqual(expect.arrayContaining(created));
    const kubeconfig = readFileSync(join(cwd, "data/kubeconfig"), "utf8");
    await old.stop(signal);

    const { url } = await startDev(thisCheckout, cwd, flags);
    writeFiles(cwd, { "old-kubeconfig": kubeconfig.replace(old.url, url) });
    const client = await HttpsClient.fromKubeconfig(join(cwd, "old-kubeconfig"));
    onTestFinished(() => client.close());
    // Once the garbage collector has taken a new orphan, it has had its chance to make a mistake.
    await send(client, "POST", widgets, widget("orphan", ownedBy("nobody", randomUUID())));
    await expectGone(client, `${widgets}/orphan`);
    const served = new Set(await readRoutes(client));
    expect(routes.filter((route) => !served.has(route))).toEqual([]);
    expect(findLosses(objects, await readAtRest(client))).toEqual([]);
    await expectWritable(client, created);
    await expectDeletionsEnd(client, created);
    if (!isFirst) await expectSetOwned(client, cwd);
  });

  test("a start without flags keeps a user's definition, although an example has its name", async () => {
    const cwd = makeFolder();
    writeFiles(cwd, { "own/redis.yaml": applicationDefinition("Redis", "redises") });
    const redises = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/redises";
    const read = (client: HttpsClient) =>
      Promise.all([`${definitions}/redis`, `${redises}/cache`].map((path) => send(client, "GET", path).then(durable)));
    const old = await startDev(await ensureCheckout(commit), cwd, ["--definitions=own"]);
    const redis = { apiVersion: "apps.cozystack.io/v1alpha1", kind: "Redis", metadata: { name: "cache" } };
    await send(old.client, "POST", redises, { ...redis, spec: { size: "1Gi" } });
    const before = await read(old.client);
    await old.stop("SIGINT");
    const { client } = await startDev(thisCheckout, cwd, []);
    expect(findLosses(before, await read(client))).toEqual([]);
  });

  test("synth writes the same bytes into its output folder, and removes only its own files", async () => {
    const cwd = makeFolder();
    const synth = (checkout: string, charts: readonly string[], ...flags: string[]) => {
      const program = `import { ApiObject, App, Chart } from "@slipway/core";
        const app = new App();
        for (const name of ${JSON.stringify(charts)})
          new ApiObject(new Chart(app, name), "settings", { apiVersion: "v1", kind: "ConfigMap", data: { a: "on", b: "010", c: "ü\\n" } });
        app.synth();`;
      writeFiles(cwd, { "main.ts": program });
      linkPackages(cwd, checkout);
      return slipway(checkout, cwd, "synth", "main.ts", "-o", "out", ...flags);
    };
    await synth(await ensureCheckout(commit), ["a", "b"]);
    writeFiles(cwd, { "out/mine.yaml": "# written by hand\n" });
    const bytes = readFileSync(join(cwd, "out/a.k8s.yaml"));
    await synth(thisCheckout, ["a", "b"], "--check");
    await synth(thisCheckout, ["a"]);
    expect(readFileSync(join(cwd, "out/a.k8s.yaml"))).toEqual(bytes);
    expect(["b.k8s.yaml", "mine.yaml"].filter((name) => existsSync(join(cwd, "out", name)))).toEqual(["mine.yaml"]);
  });
});
