import { delimiter, dirname, join } from "node:path";
import {
  ensureCloudNativePgImages,
  ensureCondaPackages,
  ensureDebianPackages,
  ensureKubernetes,
  ensureNodeJs,
  ensureNodePrograms,
  ensurePrograms,
  ensureRedis,
  ensureSlipwayImage,
  ensureTarball,
  isOnPath,
  MachineLacksError,
  moduleFolder,
  nodeVersions,
  type ProgramName,
  runProgram,
  veleroPrograms,
} from "../../testbed/src/index.ts";
import { ensureCheckout, releases } from "../../tests/compat/releases.ts";
import { ensureQueueDefinition } from "../../tests/examples/ack.ts";
import { chromiumPath } from "../chromium.mjs";
import { compileTestbed } from "../compile-testbed.mjs";
import { ensureBuilt, ensureInstalled, root } from "../setup.mjs";

/** What a need gives to the processes of a suite. */
interface Provision {
  readonly env?: Readonly<Record<string, string>>;
  /** Folders that go before the PATH. */
  readonly path?: readonly string[];
  /** A command that runs its further arguments. */
  readonly wrapper?: readonly string[];
}

/** How the processes of a suite are started. */
export interface Surroundings {
  readonly env: NodeJS.ProcessEnv;
  readonly wrapper: readonly string[];
}

type SetUp = (signal: AbortSignal) => Promise<Provision>;

/** Everything that a suite can need. A set-up that throws a `MachineLacksError` skips its suites, and any other error fails them. */
const setUps = {
  build: providingNothing(() => ensureBuilt().then(compileTestbed)),
  tarball: providingNothing(ensureTarball),
  tools: providingNothing(() => ensureInstalled(join(root, "tools"))),
  site: providingNothing(() => ensureInstalled(join(root, "site"))),
  "cdk8s-peers": providingNothing(() => ensureInstalled(join(root, "tests/drop-in/peers"))),
  "yaml-language-server": providingNothing(() => ensureInstalled(join(root, "tests/tenants/peers"))),
  releases: providingNothing(async (signal) => {
    for (const release of releases) await ensureCheckout(release, signal);
  }),
  "other-nodes": providingNothing(async (signal) => {
    for (const version of Object.values(nodeVersions)) await ensureNodeJs(version, signal);
  }),
  chromium: installing("chromium", "fonts-liberation"),
  actionlint: async (signal) => ({ path: [await ensureCondaPackages(["actionlint==1.7.12"], signal)] }),

  async buildah(signal) {
    if (process.getuid?.() !== 0 || !isOnPath("go")) throw new MachineLacksError(["the user root, or Go"]);
    return installing("buildah")(signal);
  },

  /** Without micromamba, the tests look for helm, kubectl, kustomize and cue on the PATH. */
  async clients(signal) {
    if (!isOnPath("micromamba") || process.platform !== "linux") return {};
    const others = ["cue==0.16.1", "kustomize==5.8.1"];
    return { path: [await ensureKubernetes(signal), await ensureCondaPackages(others, signal)] };
  },

  /** conda-forge's Prometheus has no promtool. Without apt-get, the test looks for it on the PATH. */
  promtool: async (signal) =>
    isOnPath("apt-get") ? { path: [await ensureDebianPackages(["prometheus"], signal)] } : {},

  /** Only etcd is built, because conda-forge's is older than Kubernetes supports. */
  async "kubernetes-1.34"(signal) {
    if (!process.env.KUBEBUILDER_ASSETS && process.platform !== "linux")
      throw new MachineLacksError(["Linux, or Kubernetes' programs in KUBEBUILDER_ASSETS"]);
    const folder = process.env.KUBEBUILDER_ASSETS || (await ensureKubernetes(signal));
    await building("etcd")(signal);
    return { env: { KUBEBUILDER_ASSETS: folder }, path: [folder] };
  },

  async pods(signal) {
    if (!process.env.SLIPWAY_PODS_CONTEXT) await ensureNodePrograms(signal);
    await ensureSlipwayImage(signal);
    return {};
  },

  /** Its tests reach into the node, or need its ingress, so the cluster of a context will not do. */
  "own-node": providingNothing(async () => {
    if (process.env.SLIPWAY_PODS_CONTEXT)
      throw new MachineLacksError(["the testbed's own node, which --context replaces"]);
  }),

  async "only-loopback"() {
    const args = ["--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    if (!(await succeeds("unshare", ...args, "true")))
      throw new MachineLacksError(["ip, or the right to run unshare --net"]);
    return { wrapper: ["unshare", ...args] };
  },

  "kubernetes-1.36": building("etcd", "kubectl", "kube-apiserver", "kube-controller-manager", "helm"),
  "go-clients": building("cel", "client-go", "go-operator", "ssa-order"),
  flux: building("source-controller", "helm-controller"),
  kubeconform: building("kubeconform"),
  conformance: building("conformance", "conformance-webhook", "kubectl"),
  "cert-manager": buildingOperator("cert-manager"),
  kro: buildingOperator("kro"),
  "go-operator": providingNothing(building("go-operator")),
  "cloudnative-pg": providingNothing(async (signal) => {
    await building("cloudnative-pg", "plugin-barman-cloud")(signal);
    await ensureCloudNativePgImages(signal);
  }),
  "kube-router": building("kube-router"),
  "external-secrets": buildingOperator("external-secrets"),
  "ack-definition": providingNothing(ensureQueueDefinition),
  velero: building(...veleroPrograms),
  "kustomize-controller": buildingOperator("kustomize-controller"),
  "argo-cd": providingNothing((signal) => Promise.all([buildingOperator("argo-cd")(signal), ensureRedis(signal)])),
} satisfies Record<string, SetUp>;

export type Need = keyof typeof setUps;

/** Returns a function that provides for a suite. It sets up each need once, however many suites have it. */
export function createProvider(signal: AbortSignal): (needs: readonly Need[]) => Promise<Surroundings> {
  const started = new Map<Need, Promise<Provision>>();
  return async (needs) => {
    const all: Provision[] = [];
    for (const need of needs) {
      const provision = started.get(need) ?? setUps[need](signal);
      started.set(need, provision);
      all.push(await provision);
    }
    const folders = all.flatMap(({ path = [] }) => path);
    const env = Object.assign({}, process.env, ...all.map((provision) => provision.env));
    if (folders.length > 0) env.PATH = [...folders, process.env.PATH].join(delimiter);
    return { env, wrapper: all.flatMap(({ wrapper = [] }) => wrapper) };
  };
}

function providingNothing(work: (signal: AbortSignal) => Promise<unknown>): SetUp {
  return (signal) => work(signal).then(() => ({}));
}

/** Returns a function that starts each piece of work when the one before it has ended. */
function createQueue(): <Value>(work: () => Promise<Value>) => Promise<Value> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const next = last.then(work, work);
    last = next;
    return next;
  };
}

