/** Runs the program helm, 3 or 4, against the dev server. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { join } from "node:path";
import type { InputHost } from "@slipway/inputs";
import { missingTool, runTool, shortPath, toolFailure } from "@slipway/inputs";
import {
  formatJson,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  parseJson,
  textAt,
} from "@slipway/objects";
import { readManifests } from "@slipway/objects/yaml";
import type { ChartFolder } from "./find-charts.ts";
import type { ReleaseValues } from "./release-values.ts";

export interface HelmProgram extends Pick<InputHost, "cwd" | "env"> {
  readonly major: number;
  readonly minor: number;
}

export interface HelmCall {
  readonly program: HelmProgram;
  readonly kubeconfig: string;
  readonly signal: AbortSignal;
}

/** @param cache a folder for what Helm learns of the server */
export async function findHelm(
  host: Pick<InputHost, "cwd" | "env" | "interrupted">,
  cache: string,
): Promise<HelmProgram> {
  // These variables could send Helm to another cluster, whatever its kubeconfig says.
  const kept = Object.entries(host.env).filter(([name]) => !/^HELM_(?:KUBE|DRIVER|NAMESPACE|DEBUG)/.test(name));
  const env = { ...Object.fromEntries(kept), KUBECACHEDIR: cache };
  const version = await runTool(
    ["helm", "version", "--short"],
    { ...host, env },
    (stderr) => `helm version: ${stderr}`,
  );
  if (version === undefined) throw missingTool("--charts", "installing charts", "helm");
  const [major = 0, minor = 0] = /v(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  if (major < 3) throw toolFailure(`--charts needs helm 3 or 4, but the PATH has ${version.trim()}. Upgrade it.`);
  return { cwd: host.cwd, env, major, minor };
}

/** The name and the namespace of a HelmRelease's Helm release. */
export function helmNameOf(release: KubernetesObject): { readonly name: string; readonly namespace: string } {
  const { name = "", namespace = "" } = release.metadata;
  const target = textAt(release, "spec", "targetNamespace");
  const full = textAt(release, "spec", "releaseName") || (target ? `${target}-${name}` : name);
  // Helm takes 53 characters. Flux replaces the end of a longer name with a hash.
  const hash = createHash("sha256").update(full).digest("hex").slice(0, 12);
  return { name: full.length > 53 ? `${full.slice(0, 40)}-${hash}` : full, namespace: target || namespace };
}

export interface Installation {
  readonly chart: ChartFolder;
  readonly values: ReleaseValues;
  readonly action: "install" | "upgrade";
  readonly timeout: string;
}

/** Installs or upgrades, and runs the hooks. It does not wait for readiness. */
export async function upgradeRelease(
  release: KubernetesObject,
  { chart, values, action, timeout }: Installation,
  call: HelmCall,
): Promise<{ readonly objects: readonly KubernetesObject[] } | { readonly failure: string }> {
  const { major, minor, cwd } = call.program;
  const settings = objectAt(release, "spec", action);
  const flags = {
    "--no-hooks": settings.disableHooks,
    "--create-namespace": settings.createNamespace,
    "--disable-openapi-validation": settings.disableOpenAPIValidation,
    "--skip-schema-validation": settings.disableSchemaValidation,
    "--skip-crds": settings.skipCRDs === true || (action === "install" && settings.crds === "Skip"),
    "--take-ownership": settings.disableTakeOwnership !== true && (major > 3 || minor >= 17),
    "--server-side=false": major > 3,
  };
  const args = [
    ...["upgrade", "--install", "--reset-values", "--output=json", `--timeout=${timeout}`],
    `--history-max=${numberAt(release, "spec", "maxHistory") ?? 5}`,
    ...Object.entries(flags).flatMap(([flag, isSet]) => (isSet === true ? [flag] : [])),
    ...(chart.valuesFiles ?? []).flatMap((file) => ["--values", join(chart.folder, file)]),
    ...["--values=-", ...values.flags],
  ];
  const { stdout, failure } = await runHelm(release, args, [chart.folder], call, values.merged);
  if (failure !== undefined) return { failure: explainFailure(failure, chart, cwd) };
  const manifest = textAt(parseJson(stdout.slice(stdout.indexOf("{"))), "manifest");
  let duplicate: string | undefined;
  const onDuplicateKey = (key: string, line: number): void => {
    const source = manifest.split("\n", line).findLast((each) => each.startsWith("# Source: ")) ?? "";
    duplicate ??= `${source.slice("# Source: ".length)}: mapping key "${key}" already defined. Remove one: Helm accepts that, but Flux does not.`;
  };
  const manifests = readManifests(manifest, { source: chart.name, skipEmpty: true, onDuplicateKey });
  if (duplicate !== undefined) return { failure: explainFailure(duplicate, chart, cwd) };
  return { objects: manifests.map(({ object }) => object as KubernetesObject) };
}

/** Resolves to what went wrong, if anything did. */
export async function uninstallRelease(
  release: KubernetesObject,
  runsHooks: boolean,
  call: HelmCall,
): Promise<string | undefined> {
  const settings = objectAt(release, "spec", "uninstall");
  const timeout = textAt(settings, "timeout") || textAt(release, "spec", "timeout") || "5m0s";
  const hooks = runsHooks && settings.disableHooks !== true ? [] : ["--no-hooks"];
  const { failure } = await runHelm(release, ["uninstall", `--timeout=${timeout}`, ...hooks], [], call);
  return failure?.includes("release: not found") ? undefined : failure;
}

function runHelm(
  release: KubernetesObject,
  args: readonly string[],
  operands: readonly string[],
  { program: { cwd, env }, kubeconfig, signal }: HelmCall,
  input: JsonObject = {},
): Promise<{ readonly stdout: string; readonly failure?: string }> {
  const { name, namespace } = helmNameOf(release);
  const account = textAt(release, "spec", "serviceAccountName");
  const user = account ? [`--kube-as-user=system:serviceaccount:${release.metadata.namespace}:${account}`] : [];
  const all = [...args, `--kubeconfig=${kubeconfig}`, `--namespace=${namespace}`, ...user, "--", name, ...operands];
  signal.throwIfAborted();
  return new Promise((resolve) => {
    // Helm 4 can ignore SIGTERM while it waits for a hook. A revision that stays pending is unlocked before the next run.
    const kill = (): void => void child.kill("SIGKILL");
    const child = execFile("helm", all, { cwd, env, maxBuffer: 2 ** 29 }, (error, stdout, stderr) => {
      signal.removeEventListener("abort", kill);
      if (error === null) return resolve({ stdout });
      const told = /^Error: (?:(?:INSTALLATION|UPGRADE) FAILED: )?(.*)/ms.exec(stderr)?.[1] ?? stderr;
      resolve({ stdout, failure: told.trim() || `helm ended with ${error.signal ?? error.code}` });
    });
    signal.addEventListener("abort", kill);
    child.stdin?.on("error", () => {}).end(formatJson(input));
  });
}

export const missingDefinition = "no CustomResourceDefinition for";

/** Helm's message on one line, with paths that an editor can open, and with a remedy where one is known. */
function explainFailure(message: string, chart: ChartFolder, cwd: string): string {
  const absent = [
    ...Array.from(
      message.matchAll(/no matches for kind "(\w+)" in version "([^"]+)"/g),
      ([, kind, version]) => `${kind} (${version})`,
    ),
    ...Array.from(
      message.matchAll(/unable to get apiresource from unstructured: (\S+), Kind=(\w+)/g),
      ([, version, kind]) => `${kind} (${version})`,
    ),
  ];
  if (absent.length > 0) {
    return `the cluster has ${missingDefinition} ${[...new Set(absent)].join(", ")}. Load it with --definitions or kubectl apply.`;
  }
  const folder = shortPath(chart.folder, cwd) || ".";
  const located = message
    .replace(/(?<=^|[\s("])([\w.-]+)(?=\/(?:templates|charts)\/)/g, (name) => (name === chart.name ? folder : name))
    .replace(/\s+/g, " ")
    .slice(0, 4000);
  const lacksPlatform = /\.Values\._(?:cluster|namespace)\b/.test(message);
  return lacksPlatform ? `${located}. Supply _cluster and _namespace with --platform-values FILE.` : located;
}
