import { join } from "node:path";
import { ApiClient, poll } from "./api-client.ts";
import { type ClusterFiles, makeFolders, nodeRootOf, noteSupervisor, writeClusterFiles } from "./cluster-files.ts";
import {
  apiServerArguments,
  controllerManagerArguments,
  etcdArguments,
  type FluxPorts,
  helmControllerArguments,
  sourceControllerArguments,
} from "./command-lines.ts";
import { helmReleaseFile, sourceDefinitions } from "./definitions.ts";
import { egressProxy } from "./egress.ts";
import { TestbedError } from "./errors.ts";
import { ensureTraefik } from "./node/ingress.ts";
import { network } from "./node/network.ts";
import { ensureKubeRouter } from "./node/network-policies.ts";
import { ensureNodePrograms, type RealNode, startNode } from "./node/node.ts";
import { ensurePrometheus } from "./node/prometheus.ts";
import { type OidcOptions, oidcFlags } from "./oidc.ts";
import { assertFreePort, findFreePorts } from "./ports.ts";
import { ensurePrograms, type ProgramPaths } from "./program-cache.ts";
import type { ProgramName } from "./programs.ts";
import { type RunOptions, runProgram } from "./run-program.ts";
import { isHealthy, isSocketHealthy, Start, type StartOptions } from "./start.ts";
import { type ProgramExit, ProgramExitError, type RunningProgram, Supervisor } from "./supervisor.ts";

export interface RealClusterOptions extends StartOptions {
  /** Also runs a node with real pods, which needs root. It excludes `flux` and `data`. @default false */
  readonly pods?: boolean | undefined;
  /** With `pods`: the number of nodes. Several are in two zones. @default 1 */
  readonly nodes?: 1 | 2 | 3 | undefined;
  /** Also runs Traefik on the node, as the default IngressClass. It needs `pods`. @default false */
  readonly ingress?: boolean | undefined;
  /** Also runs a Prometheus that scrapes Traefik. It needs `ingress`. @default false */
  readonly prometheus?: boolean | undefined;
  /** With `pods`: enforces NetworkPolicies for the pods of the first node. @default false */
  readonly networkPolicies?: boolean | undefined;
  /** Also runs Flux's source-controller and helm-controller, with their CustomResourceDefinitions. @default false */
  readonly flux?: boolean | undefined;
  /** An OpenID provider whose ID tokens kube-apiserver accepts. @default none */
  readonly oidc?: OidcOptions | undefined;
  /** Without `pods`: the admission plugins to enable beside Kubernetes' defaults. @default none */
  readonly admissionPlugins?: readonly string[] | undefined;
  /** Where kube-apiserver listens on 127.0.0.1. @default any free port */
  readonly port?: number | undefined;
  /**
   * Where the objects are kept after the end. Certificates and kubeconfig are new with each start.
   * @default nothing is kept
   */
  readonly data?: string | undefined;
}

/** A Kubernetes cluster made of the real programs. Disposing ends all of it. */
export interface RealCluster extends AsyncDisposable {
  /** Is there with `pods`. */
  readonly node: RealNode | undefined;
  /** `https://127.0.0.1:6443`: kube-apiserver. */
  readonly url: string;
  /** Path. Its user is a member of `system:masters`. */
  readonly kubeconfig: string;
  /** Path of the program. */
  readonly kubectl: string;
  /** Path of the program. */
  readonly helm: string;
  /** Path of a folder that holds a log of each program. */
  readonly logs: string;
  /** Path of the folder with certificates and keys. kube-apiserver reloads them when they change. */
  readonly pki: string;
  /** PEM: signs the certificates of kube-apiserver and of its clients. */
  readonly ca: string;
  /** PEM: signs the certificate that the aggregator presents to the servers behind it. */
  readonly frontProxyCa: string;
  /** What runs, the supervisor and the egress proxy included. */
  readonly programs: readonly RunningProgram[];
  /** From the first program's start to the moment when everything was ready, in milliseconds. */
  readonly startMs: number;
  /** Resolves with the first program that ends on its own; never in the life of a cluster that is well. */
  readonly firstExit: Promise<ProgramExit>;
  /**
   * Runs kubectl as the administrator and resolves to what it printed. Caches and preferences of the person who runs it
   * are left alone.
   *
   * @throws {ProgramFailedError} when kubectl does not succeed.
   */
  run(args: readonly string[], options?: RunOptions): Promise<string>;
  /** Kills a program with SIGKILL. Returns a function that starts it again, without waiting until it is ready. */
  kill(name: ProgramName): Promise<() => Promise<unknown>>;
}

