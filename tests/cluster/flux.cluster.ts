import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { connect } from "@slipway/deploy/node";
import { conditionOf, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { attachFlux, ensurePrograms, type RealCluster, runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { startDevServer } from "../support/dev-server.ts";
import { blocksInClone, isPrinted, runBlock } from "../support/guide-blocks.ts";
import { expectChartsInstalled, expectMishapsSurvived, startWithCharts, writeFiles } from "../support/local-charts.ts";
import { type ChartRepository, startChartRepository } from "./chart-repository.ts";
import { hasFlux } from "./flux-programs.ts";

const programs = await ensurePrograms(["helm", "kubectl"]);

let cluster: Pick<RealCluster, "kubeconfig" | "run">;
let charts: ChartRepository;
beforeAll(async () => {
  charts = await startChartRepository(programs.helm);
});
afterAll(() => charts?.[Symbol.asyncDispose]());

function apply(...objects: readonly object[]): Promise<string> {
  const list = { apiVersion: "v1", kind: "List", items: objects };
  return cluster.run(["apply", "-f", "-"], { input: JSON.stringify(list) });
}

function release(version: string, message: string): object {
  return {
    apiVersion: "helm.toolkit.fluxcd.io/v2",
    kind: "HelmRelease",
    metadata: { name: "greeting", namespace: "default" },
    spec: {
      interval: "1m",
      chart: {
        spec: { chart: "hello", version, interval: "1m", sourceRef: { kind: "HelmRepository", name: "charts" } },
      },
      values: { message },
    },
  };
}

async function expectGreeting(data: Readonly<Record<string, string>>): Promise<void> {
  await vi.waitFor(
    async () => {
      const found = JSON.parse(await cluster.run(["get", "configmap", "greeting", "-o", "json"]));
      expect(found.data).toEqual(data);
    },
    { timeout: 60_000, interval: 250 },
  );
  await cluster.run(["wait", "--for=condition=Ready", "--timeout=60s", "helmrelease/greeting"]);
}

describe.runIf(hasFlux)("on kube-apiserver (needs Flux)", () => {
  beforeAll(async () => {
    const real = await startRealCluster({ flux: true });
    cluster = real;
    return () => real[Symbol.asyncDispose]();
  });
  releaseLifeCycle();

  test("the guide on offering a chart works with dev --charts, and Flux makes the same objects of its release", async ({
    onTestFinished,
  }) => {
    const repository = resolve(import.meta.dirname, "../..");
    const folder = await mkdtemp(join(tmpdir(), "slipway-offer-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    for (const name of ["packages", "node_modules"]) await symlink(join(repository, name), join(folder, name));
    await runProgram(process.execPath, ["scripts/start.mjs", "--help"], { cwd: repository }); // builds the command
    const path = [dirname(programs.helm), dirname(programs.kubectl), process.env.PATH].join(delimiter);
    const [create, start, ...blocks] = blocksInClone("offer-a-chart.md");
    expect(await runBlock(create?.text ?? "", folder, path)).toMatchObject({ isRefused: false });
    expect(start?.text).toBe("npm start -- --charts charts\n");
    await using web = await startChartRepository(programs.helm, join(folder, "charts/web"));
    await using _dev = await startWithCharts(folder, programs.helm, ["--charts", "charts"]);
    const installed =
      "get deployments,services,serviceaccounts -n tenant-root -l helm.toolkit.fluxcd.io/name=web-shop -o json";
    const read = async (command: string) => JSON.parse((await runBlock(`kubectl ${command}`, folder, path)).output);
    let [ours, release] = [{ items: [] }, { spec: {}, status: { inventory: {} } }];
    const refusals: string[] = [];
    for (const { text, isRefused, printed } of blocks) {
      const result = await runBlock(text, folder, path);
      expect(result.isRefused, text + result.output).toBe(isRefused);
      if (isRefused) refusals.push(result.output);
      if (printed !== undefined && !isPrinted(printed, result.output)) expect(result.output).toBe(printed);
      if (text.startsWith("cat > shop.yaml"))
        [ours, release] = [await read(installed), await read("get helmrelease web-shop -n tenant-root -o json")];
    }
    expect(refusals).toEqual([
      expect.stringContaining('Did you mean "default"?'),
      expect.stringContaining("securityContext"),
    ]);

    // No pod runs on this cluster, so Flux must not wait for one.
    const metadata = (name: string) => ({ name, namespace: "tenant-root" });
    const source = { kind: "HelmRepository", name: "web" };
    await apply(
      { apiVersion: "v1", kind: "Namespace", metadata: { name: "tenant-root" } },
      { apiVersion: "v1", kind: "Secret", metadata: metadata("cozystack-values"), stringData: { "values.yaml": "{}" } },
      { ...web.source, metadata: metadata("web") },
      {
        apiVersion: "helm.toolkit.fluxcd.io/v2",
        kind: "HelmRelease",
        metadata: metadata("web-shop"),
        spec: {
          ...release.spec,
          chartRef: undefined,
          chart: { spec: { chart: "web", sourceRef: source } },
          install: { disableWait: true },
        },
      },
    );
    await cluster.run(["wait", "--for=condition=Ready", "--timeout=120s", "-n", "tenant-root", "helmrelease/web-shop"]);
    const theirs = JSON.parse(await cluster.run(installed.split(" ")));
    expect(ours.items).toHaveLength(3);
    expect(ours.items.map(asInstalled)).toEqual(theirs.items.map(asInstalled));
  });

  test("dev --charts shortens a long name as Flux does, and also refuses a template that repeats a key", async ({
    onTestFinished,
  }) => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-repeats-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    for (const [name, key] of Object.entries({ once: "b", twice: "a" })) {
      await writeFiles(join(folder, "charts", name), {
        "Chart.yaml": `apiVersion: v2\nname: ${name}\nversion: 0.1.0\n`,
        "templates/a.yaml": `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\ndata:\n  a: one\n  ${key}: two\n`,
      });
    }
    await using served = await startChartRepository(
      programs.helm,
      join(folder, "charts/once"),
      join(folder, "charts/twice"),
    );
    await using _dev = await startWithCharts(folder, programs.helm, ["--charts", "charts"]);
    await apply({ ...served.source, metadata: { name: "repeats", namespace: "default" } });
    const outcomesOf = (name: string, chart: string) =>
      Promise.all(
        [cluster.kubeconfig, join(folder, ".slipway/kubeconfig")].map(async (kubeconfig) => {
          await using client = await connect({ kubeconfig });
          const created = await client.create({
            apiVersion: "helm.toolkit.fluxcd.io/v2",
            kind: "HelmRelease",
            metadata: { name, namespace: "default" },
            spec: {
              interval: "1m",
              chart: { spec: { chart, sourceRef: { kind: "HelmRepository", name: "repeats" } } },
            },
          });
          const read = async () => textAt(conditionOf(await client.get(refOf(created)), "Released"), "message");
          await expect.poll(read, { timeout: 60_000 }).not.toBe("");
          return await read();
        }),
      );
    const [theirs, ours] = await outcomesOf("long".repeat(14), "once");
    expect([ours, ours]).toEqual([theirs, expect.stringContaining("install succeeded")]);
    expect(await outcomesOf("twice", "twice")).toEqual([
      expect.stringContaining('mapping key "a" already defined'),
      expect.stringContaining('charts/twice/templates/a.yaml: mapping key "a" already defined'),
    ]);
  });
});

describe.runIf(hasFlux)("on npm start (needs Flux)", () => {
  beforeAll(async () => {
    const ours = await startDevServer("--releases=external");
    const flux = await attachFlux(ours.kubeconfig);
    cluster = ours;
    return async () => {
      const errors = ours.errors();
      for (const each of [flux, ours]) await each[Symbol.asyncDispose]();
      expect(errors).toBe("");
    };
  });
  releaseLifeCycle();

  test.runIf(process.platform === "linux")("both controllers hold their Lease, and have recorded Events", async () => {
    expect(await cluster.run(["get", "leases", "-n", "flux-system"])).toMatch(
      /helm-controller.*_.*\nsource-controller.*_/,
    );
    expect(await cluster.run(["get", "events"])).toContain("InstallSucceeded");
  });
});

test("dev --charts works with Helm 3", () => expectChartsInstalled(programs.helm));

test("dev --charts survives mishaps with Helm 3", () => expectMishapsSurvived(programs.helm));

/** Without what a cluster assigns, and without the labels of Cozystack's webhook, which the testbed does not run. */
function asInstalled({ kind, metadata, spec, automountServiceAccountToken }: KubernetesObject): object {
  const own = (map: object = {}) =>
    Object.entries(map).filter(([key]) => !/cozystack\.io\/|^deployment\.kubernetes\.io\//.test(key));
  const { clusterIP: _one, clusterIPs: _all, ...rest } = objectAt(spec);
  return {
    kind,
    name: metadata.name,
    labels: own(metadata.labels),
    annotations: own(metadata.annotations),
    spec: rest,
    automountServiceAccountToken,
  };
}

function releaseLifeCycle(): void {
  test("a HelmRelease of a chart on loopback is installed", async () => {
    await apply(charts.source, release("0.1.0", "hello"));
    await expectGreeting({ message: "hello", chartVersion: "0.1.0" });
  });

  test("other values upgrade it", async () => {
    await apply(release("0.1.0", "good morning"));
    await expectGreeting({ message: "good morning", chartVersion: "0.1.0" });
  });

  test("another version of the chart upgrades it", async () => {
    await apply(release("0.2.0", "good morning"));
    await expectGreeting({ message: "good morning", chartVersion: "0.2.0" });
    const { status } = JSON.parse(await cluster.run(["get", "helmrelease", "greeting", "-o", "json"]));
    expect(status.history[0]).toMatchObject({ chartVersion: "0.2.0", status: "deployed", version: 3 });
    expect(await runProgram(programs.helm, ["list", "--short"], { env: { KUBECONFIG: cluster.kubeconfig } })).toBe(
      "greeting\n",
    );
  });

  test("deleting it uninstalls the chart", async () => {
    await cluster.run(["delete", "helmrelease", "greeting", "--timeout=60s"]);
    expect(await cluster.run(["get", "configmap", "greeting", "--ignore-not-found"])).toBe("");
  });
}
