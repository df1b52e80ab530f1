import { chmod, copyFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { poll } from "../api-client.ts";
import { kubectlRunner } from "../cluster.ts";
import { flags } from "../command-lines.ts";
import { ensureCondaPackages } from "../downloads.ts";
import { findFreePorts } from "../ports.ts";
import { installDefinitions, moduleFolder, type Standalone, superviseIsolated } from "../standalone.ts";
import { isHealthy } from "../start.ts";

const namespace = "argocd";

/** Argo CD's API server would make this project at its first start. */
const defaultProject = {
  apiVersion: "argoproj.io/v1alpha1",
  kind: "AppProject",
  metadata: { name: "default" },
  spec: {
    sourceRepos: ["*"],
    destinations: [{ server: "*", namespace: "*" }],
    clusterResourceWhitelist: [{ group: "*", kind: "*" }],
  },
};

/** Resolves to the path of redis-server, which is downloaded if it is missing. */
export async function ensureRedis(signal?: AbortSignal): Promise<string> {
  return join(await ensureCondaPackages(["redis-server==8.8.0"], signal), "redis-server");
}

/**
 * Installs Argo CD's CustomResourceDefinitions and default settings in a cluster, and starts its application controller, its repo
 * server and Redis. The controller stores each object's health in the Application, because no API server runs that could show it.
 *
 * @throws {TestbedError} when this process has another network than loopback.
 */
export function attachArgoCd(kubeconfig: string): Promise<Standalone> {
  return superviseIsolated("argo-cd", async (start) => {
    const { runtime } = start.folders;
    const source = await moduleFolder("argo-cd");
    const manifests = join(source, "manifests");
    const run = kubectlRunner(start.paths.kubectl, { kubeconfig, runtime });
    await run(["create", "namespace", namespace]);
    for (const kind of ["application", "appproject"])
      await installDefinitions(start, kubeconfig, join(manifests, "crds", `${kind}-crd.yaml`));
    await run(["apply", "--namespace", namespace, "--kustomize", join(manifests, "base", "config")]);
    await run(["apply", "--namespace", namespace, "-f", "-"], { input: JSON.stringify(defaultProject) });

    const [redis = 0, repoServer = 0, repoServerHealth = 0, controllerHealth = 0] = await findFreePorts(4);
    const args = ["--bind", "127.0.0.1", "--port", `${redis}`, "--save", "", "--dir", runtime];
    await start.supervisor.start({ name: "redis", command: await ensureRedis(), args });

    // The repo server calls this script of Argo CD's image for every commit, and Go's cache keeps no file executable.
    const script = "git-verify-wrapper.sh";
    await copyFile(join(source, "hack", script), join(runtime, script));
    await chmod(join(runtime, script), 0o700);
    const env = {
      PATH: [runtime, process.env.PATH].join(delimiter),
      ...{ NO_PROXY: "*", no_proxy: "*" }, // git would send even a request for loopback to a proxy
      KUBECONFIG: kubeconfig,
      HOME: runtime,
      TMPDIR: runtime,
      REDIS_SERVER: `127.0.0.1:${redis}`,
      ARGOCD_FAKE_IN_CLUSTER: "true", // the destination https://kubernetes.default.svc is the cluster of KUBECONFIG
      ARGOCD_ASK_PASS_SOCK: join(runtime, "ask-pass.sock"),
      ARGOCD_GPG_ENABLED: "false",
    };
    const startPart = async (name: string, health: number, settings: Record<string, string>): Promise<void> => {
      const args = [name, ...flags({ ...settings, "metrics-port": `${health}` })];
      await start.supervisor.start({ name, command: start.paths["argo-cd"], args, env });
      await start.ready(name, (signal) => poll(() => isHealthy(health, "/healthz"), signal));
    };
    await startPart("argocd-repo-server", repoServerHealth, {
      address: "127.0.0.1",
      "metrics-address": "127.0.0.1",
      port: `${repoServer}`,
    });
    // No flag says where its metrics listen.
    await startPart("argocd-application-controller", controllerHealth, {
      namespace,
      "repo-server": `127.0.0.1:${repoServer}`,
      "persist-resource-health": "true",
    });
  });
}
