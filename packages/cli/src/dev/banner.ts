/** What `slipway dev` prints when it has started. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { ControllerChoice, ControlPlane } from "@slipway/dev";
import { findKindModules, isSourceFile, shortPath } from "@slipway/inputs";
import { printable } from "@slipway/kinds/operations";
import { type KubernetesObject, textAt, textsAt } from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { example } from "../example.ts";
import { counted } from "../output/diagnostics.ts";
import { kubeconfigCommand } from "../output/shell.ts";
import type { StorageFlags } from "./storage-flags.ts";

interface Surroundings extends ControllerChoice, StorageFlags {
  /** Whether the example platform is loaded. */
  readonly hasExample: boolean;
  /** The kind module that is loaded, or the folder of several. */
  readonly modules?: string | undefined;
  /** How many charts `--charts` has found. */
  readonly chartCount?: number | undefined;
  readonly dashboardLink: string;
  readonly dataFolder: string;
  readonly cwd: string;
}

export function describeServer(
  { url, kubeconfig, kinds, customKinds }: ControlPlane,
  surroundings: Surroundings,
): string {
  const { storage, dataFolder, cwd } = surroundings;
  const data = storage === "sqlite" ? `${shortPath(dataFolder, cwd)}/` : `etcd at ${storage.endpoints.join(", ")}`;
  const platform = kinds === 0 ? "" : `, and ${kinds} kinds in apps.cozystack.io/v1alpha1`;
  const builtIn = new Set(kubernetesKinds().map(({ group, kind }) => `${group}/${kind}`)).size;
  return `  Slipway control plane on ${url}   data in ${data}
  ${builtIn} built-in kinds, ${customKinds} custom kinds${platform}
  Dashboard: ${surroundings.dashboardLink}

  ${kubeconfigCommand(shortPath(kubeconfig, cwd), cwd)}
`;
}

/** This line may stand between commands that people paste, so it has the form of a comment. */
export function describeLoading(modules: readonly string[]): string {
  if (modules.length === 0) return "";
  const names = printable(modules.map((module) => basename(module)).join(", "));
  return `  # Still loading ${counted(modules.length, "kind")}, which cannot be ordered until the next steps appear: ${names}\n`;
}

/** @param definitions the KindDefinitions of the cluster */
export function describeFirstSteps(definitions: readonly KubernetesObject[], surroundings: Surroundings): string {
  const served = definitions.filter((each) => textAt(each, "status", "revision") !== "");
  const names = served.map(({ metadata }) => metadata.name ?? "");
  const kinds = printable(served.map((each) => textAt(each, "spec", "kind")).join(", "));
  const source = surroundings.hasExample ? ` The examples are in ${examplePath("kinds", surroundings.cwd)}.` : "";
  const hasUnloaded = surroundings.hasExample && findKindModules(join(surroundings.cwd, "kinds")).length > 0;
  const notes = [
    ...(kinds === "" ? [] : [`Written in TypeScript: ${kinds}.${source}`]),
    ...(hasUnloaded ? ["Your modules in kinds/ are not loaded. To serve them instead, run: slipway dev kinds"] : []),
    describeControllers(surroundings),
  ];
  return [[...firstOrder(served, surroundings), ...firstSteps(names, surroundings)], notes]
    .map((lines) => lines.map((line) => `  ${line}\n`).join(""))
    .join("\n");
}

function describeControllers({ workloads, releases, chartCount }: Surroundings): string {
  if (workloads === "none") return "No controller runs here: Deployments get no pods, and READY stays Unknown.";
  if (workloads === "external")
    return "No controller runs here: start a kube-controller-manager, and slipway node for pods.";
  if (chartCount !== undefined)
    return `Workloads are simulated: pods become ready, but no container runs. Helm installs from ${counted(chartCount, "local chart")}.`;
  return releases === "external"
    ? "Workloads are simulated: pods become ready, but no container runs. HelmReleases wait for Flux."
    : "Workloads are simulated: pods and releases become ready, but no container runs.";
}

/** Names a file with an instance that lies beside the user's modules, or in the working folder. */
function firstOrder(definitions: readonly KubernetesObject[], { hasExample, modules, cwd }: Surroundings): string[] {
  if (hasExample || modules === undefined) return [];
  const folder = isSourceFile(modules) ? dirname(modules) : modules;
  const countNested = (outer: KubernetesObject): number =>
    definitions.filter(({ metadata }) => textsAt(outer, "spec", "creates").includes(metadata.name ?? "")).length;
  // The kind that nests the most others shows the most of a platform.
  const kinds = definitions
    .toSorted((a, b) => countNested(b) - countNested(a))
    .map((each) => textAt(each, "spec", "kind"));
  try {
    const files = [folder, cwd]
      .flatMap((each) => readdirSync(each).map((name) => join(each, name)))
      .filter(
        (path) => /^\w[\w.-]*\.ya?ml$/.test(basename(path)) && statSync(path, { throwIfNoEntry: false })?.isFile(),
      )
      .map((path) => ({ path, lines: readFileSync(path, "utf8").split(/\r?\n/) }))
      .toSorted((a, b) => a.lines.length - b.lines.length); // the shortest is the simplest to begin with
    const [file] = kinds.flatMap((kind) => files.find(({ lines }) => lines.includes(`kind: ${kind}`))?.path ?? []);
    return file === undefined ? [] : [`kubectl apply -f ${shortPath(file, cwd)}`];
  } catch {
    return []; // it is only a hint
  }
}

/** Only what works as it stands. */
function firstSteps(definitions: readonly string[], { hasExample, cwd }: Surroundings): string[] {
  const command = existsSync(join(cwd, "node_modules/.bin/slipway")) ? "node_modules/.bin/slipway" : "slipway";
  const program = existsSync(join(cwd, "main.ts")) ? [`${command} apply main.ts`] : [];
  const [first] = definitions;
  if (!hasExample) {
    return first === undefined
      ? [...program, "kubectl create deployment web --image nginx", "kubectl get deployments,pods"]
      : [...program, `kubectl explain ${first.split(".", 1)[0]}.spec`, `kubectl get ${definitions.join(",")}`];
  }
  const hasSites = ["databases", "sites", "webapps"].every((name) => definitions.includes(`${name}.platform.example`));
  const site = [`kubectl apply -f ${examplePath("shop.yaml", cwd)}`, "kubectl get sites,webapps,databases,pods"];
  return [
    ...program,
    ...(hasSites ? site : []),
    "kubectl api-resources --api-group apps.cozystack.io",
    `kubectl apply -f ${examplePath("postgres.yaml", cwd)}`,
    "kubectl get postgreses -n tenant-root",
  ];
}

function examplePath(name: string, cwd: string): string {
  const inRepository = `examples/platform/${name}`;
  return existsSync(join(cwd, inRepository)) ? inRepository : shortPath(join(example, name), cwd);
}
