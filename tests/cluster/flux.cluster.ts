import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { attachFlux, ensurePrograms, type RealCluster, runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { startDevServer } from "../support/dev-server.ts";
import { type ChartRepository, startChartRepository } from "./chart-repository.ts";

const programs = await ensurePrograms(["helm"]);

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

describe("on kube-apiserver", () => {
  beforeAll(async () => {
    const real = await startRealCluster({ flux: true });
    cluster = real;
    return () => real[Symbol.asyncDispose]();
  });
  releaseLifeCycle();
});

describe("on npm start", () => {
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
