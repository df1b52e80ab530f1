import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  ensurePrograms,
  ensureSlipwayImage,
  ensureWorkloadImages,
  kubectlRunner,
  type RealCluster,
  type RealNode,
  runProgram,
  startRealCluster,
} from "../../testbed/src/index.ts";
import { startServing } from "../support/dev-run.ts";

/** The context that `npm run check -- --context` has named. The current context is never used. */
export const namedContext = process.env.SLIPWAY_PODS_CONTEXT || undefined;

export type PodCluster = Pick<RealCluster, "kubeconfig" | "run"> & AsyncDisposable;

/** A cluster that runs pods and has the testbed's images: that of the named context, or a new one. */
export function openCluster(): Promise<PodCluster> {
  return namedContext === undefined ? openNode() : openContext(namedContext);
}

/** A new node of the testbed, with Slipway's image. */
export async function openNode({
  ingress = false,
  networkPolicies = false,
  nodes = 1 as 1 | 3,
} = {}): Promise<RealCluster & { node: RealNode }> {
  const image = await ensureSlipwayImage();
  const cluster = await startRealCluster({ pods: true, ingress, networkPolicies, nodes });
  await cluster.node.loadImages(image);
  return cluster;
}

/** `slipway dev`, whose pods are simulated, and whose controller is built in. */
export async function openDev(): Promise<PodCluster> {
  const { kubectl } = await ensurePrograms(["kubectl"]);
  const runtime = await mkdtemp(join(tmpdir(), "slipway-dev-"));
  const dev = await startServing(runtime, ["dev", "--port", "0", "--data", "data", "--no-definitions"], "kubectl get");
  const kubeconfig = join(runtime, "data/kubeconfig");
  return {
    kubeconfig,
    run: kubectlRunner(kubectl, { kubeconfig, runtime }),
    async [Symbol.asyncDispose]() {
      await dev[Symbol.asyncDispose]();
      await rm(runtime, { recursive: true, force: true });
    },
  };
}

/** Loads the images into a cluster of kind. Any other cluster must have those of `npm run testbed -- images` already. */
async function openContext(context: string): Promise<PodCluster> {
  const kubectl = (...args: string[]) => runProgram("kubectl", [`--context=${context}`, ...args]);
  if ((await kubectl("get", "deployments", "-A", "-l", "app=slipway-controller", "-o", "name")) !== "") {
    throw new Error(
      `The context ${context} runs Slipway's controller, which these tests would replace and remove. ` +
        `Name another, or run: slipway uninstall --kinds --context ${context}`,
    );
  }
  if (context.startsWith("kind-")) {
    for (const archive of [await ensureWorkloadImages(), await ensureSlipwayImage()]) {
      await runProgram("kind", ["load", "image-archive", archive, "--name", context.slice("kind-".length)]);
    }
  }
  const runtime = await mkdtemp(join(tmpdir(), "slipway-context-"));
  const kubeconfig = join(runtime, "kubeconfig");
  await writeFile(kubeconfig, await kubectl("config", "view", "--minify", "--flatten"), { mode: 0o600 });
  const run = kubectlRunner("kubectl", { kubeconfig, runtime });
  return { kubeconfig, run, [Symbol.asyncDispose]: () => rm(runtime, { recursive: true, force: true }) };
}