const baseNames = ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm"] as const;
const fluxNames = ["source-controller", "helm-controller"] as const;

const MAX_ATTEMPTS = 5;

/**
 * Starts etcd, kube-apiserver and kube-controller-manager on loopback, and Flux or a node if asked for. Resolves when all
 * are ready. Programs that are not there yet are built first, which takes minutes: `ensurePrograms` does it beforehand.
 *
 * Every program ends with this process, however that ends. Any number of clusters may run side by side.
 *
 * @throws {TestbedError} when a program cannot be built or ends; the message has the end of its log.
 * @throws {MachineLacksError} when this machine cannot run pods.
 */
export function startRealCluster(
  options: RealClusterOptions & { readonly pods: true },
): Promise<RealCluster & { readonly node: RealNode }>;
export function startRealCluster(options?: RealClusterOptions): Promise<RealCluster>;
export async function startRealCluster(options: RealClusterOptions = {}): Promise<RealCluster> {
  const paths = await ensureClusterPrograms(options);
  if (options.port === undefined) return retryIfPortTaken(() => startOnce(paths, options));
  await assertFreePort(options.port);
  return startOnce(paths, options);
}

async function ensureClusterPrograms({
  pods,
  ingress,
  prometheus,
  networkPolicies,
  flux,
  data,
  signal,
}: RealClusterOptions): Promise<ProgramPaths<ProgramName>> {
  if (ingress === true) {
    if (pods !== true) throw new TestbedError("An ingress controller needs a node. Add pods, or leave out ingress.");
    await ensureTraefik(signal);
  }
  if (prometheus === true) {
    if (ingress !== true) throw new TestbedError("Prometheus scrapes Traefik. Add ingress, or leave out prometheus.");
    await ensurePrometheus(signal);
  }
  if (pods !== true)
    return ensurePrograms<ProgramName>([...baseNames, ...(flux === true ? fluxNames : [])], { signal });
  if (flux === true || data !== undefined) {
    throw new TestbedError("A cluster with pods runs no Flux and keeps no data. Leave out pods, or flux and data.");
  }
  if (networkPolicies === true) await ensureKubeRouter(signal);
  return (await ensureNodePrograms(signal)) as ProgramPaths<ProgramName>;
}

/** Between the search for a free port and its use, another process may have taken it. */
export async function retryIfPortTaken<Started>(start: () => Promise<Started>): Promise<Started> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start();
    } catch (error) {
      if (!isPortTaken(error) || attempt === MAX_ATTEMPTS) throw error;
    }
  }
}

function isPortTaken(error: unknown): boolean {
  return error instanceof ProgramExitError && /address already in use/i.test(error.tail);
}

async function startOnce(paths: ProgramPaths<ProgramName>, options: RealClusterOptions): Promise<RealCluster> {
  const folders = await makeFolders(options.data);
  const supervisor = await Supervisor.start(folders.logs);
  supervisor.removeAtEnd([folders.runtime, folders.supervisorNote]);
  try {
    return await startPrograms(new Start(paths, folders, supervisor, options), options);
  } catch (error) {
    // The logs stay for whoever reads the message, unless it tells of nothing that is in them.
    const logsAreNews = error instanceof TestbedError && !isPortTaken(error) && error !== options.signal?.reason;
    if (logsAreNews && options.data === undefined) supervisor.removeAtEnd([nodeRootOf(folders)]);
    await supervisor[Symbol.asyncDispose]();
    throw error;
  }
}

