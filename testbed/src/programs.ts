import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { TestbedError } from "./errors.ts";

export type ProgramName =
  | "argo-cd"
  | "cel"
  | "cert-manager"
  | "client-go"
  | "cloudnative-pg"
  | "conformance"
  | "conformance-webhook"
  | "etcd"
  | "external-secrets"
  | "go-operator"
  | "helm"
  | "helm-controller"
  | "kro"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "kube-router"
  | "kubeconform"
  | "kubectl"
  | "kustomize-controller"
  | "plugin-barman-cloud"
  | "source-controller"
  | "ssa-order"
  | "velero"
  | "velero-plugin-for-aws"
  | "velero-restore-helper";

/** How one program is built. */
interface Recipe {
  /** Relative to `programs/`: holds go.mod and go.sum, which fix every version. */
  readonly folder: string;
  /** What go.mod requires; its version is the program's. */
  readonly module: string;
  /** The main package. */
  readonly package: string;
  /** What of the folder is compiled: another text is another program. @default none, all of it is in modules */
  readonly sources?: readonly string[];
  /** Files of the module whose code is left out, with all that only they import. @default none */
  readonly omittedFiles?: readonly string[];
  /** Built only when it is named: it takes long, and a plain cluster does not need it. @default false */
  readonly isExtra?: boolean;
  /** Variables of the linker (`-X`) that make the program say its version. @default none */
  readonly stamps?: (version: string) => Readonly<Record<string, string>>;
}

const recipes: Readonly<Record<ProgramName, Recipe>> = {
  etcd: { folder: "etcd", module: "go.etcd.io/etcd/server/v3", package: "go.etcd.io/etcd/server/v3" },
  kubectl: kubernetes("kubectl"),
  "kube-apiserver": kubernetes("kube-apiserver"),
  "kube-controller-manager": kubernetes("kube-controller-manager"),
  helm: {
    folder: "helm",
    module: "helm.sh/helm/v3",
    package: "helm.sh/helm/v3/cmd/helm",
    stamps: (version) => ({ "helm.sh/helm/v3/internal/version.version": version }),
  },
  "source-controller": flux("source-controller"),
  "helm-controller": flux("helm-controller"),
  "ssa-order": {
    folder: "ssa-order",
    module: "github.com/fluxcd/pkg/ssa",
    package: "slipway.dev/testbed/ssa-order",
    sources: ["main.go"],
  },
  cel: {
    folder: "cel",
    module: "k8s.io/apiserver",
    package: "slipway.dev/testbed/cel",
    sources: ["main.go"],
  },
  "client-go": {
    folder: "client-go",
    module: "k8s.io/client-go",
    package: "slipway.dev/testbed/client-go",
    sources: ["elect.go", "finalize.go", "informer.go", "main.go"],
  },
  "go-operator": {
    folder: "../../examples/go-operator",
    module: "sigs.k8s.io/controller-runtime",
    package: "example.dev/go-operator",
    sources: ["main.go"],
  },
  "cert-manager": {
    folder: "cert-manager",
    module: "github.com/cert-manager/cert-manager",
    package: "slipway.dev/testbed/cert-manager",
    sources: ["main.go"],
    isExtra: true,
  },
  "external-secrets": {
    folder: "external-secrets",
    module: "github.com/external-secrets/external-secrets",
    package: "slipway.dev/testbed/external-secrets",
    sources: ["main.go"],
    omittedFiles: [
      // These would link the SDK of every cloud.
      "pkg/generator/register/register.go",
      "pkg/provider/register/register.go",
      // The webhooks are not served, and do not compile with the controller-runtime that the other programs share.
      "apis/externalsecrets/v1/externalsecret_webhook.go",
      "apis/externalsecrets/v1/secretstore_webhook.go",
    ],
    isExtra: true,
  },
  "kustomize-controller": flux("kustomize-controller"),
  "argo-cd": {
    folder: "argo-cd",
    module: "github.com/argoproj/argo-cd/v3",
    package: "slipway.dev/testbed/argo-cd",
    sources: ["main.go"],
    isExtra: true,
  },
  "cloudnative-pg": cloudNativePg("cloudnative-pg"),
  "plugin-barman-cloud": cloudNativePg("plugin-barman-cloud"),
  velero: velero("velero", "cmd/velero"),
  "velero-restore-helper": velero("velero", "cmd/velero-restore-helper"),
  "velero-plugin-for-aws": velero("velero-plugin-for-aws", "velero-plugin-for-aws"),
  kro: {
    folder: "kro",
    module: "github.com/kubernetes-sigs/kro",
    package: "github.com/kubernetes-sigs/kro/cmd/controller",
    isExtra: true,
  },
  "kube-router": {
    folder: "kube-router",
    module: "github.com/cloudnativelabs/kube-router/v2",
    package: "slipway.dev/testbed/kube-router",
    sources: ["main.go"],
    isExtra: true,
  },
  kubeconform: {
    folder: "kubeconform",
    module: "github.com/yannh/kubeconform",
    package: "github.com/yannh/kubeconform/cmd/kubeconform",
    isExtra: true,
  },
  "conformance-webhook": {
    folder: "conformance",
    module: "k8s.io/kubernetes",
    package: "slipway.dev/testbed/conformance/webhook",
    sources: ["webhook/main.go"],
    isExtra: true,
  },
  conformance: {
    folder: "conformance",
    module: "k8s.io/kubernetes",
    package: "slipway.dev/testbed/conformance",
    sources: ["main.go"],
    isExtra: true,
  },
};

