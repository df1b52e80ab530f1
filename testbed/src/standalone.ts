import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { poll } from "./api-client.ts";
import { kubectlRunner, retryIfPortTaken, startFlux } from "./cluster.ts";
import { makeFolders } from "./cluster-files.ts";
import { flags } from "./command-lines.ts";
import { hasOnlyLoopback } from "./egress.ts";
import { TestbedError } from "./errors.ts";
import { downloadModule } from "./go-modules.ts";
import { findFreePorts } from "./ports.ts";
import { ensurePrograms } from "./program-cache.ts";
import { type ProgramName, readProgram } from "./programs.ts";
import { isHealthy, Start } from "./start.ts";
import { type RunningProgram, Supervisor } from "./supervisor.ts";

/** Programs of the testbed that run without its kube-apiserver. They end when disposed, or with this process. */
export interface Standalone extends AsyncDisposable {
  readonly programs: readonly RunningProgram[];
  readLog(name: ProgramName): Promise<string>;
}

/** Starts an etcd cluster on loopback, without fsync unless it is to be measured. */
export async function startEtcd({
  members = 1,
  fsync = false,
}: {
  readonly members?: number;
  readonly fsync?: boolean;
} = {}): Promise<Standalone & { readonly endpoints: string[] }> {
  let clients: number[] = [];
  const url = (port = 0): string => `http://127.0.0.1:${port}`;
  const etcd = await supervise(["etcd"], async (start) => {
    const ports = await findFreePorts(members * 2);
    const peers = ports.slice(members);
    clients = ports.slice(0, members);
    for (const [index, port] of clients.entries()) {
      const settings = {
        name: `m${index}`,
        "data-dir": join(start.folders.data, `etcd-${index}`),
        "listen-client-urls": url(port),
        "advertise-client-urls": url(port),
        "listen-peer-urls": url(peers[index]),
        "initial-advertise-peer-urls": url(peers[index]),
        "initial-cluster": peers.map((peer, member) => `m${member}=${url(peer)}`).join(),
        "log-level": "warn",
        "unsafe-no-fsync": String(!fsync),
      };
      await start.program("etcd", flags(settings));
    }
    for (const port of clients) await start.ready("etcd", (signal) => poll(() => isHealthy(port), signal));
  });
  return { ...etcd, endpoints: clients.map((port) => `127.0.0.1:${port}`) };
}

/** Starts kube-controller-manager with these flags, which name the API server that it works on. */
export function attachControllerManager(settings: Readonly<Record<string, string>>): Promise<Standalone> {
  const name = "kube-controller-manager";
  return supervise([name], (start) => start.program(name, flags({ "secure-port": "0", ...settings })));
}

/**
 * Installs the CustomResourceDefinitions of cert-manager's Go module in a cluster, and starts its controllers for self-signed issuers.
 *
 * @throws {TestbedError} when this process has another network than loopback.
 */
export function attachCertManager(kubeconfig: string): Promise<Standalone> {
  return superviseIsolated("cert-manager", async (start) => {
    await installDefinitions(start, kubeconfig, join(await moduleFolder("cert-manager"), "deploy", "crds"));
    await start.program("cert-manager", [], { KUBECONFIG: kubeconfig });
  });
}

/**
 * Installs the CustomResourceDefinitions of kro's Go module in a cluster, and starts kro. Its metrics and probes are off, because
 * they would listen on all addresses.
 *
 * @throws {TestbedError} when this process has another network than loopback.
 */
export function attachKro(kubeconfig: string, settings: Readonly<Record<string, string>> = {}): Promise<Standalone> {
  return superviseIsolated("kro", async (start) => {
    await installDefinitions(start, kubeconfig, join(await moduleFolder("kro"), "helm", "crds"));
    const closed = { "metrics-bind-address": "0", "health-probe-bind-address": "0" };
    await start.program("kro", flags({ ...settings, ...closed }), { KUBECONFIG: kubeconfig });
  });
}

/** @throws {TestbedError} when this process has another network than loopback. */
export async function superviseIsolated(name: ProgramName, launch: Launch): Promise<Standalone> {
  if (!hasOnlyLoopback()) {
    throw new TestbedError(
      `${name} runs only where loopback is the only network. On Linux, use \`npm run test:long -- ${name}\`.`,
    );
  }
  return supervise(["kubectl", name], launch);
}

/** Where Go keeps the source of a program's module. It is downloaded if it is missing. */
export async function moduleFolder(name: ProgramName, signal?: AbortSignal): Promise<string> {
  return downloadModule(await readProgram(name, `${process.platform}-${process.arch}`), signal);
}

export async function installDefinitions(start: Start, kubeconfig: string, path: string): Promise<void> {
  const run = kubectlRunner(start.paths.kubectl, { kubeconfig, runtime: start.folders.runtime });
  await run(["apply", "--server-side", "-f", path]);
  await run(["wait", "--for=condition=Established", "-f", path]);
}

/** Installs Flux's CustomResourceDefinitions in a cluster and starts its controllers; on Linux, with leader election. */
export function attachFlux(kubeconfig: string): Promise<Standalone> {
  return supervise(["kubectl", "source-controller", "helm-controller"], async (start) => {
    const { runtime } = start.folders;
    const files = { kubeconfig, runtime, artifacts: await mkdtemp(join(runtime, "artifacts-")) };
    const [storage = 0, sourceHealth = 0, helmHealth = 0] = await findFreePorts(3);
    const elects = process.platform === "linux"; // macOS does not run a modified executable
    const run = kubectlRunner(start.paths.kubectl, files);
    const ports = { storage, sourceHealth, helmHealth };
    await startFlux(elects ? await asInPod(start) : start, files, run, ports, [`--enable-leader-election=${elects}`]);
  });
}

/**
 * Flux reads the namespace of its Lease from a path that exists only in a pod, and has no flag for it. This makes copies of
 * its executables in which that path is replaced by another of the same length.
 */
async function asInPod({ paths, folders, supervisor, options }: Start): Promise<Start> {
  const inPod = "/var/run/secrets/kubernetes.io/serviceaccount/namespace";
  const folder = await mkdtemp("/tmp/slipway-flux-");
  supervisor.removeAtEnd([folders.runtime, folder]);
  const replacement = join(folder, "namespace").padStart(inPod.length, "/");
  await writeFile(replacement, "flux-system");
  const copies = { ...paths };
  for (const name of ["source-controller", "helm-controller"] as const) {
    const bytes = await readFile(paths[name]);
    bytes.write(replacement, bytes.indexOf(inPod));
    copies[name] = join(folders.runtime, name);
    await writeFile(copies[name], bytes, { mode: 0o700 });
  }
  return new Start(copies, folders, supervisor, options);
}

type Launch = (start: Start) => Promise<void>;

function supervise(names: readonly ProgramName[], launch: Launch): Promise<Standalone> {
  return retryIfPortTaken(() => superviseOnce(names, launch));
}

async function superviseOnce(names: readonly ProgramName[], launch: Launch): Promise<Standalone> {
  const paths = await ensurePrograms(names);
  const folders = await makeFolders(undefined);
  const supervisor = await Supervisor.start(folders.logs);
  supervisor.removeAtEnd([folders.runtime]);
  try {
    await launch(new Start(paths, folders, supervisor, {}));
  } catch (error) {
    await supervisor[Symbol.asyncDispose]();
    throw error;
  }
  return {
    programs: supervisor.programs,
    readLog: (name) => readFile(join(folders.logs, `${name}.log`), "utf8"),
    [Symbol.asyncDispose]: () => supervisor[Symbol.asyncDispose](),
  };
}
