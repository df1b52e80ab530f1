import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { ensurePrograms, runProgram } from "../../testbed/src/index.ts";
import { startDevServer } from "../support/dev-server.ts";

const programs = await ensurePrograms(["go-operator", "helm"]);
const server = await startDevServer();
afterAll(() => server[Symbol.asyncDispose]());

const home = join(server.data, "..");
const env = { KUBECONFIG: server.kubeconfig, KUBECACHEDIR: home, HELM_CACHE_HOME: home, HELM_CONFIG_HOME: home };
const get = async (path: string) => (await server.client.send("GET", path)).body;
const patiently = { timeout: 120_000, interval: 200 };

test("kubectl applies the program that init writes, and its Deployment rolls out", async () => {
  // Inside the repository, where the program finds its imports.
  const project = await mkdtemp(join(import.meta.dirname, ".shop-"));
  onTestFinished(() => rm(project, { recursive: true }));
  const slipway = (...args: string[]) => runProgram(process.execPath, ["packages/cli/dist/bin.js", ...args]);
  await slipway("init", project);
  const input = await slipway("synth", join(project, "main.ts"), "--stdout", "--order", "apply");
  await server.run(["apply", "--server-side", "-f", "-"], { input });
  const kubectl = (line: string) => server.run([...line.split(" "), "-n", "shop"]);
  expect(await kubectl("rollout status deployment/web --timeout=120s")).toContain("successfully rolled out");
  expect(await kubectl("get all")).toMatch(
    /(pod\/web-\S+ +1\/1 +Running.*){2}service\/web +ClusterIP.*deployment.apps\/web +2\/2.*replicaset.apps\/web-\S+ +2 +2 +2 /s,
  );
});

test("helm installs, upgrades, rolls back and uninstalls its sample chart", async () => {
  const helm = (line: string) => runProgram(programs.helm, line.split(" "), { env, cwd: home });
  const deployment = () => get("/apis/apps/v1/namespaces/default/deployments/web");
  await helm("create web");
  for (const [line, replicas] of [
    ["install web ./web", 1],
    ["upgrade web ./web --set replicaCount=2", 2],
    ["rollback web 1", 1],
  ] as const) {
    await helm(`${line} --wait`);
    await expect.poll(deployment, patiently).toMatchObject({ spec: { replicas }, status: { readyReplicas: replicas } });
  }
  expect(await helm("history web")).toMatch(/^3 .*deployed.*Rollback to 1/m);
  await helm("uninstall web --wait");
  expect(await deployment()).toMatchObject({ code: 404 });
  expect(server.errors()).toBe("");
});

test("the Go operator of the guide backs up a Postgres, restores its ConfigMap, and finalizes", async () => {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  runProgram(programs["go-operator"], [], { env, signal: stop.signal }).catch((error) => {
    if (!stop.signal.aborted) throw error;
  });
  const namespace = "/api/v1/namespaces/tenant-root";
  const backup = () => get(`${namespace}/configmaps/db-backup`);
  await server.run(["apply", "-f", "-"], { input: await readFile("examples/platform/postgres.yaml", "utf8") });
  await expect.poll(backup, patiently).toMatchObject({ data: { spec: expect.stringContaining('"replicas"') } });
  await server.client.send("DELETE", `${namespace}/configmaps/db-backup`);
  await expect.poll(backup, patiently).toMatchObject({ metadata: { ownerReferences: [{ kind: "Postgres" }] } });
  await server.run(["delete", "postgres/db", "-n", "tenant-root", "--timeout=120s"]);
  await expect.poll(backup, patiently).toMatchObject({ code: 404 });
  await expect
    .poll(() => get(`${namespace}/events?fieldSelector=reason=BackupReleased`), patiently)
    .toHaveProperty("items.0");
  expect(server.errors()).toBe("");
});