/** In the order in which they are built. */
export const programNames: readonly ProgramName[] = Object.keys(recipes) as ProgramName[];

/** What is built when nobody says what. */
export const usualPrograms: readonly ProgramName[] = programNames.filter((name) => recipes[name].isExtra !== true);

function kubernetes(command: string): Recipe {
  return {
    folder: "kubernetes",
    module: "k8s.io/kubernetes",
    package: `k8s.io/kubernetes/cmd/${command}`,
    stamps: (version) => {
      const [major = "", minor = ""] = version.slice(1).split(".");
      const stamp = "k8s.io/component-base/version";
      return { [`${stamp}.gitVersion`]: version, [`${stamp}.gitMajor`]: major, [`${stamp}.gitMinor`]: minor };
    },
  };
}

function flux(controller: string): Recipe {
  const module = `github.com/fluxcd/${controller}`;
  return { folder: controller, module, package: module, isExtra: true };
}

/** The operator and its plugin share a go.mod, so that their common packages are compiled once. */
function cloudNativePg(project: string): Recipe {
  const module = `github.com/cloudnative-pg/${project}`;
  return { folder: "cloudnative-pg", module, package: `${module}/cmd/manager`, isExtra: true };
}

function velero(project: string, path: string): Recipe {
  const module = `github.com/vmware-tanzu/${project}`;
  return { folder: "velero", module, package: `${module}/${path}`, isExtra: true };
}

/** One program as its go.mod has it at this moment. */
export interface Program {
  readonly name: ProgramName;
  /** With its `v`. */
  readonly version: string;
  /** Absolute: where `go build` runs. */
  readonly folder: string;
  readonly module: string;
  readonly package: string;
  readonly omittedFiles: readonly string[];
  readonly buildFlags: readonly string[];
  /** What every `go` command for this program needs. If go.mod names a toolchain, Go takes that one from the module proxy. */
  readonly goEnv: Readonly<Record<string, string>>;
  /** Folder below the cache: another version, recipe or platform is another folder. */
  readonly cacheName: string;
}

/** Below `testbed/`, from sources and from a build. */
const programsFolder = join(import.meta.dirname, "..", "programs");

/** @param platform As in `linux-x64`. */
export async function readProgram(name: ProgramName, platform: string): Promise<Program> {
  const recipe = recipes[name];
  const folder = join(programsFolder, recipe.folder);
  const read = (file: string): Promise<Buffer> => readFile(join(folder, file));
  const [goMod, goSum, ...sources] = await Promise.all([
    read("go.mod"),
    read("go.sum"),
    ...(recipe.sources ?? []).map(read),
  ]);
  const version = findVersion(goMod.toString("utf8"), recipe.module);
  if (version === undefined)
    throw new TestbedError(`${join(folder, "go.mod")}: ${recipe.module} is not required there.`);
  const buildFlags = flagsOf(recipe, version);
  const toolchain = /^toolchain (\S+)$/m.exec(goMod.toString("utf8"))?.[1];
  const { omittedFiles = [] } = recipe;
  const hash = createHash("sha256");
  for (const part of [goMod, goSum, recipe.package, ...buildFlags, ...sources, ...omittedFiles])
    hash.update(part).update("\0");
  return {
    name,
    version,
    folder,
    module: recipe.module,
    package: recipe.package,
    omittedFiles,
    buildFlags,
    goEnv: toolchain === undefined ? {} : { GOTOOLCHAIN: toolchain },
    cacheName: `${platform}-${name}-${version}-${hash.digest("hex").slice(0, 12)}`,
  };
}

function flagsOf({ stamps }: Recipe, version: string): string[] {
  const variables = Object.entries(stamps?.(version) ?? {}).map(([name, value]) => `-X ${name}=${value}`);
  return ["-trimpath", "-buildvcs=false", "-mod=readonly", "-ldflags", ["-s", "-w", ...variables].join(" ")];
}

/** The version that a go.mod requires of a module, or `undefined`. */
export function findVersion(goMod: string, module: string): string | undefined {
  for (const line of goMod.split("\n")) {
    const [first, second, third] = line.trim().split(/\s+/);
    if (first === module && second !== "=>") return second;
    if (first === "require" && second === module) return third;
  }
  return undefined;
}
