import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { SlipwayError } from "@slipway/objects";
import { readTextFile } from "@slipway/objects/node";
import { type Kubeconfig, mergeKubeconfigs, parseKubeconfig } from "../client/kubeconfig.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface KubeconfigFilesOptions {
  /**
   * A single file, as with `--kubeconfig`. It must exist. @default the existing files in KUBECONFIG, or else
   * ~/.kube/config
   */
  readonly kubeconfig?: string | undefined;
  /** A file to suggest, if it exists, when no kubeconfig is found. It is never loaded. @default none */
  readonly suggestedKubeconfig?: string | undefined;
  /** @default process.env */
  readonly env?: Environment | undefined;
  /**
   * Whether a pod's service account takes precedence over ~/.kube/config, as it does for servers but not for kubectl.
   * @default false
   */
  readonly prefersPod?: boolean | undefined;
  /** Where a pod finds its service account. @default "/var/run/secrets/kubernetes.io/serviceaccount" */
  readonly podFolder?: string | undefined;
}

const usualPodFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

/**
 * Loads the kubeconfig that kubectl would use. In a pod, falls back to the service account if there is none or it is
 * empty, and to the pod's namespace.
 *
 * @throws {SlipwayError} `READ_FAILED` if a file is unreadable or none exists, and any error from `parseKubeconfig`.
 */
export async function readKubeconfig(options: KubeconfigFilesOptions = {}): Promise<Kubeconfig> {
  const env = options.env ?? process.env;
  const folder = options.podFolder ?? usualPodFolder;
  const pod = podKubeconfig(env, folder);
  const files = await readFiles(options, env, pod);
  if (pod === undefined || !existsSync(join(folder, "token"))) return files;
  const isEmpty =
    files.currentContext === undefined && files.clusters.size + files.contexts.size + files.users.size === 0;
  const podNamespace = env.POD_NAMESPACE || (await readIfPresent(join(folder, "namespace")))?.trim() || undefined;
  return { ...(isEmpty ? pod : files), podNamespace };
}

async function readFiles(
  options: KubeconfigFilesOptions,
  env: Environment,
  pod: Kubeconfig | undefined,
): Promise<Kubeconfig> {
  if (options.kubeconfig !== undefined && options.kubeconfig !== "") {
    const path = resolve(options.kubeconfig);
    return parseKubeconfig(await readTextFile(path), path);
  }
  if (pod !== undefined && options.prefersPod === true && listedPaths(env).length === 0) return pod;
  const paths = pathsOf(env);
  const texts = await Promise.all(paths.map(readIfPresent));
  const files = paths.flatMap((path, index) => {
    const text = texts[index];
    return text === undefined ? [] : [parseKubeconfig(text, path)];
  });
  if (files.length > 0) return mergeKubeconfigs(files);
  if (pod !== undefined) return pod;
  const { suggestedKubeconfig: suggested } = options;
  const hint = suggested !== undefined && existsSync(suggested) ? ` Did you mean --kubeconfig ${suggested}?` : "";
  throw new SlipwayError(`${paths.join(", ")}: kubeconfig not found. Pass --kubeconfig or set KUBECONFIG.${hint}`, {
    code: "READ_FAILED",
  });
}

/** Reads a file that a kubeconfig references. @throws {SlipwayError} `READ_FAILED` */
export function readKubeconfigFile(path: string): Promise<string> {
  return readTextFile(path, { source: path, isLenient: true });
}

/** Returns the in-cluster config, or `undefined` outside a pod. The token is rotated, so it is referenced by path. */
function podKubeconfig(env: Environment, folder: string): Kubeconfig | undefined {
  const { KUBERNETES_SERVICE_HOST: host = "", KUBERNETES_SERVICE_PORT: port = "" } = env;
  if (host === "" || port === "") return undefined;
  const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
  const config = {
    clusters: [{ name: "pod", cluster: { server, "certificate-authority": "ca.crt" } }],
    users: [{ name: "pod", user: { tokenFile: "token" } }],
    contexts: [{ name: "pod", context: { cluster: "pod", user: "pod" } }],
    "current-context": "pod",
  };
  return parseKubeconfig(JSON.stringify(config), join(folder, "kubeconfig"));
}

function listedPaths(env: Environment): string[] {
  return (env.KUBECONFIG ?? "").split(delimiter).filter((path) => path !== "");
}

function pathsOf(env: Environment): string[] {
  const listed = listedPaths(env);
  const paths = listed.length > 0 ? listed : [join(env.HOME ?? homedir(), ".kube", "config")];
  return [...new Set(paths.map((path) => resolve(path)))];
}

async function readIfPresent(path: string): Promise<string | undefined> {
  try {
    return await readTextFile(path);
  } catch (error) {
    const cause = error instanceof Error ? error.cause : undefined;
    if (cause instanceof Error && "code" in cause && cause.code === "ENOENT") return undefined;
    throw error;
  }
}