async function startPrograms(start: Start, options: RealClusterOptions): Promise<RealCluster> {
  const { folders, supervisor, paths } = start;
  await noteSupervisor(folders, supervisor.pid);
  const [port = 0, storage = 0, sourceHealth = 0, helmHealth = 0] = await findFreePorts(4);
  const url = `https://127.0.0.1:${options.port ?? port}`;
  const files = await writeClusterFiles(folders, url, options.pods === true ? [network.node, network.apiService] : []);
  using client = new ApiClient(url, files.ca, files.admin);
  const run = kubectlRunner(paths.kubectl, files);

  const startedAtMs = performance.now();
  const node = options.pods === true ? await startNode(start, files, url, client, options) : undefined;
  if (node === undefined) {
    await supervisor.start({
      name: "egress-proxy",
      command: process.execPath,
      args: [egressProxy, files.egressSocket],
    });
    await start.program("etcd", etcdArguments(files, { isKept: options.data !== undefined }));
    await start.ready("etcd", (signal) => poll(() => isSocketHealthy(files.etcdSocket), signal));
    await start.ready("egress-proxy", (signal) => poll(() => isSocketHealthy(files.egressSocket), signal));
    await start.program(
      "kube-apiserver",
      apiServerArguments(files, options.port ?? port, {
        ...(await oidcFlags(files, "127.0.0.1", options.oidc)),
        ...(options.admissionPlugins && { "enable-admission-plugins": options.admissionPlugins.join() }),
      }),
    );
    await start.ready("kube-apiserver", (signal) => client.waitFor("/readyz", signal));
    await Promise.all([
      startControllerManager(start, files, client),
      ...(options.flux === true ? [startFlux(start, files, run, { storage, sourceHealth, helmHealth })] : []),
    ]);
  }
  return {
    node,
    url,
    kubeconfig: files.kubeconfig,
    kubectl: paths.kubectl,
    helm: paths.helm,
    logs: files.logs,
    pki: files.pki,
    kill: (name) => supervisor.kill(name),
    ca: files.ca,
    frontProxyCa: files.frontProxyCa,
    programs: [...supervisor.programs, { name: "supervisor", pid: supervisor.pid }],
    startMs: performance.now() - startedAtMs,
    firstExit: supervisor.firstExit,
    run,
    [Symbol.asyncDispose]: () => supervisor[Symbol.asyncDispose](),
  };
}

async function startControllerManager(start: Start, files: ClusterFiles, client: ApiClient): Promise<void> {
  await start.program("kube-controller-manager", controllerManagerArguments(files));
  // The first thing to be seen of it that a test may wait for.
  await start.ready("kube-controller-manager", (signal) =>
    client.waitFor("/api/v1/namespaces/default/serviceaccounts/default", signal),
  );
}

export async function startFlux(
  start: Start,
  files: Pick<ClusterFiles, "artifacts" | "kubeconfig" | "runtime">,
  run: RealCluster["run"],
  ports: FluxPorts,
  extraFlags: readonly string[] = [],
): Promise<void> {
  const namespace = "flux-system";
  await start.ready("kube-apiserver", async (signal) => {
    const input = JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
    await run(["apply", "--server-side", "-f", "-"], { input, signal });
    const definitions = { input: JSON.stringify({ apiVersion: "v1", kind: "List", items: sourceDefinitions }), signal };
    const paths = ["-f", helmReleaseFile, "-f", "-"];
    await run(["apply", "--server-side", "--force-conflicts", ...paths], definitions);
    await run(["wait", "--for=condition=Established", ...paths], definitions);
  });
  const env = { KUBECONFIG: files.kubeconfig, RUNTIME_NAMESPACE: namespace, TMPDIR: files.runtime };
  await start.program("source-controller", [...sourceControllerArguments(files, ports), ...extraFlags], env);
  await start.program("helm-controller", [...helmControllerArguments(ports), ...extraFlags], env);
  await start.ready("source-controller", (signal) => poll(() => isHealthy(ports.sourceHealth), signal));
  await start.ready("helm-controller", (signal) => poll(() => isHealthy(ports.helmHealth), signal));
}

export function kubectlRunner(
  kubectl: string,
  { kubeconfig, runtime }: Pick<ClusterFiles, "kubeconfig" | "runtime">,
): RealCluster["run"] {
  // kubectl keeps what it discovers by host and port, and another cluster may have had this port before.
  const env = { KUBECONFIG: kubeconfig, KUBECACHEDIR: join(runtime, "kubectl-cache"), KUBERC: "off" };
  return async (args, options) => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await runProgram(kubectl, args, { ...options, env: { ...env, ...options?.env } });
      } catch (error) {
        // A new CustomResourceDefinition has `conditions: null` for a moment, at which `kubectl wait` gives up.
        const isTooEarly = args[0] === "wait" && String(error).includes(".status.conditions accessor error: <nil>");
        if (!isTooEarly || attempt === 100) throw error;
      }
    }
  };
}
