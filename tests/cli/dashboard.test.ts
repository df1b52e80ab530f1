/** The dashboard's server. Its page needs a browser, and is tested elsewhere. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { main } from "@slipway/cli";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type DevRun, type ServingRun, startDev, startServing, streams } from "../support/dev-run.ts";

const definition = resolve(import.meta.dirname, "../../examples/platform/definitions/redis.yaml");
const redises = "/apis/apps.cozystack.io/v1alpha1/namespaces/tenant-root/redises";
const query = "kind=apps.cozystack.io/v1alpha1/Redis&namespace=tenant-root";
const redis = (name: string) => ({
  apiVersion: "apps.cozystack.io/v1alpha1",
  kind: "Redis",
  metadata: { name },
  spec: {},
});

let folder: string;
let dev: DevRun;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-dashboard-"));
  dev = await startDev(folder, ["--definitions", definition]);
});
afterAll(async () => {
  await dev[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

const linkOf = (run: ServingRun) => new URL(/Dashboard: (\S+)/.exec(run.stdout())?.[1] ?? "");
const tokenOf = (run: ServingRun) => linkOf(run).hash.replace("#token=", "");
const serve = (...args: string[]) =>
  startServing(
    folder,
    ["dashboard", "--port=0", `--kubeconfig=${join(folder, ".slipway/kubeconfig")}`, ...args],
    "Dashboard:",
  );

async function open(run: ServingRun, path: string, headers = {}, body?: object) {
  const all = { "slipway-token": tokenOf(run), "content-type": "application/json", ...headers };
  const sent = request(linkOf(run).origin, { path, headers: all, method: body ? "POST" : "GET", agent: false });
  return (await once(sent.end(body && JSON.stringify(body)), "response"))[0];
}

async function ask(...call: Parameters<typeof open>) {
  const response = await open(...call);
  return {
    status: response.statusCode,
    headers: response.headers,
    body: JSON.parse(JSON.stringify(await json(response))),
  };
}

describe("on loopback", () => {
  test.for([
    ["the printed token", {}, 200],
    ["no token", { "slipway-token": "" }, 401],
    ["another token", { "slipway-token": "guess" }, 401],
    ["another site's name", { host: "other.example" }, 403],
    ["another site's page", { origin: "http://other.example" }, 403],
  ] as const)("a request with %s", async ([, headers, status]) => {
    for (const path of [redises, "/slipway/catalog"]) expect((await ask(dev, path, headers)).status).toBe(status);
  });

  test("only the page's own files are served, under a strict policy", async () => {
    for (const path of ["/assets/../../bin.js", "/assets/..%2f..%2fbin.js", "/assets/absent.js"]) {
      const { status, headers } = await ask(dev, path);
      expect(status).toBe(404);
      expect(headers["content-security-policy"]).toMatch(/^default-src 'none';(?!.*unsafe)/);
    }
  });

  test("warnings and the causes of a refusal reach the page", async () => {
    const dryRun = `${redises}?dryRun=All`;
    expect((await ask(dev, dryRun, {}, { ...redis("a"), unheardOf: 1 })).headers.warning).toContain("unheardOf");
    const refused = await ask(dev, dryRun, {}, { ...redis("a"), spec: { replicas: "many" } });
    expect(refused.body.details.causes).toContainEqual(expect.objectContaining({ field: "spec.replicas" }));
  });

  test("an instance is streamed when it is ordered, and described with its release", async () => {
    const response = await open(dev, `/slipway/instances?${query}`);
    const lines = createInterface({ input: response })[Symbol.asyncIterator]();
    const next = async (): Promise<unknown> => JSON.parse((await lines.next()).value || "null") ?? next();
    expect(await next()).toEqual({ kind: "apps.cozystack.io/v1alpha1/Redis", rows: [] });
    await ask(dev, redises, {}, redis("cache"));
    expect(await next()).toMatchObject({ row: { name: "cache" } });
    response.destroy();
    const { body } = await ask(dev, `/slipway/instance?${query}&name=cache`);
    expect(body.deletion).toEqual({ goes: ["Redis cache", "HelmRelease redis-cache"], stays: [] });
    expect((await ask(dev, `/slipway/instance?${query}&name=absent`)).status).toBe(404);
  });

  test("slipway dashboard has a token of its own", async () => {
    await using run = await serve();
    expect((await ask(run, redises)).status).toBe(200);
    expect((await ask(run, redises, { "slipway-token": tokenOf(dev) })).status).toBe(401);
  });

  test("the user's own rights are not offered on another address", async () => {
    const { host, stderr } = streams(folder);
    expect(await main(["dashboard", "--bind-address=127.0.0.1"], host)).not.toBe(0);
    expect(stderr()).toContain("Add --behind-proxy");
  });
});

test("behind a proxy, it acts with each request's token and never as the kubeconfig's administrator", async () => {
  const accounts = "/api/v1/namespaces/default/serviceaccounts";
  await ask(dev, accounts, {}, { metadata: { name: "jane" } });
  const { token } = (await ask(dev, `${accounts}/jane/token`, {}, { spec: {} })).body.status;
  const jane = { authorization: `Bearer ${token}` };
  await using run = await serve("--behind-proxy");

  for (const headers of [{}, { authorization: "Bearer expired" }]) {
    for (const path of [redises, "/slipway/catalog", `/slipway/instances?${query}`])
      expect((await ask(run, path, headers)).status, path).toBe(401);
  }
  const large = { ...jane, cookie: `session=${"x".repeat(30_000)}` };
  for (const headers of [jane, large, { "x-forwarded-access-token": token }, { ...jane, "impersonate-user": "joe" }])
    expect((await ask(run, redises, headers)).body.message).toMatch(/default:jane" cannot list/);
  expect((await ask(run, "/slipway/catalog", { ...jane, "sec-fetch-site": "cross-site" })).status).toBe(403);

  const offered = { kind: "Redis", schema: { properties: { replicas: { type: "integer" } } } };
  expect((await ask(run, "/slipway/catalog", jane)).body.kinds).toMatchObject([{ ...offered, category: "PaaS" }]);
  // Without the right to read definitions, the schema comes from the OpenAPI document.
  await dev.client.send("DELETE", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/applicationdefinitions-read");
  const kinds = async () => (await ask(run, "/slipway/catalog", jane)).body.kinds;
  await expect.poll(async () => (await kinds())[0].category).toBeUndefined();
  expect(await kinds()).toMatchObject([offered]);
});

test("install --dashboard creates no account, token or role", async () => {
  const { host, stdout } = streams(folder);
  expect(await main(["install", "--dashboard", "--image=slipway:1", "--export"], host)).toBe(0);
  expect(stdout().match(/(?<=^kind: ).*/gm)).toEqual(["Namespace", "Deployment", "PodDisruptionBudget", "Service"]);
  expect(stdout()).toContain("automountServiceAccountToken: false");
  expect(stdout()).toContain("unhealthyPodEvictionPolicy: AlwaysAllow");
  expect(stdout()).toContain("--behind-proxy");
});