/** Go's builds share most of their packages, and apt-get holds a lock. */
const [inGoQueue, inAptQueue] = [createQueue(), createQueue()];

function building(...names: readonly ProgramName[]): SetUp {
  return async (signal) => {
    if (!isOnPath("go") && !process.env.KUBEBUILDER_ASSETS)
      throw new MachineLacksError([`Go, to build ${names.join(", ")}`]);
    return { path: Object.values(await inGoQueue(() => ensurePrograms(names, { signal }))).map(dirname) };
  };
}

/** The test reads an operator's CRDs from its module, where it can download nothing. */
function buildingOperator(name: ProgramName): SetUp {
  return providingNothing(async (signal) => {
    await building(name)(signal);
    await moduleFolder(name, signal);
  });
}

/** Only a machine that sets `CI` gets Debian's packages installed without being asked. */
function installing(program: string, ...others: readonly string[]): SetUp {
  return providingNothing(async (signal) => {
    if (program === "chromium" ? chromiumPath !== undefined : isOnPath(program)) return;
    const asRoot = process.getuid?.() === 0 ? [] : ["sudo", "-n"];
    if (!process.env.CI || !isOnPath("apt-get") || !(await succeeds("env", ...asRoot, "true")))
      throw new MachineLacksError([`${program}, which is installed only with CI=true, apt-get and root`]);
    const apt = [...asRoot, "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-o", "DPkg::Lock::Timeout=600"];
    for (const args of [["update"], ["install", "--no-install-recommends", program, ...others]])
      await inAptQueue(() => runProgram("env", [...apt, ...args], { signal }));
  });
}

function succeeds(program: string, ...args: readonly string[]): Promise<boolean> {
  return runProgram(program, args).then(
    () => true,
    () => false,
  );
}
