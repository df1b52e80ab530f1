import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { startTestCluster } from "@slipway/apiserver/testing";
import { connect } from "@slipway/deploy/node";
import { controllerName, kindsNamespace } from "@slipway/kinds/controller";
import { afterAll, beforeAll } from "vitest";
import { type RealClusterOptions, startRealCluster } from "../../../testbed/src/index.ts";
import { Platform, patience, type Site } from "./platform.ts";

type Opener = (folder: string, toClose: AsyncDisposable[]) => Promise<Site>;

/** The server of `slipway dev`, with its controllers on a clock that runs ten times too fast. */
export const embedded: Opener = async (folder, toClose) => {
  const cluster = await startTestCluster({ roles: true, controllers: "simulated", startTime: new Date() });
  const ticks = setInterval(() => cluster.clock.advance(100), 10);
  toClose.push(cluster, { [Symbol.asyncDispose]: async () => clearInterval(ticks) });
  const kubeconfig = join(folder, "kubeconfig");
  await writeFile(kubeconfig, cluster.kubeconfig);
  const user = { name: `system:serviceaccount:${kindsNamespace}:${controllerName}`, groups: ["system:authenticated"] };
  return { admin: cluster.client, kubeconfig, asController: async () => cluster.client.as(user) };
};

/** kube-apiserver and kube-controller-manager. The controller has its ServiceAccount's token. */
export const realWith =
  (options: RealClusterOptions): Opener =>
  async (folder, toClose) => {
    patience.interval = 200; // at a higher rate, the tests' polls would be most of the server's work
    const cluster = await startRealCluster(options);
    const admin = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
    const host = hostWithTimers({ now: () => new Date(), logError: () => {} });
    toClose.push(cluster, admin, runSimulatedNode({ client: admin, host, startMs: 50 }));
    const asController = async () => {
      const token = (
        await cluster.run(["create", "token", controllerName, "-n", kindsNamespace, "--duration=6h"])
      ).trim();
      const { clusters } = JSON.parse(await cluster.run(["config", "view", "--flatten", "--minify", "-o", "json"]));
      const contexts = [{ name: "c", context: { cluster: clusters[0].name, user: "u" } }];
      const kubeconfig = join(folder, "controller");
      await writeFile(
        kubeconfig,
        JSON.stringify({ clusters, contexts, users: [{ name: "u", user: { token } }], "current-context": "c" }),
      );
      const client = await connect({ kubeconfig, env: {} });
      toClose.push(client);
      return client;
    };
    return { admin, kubeconfig: cluster.kubeconfig, asController };
  };

export const real: Opener = realWith({});

/** One platform for all tests of a file. */
export function usePlatform(open: Opener): () => Platform {
  const toClose: AsyncDisposable[] = [];
  let platform: Platform;
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "slipway-kinds-"));
    platform = await Platform.start(await open(folder, toClose));
  });
  afterAll(async () => {
    await platform?.stop();
    for (const each of toClose.reverse()) await each[Symbol.asyncDispose]();
    await rm(folder, { recursive: true });
  });
  return () => platform;
}
