import { hostname, userInfo } from "node:os";
import type { DeploySet } from "@slipway/deploy";
import { selectConnection } from "@slipway/deploy/client";
import { type ConnectOptions, connect, readKubeconfig, readKubeconfigFile } from "@slipway/deploy/node";
import { type KubeClient, type ObjectRef, SlipwayError } from "@slipway/objects";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CliHost } from "../host.ts";
import { slipwayVersion } from "../version.ts";
import { nameOfInput } from "./input.ts";

/** Which cluster. */
export interface ConnectionFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export function addConnectionFlags(command: Command): Command {
  return command
    .option("--kubeconfig <file>", "the kubeconfig to use (default: $KUBECONFIG, or ~/.kube/config)")
    .option("--context <name>", "the context of the kubeconfig");
}

export function connectOptions({ kubeconfig, context }: ConnectionFlags, host: CliHost): ConnectOptions {
  return {
    env: host.env,
    ...(kubeconfig === undefined ? {} : { kubeconfig }),
    context,
    userAgent: `slipway/${slipwayVersion}`,
    onWarning: (text) => host.stderr.write(`warning: ${text}\n`),
  };
}

/** The default namespace of the selected kubeconfig context. */
export async function contextNamespace(flags: ConnectionFlags, host: CliHost): Promise<string> {
  const kubeconfig = await readKubeconfig(connectOptions(flags, host));
  return (await selectConnection(kubeconfig, { context: flags.context, readFile: readKubeconfigFile })).namespace;
}

/** Which cluster, which set: what commands that work with a set take. */
export interface ClusterFlags extends ConnectionFlags {
  readonly namespace?: string;
  readonly set?: string;
}

export function addClusterFlags(command: Command): Command {
  return addConnectionFlags(command)
    .option("-n, --namespace <name>", "the home of the set, and of objects that name no namespace")
    .option("--set <name>", "the name of the set (default: that of the folder or file)");
}

export type OutputFormat = "text" | "json" | "yaml" | "name";

export function outputOption(): Option {
  return new Option("-o, --output <format>", "how to print").choices(["text", "json", "yaml", "name"]).default("text");
}

/** Which objects are meant, and what may happen to them. */
export interface InputFlags extends ClusterFlags {
  readonly filename?: readonly string[];
  readonly recursive?: boolean;
  readonly createNamespace?: boolean;
  readonly selector?: string;
  readonly take?: readonly string[];
  readonly recreate?: readonly string[];
  readonly forceConflicts?: boolean;
}

export function addInputFlags(command: Command): Command {
  return addClusterFlags(command)
    .argument("[input...]", "programs, manifests, folders of manifests, or - for standard input")
    .option("-f, --filename <path>", "the same as an argument, as kubectl has it", collect)
    .option("-R, --recursive", "folders with all that is below them")
    .option("--create-namespace", "create the namespace of the set if it is missing")
    .option("-l, --selector <labels>", "only objects with these labels; nothing is deleted then")
    .option("--take <manager>", "take over the fields of this manager; may be repeated", collect)
    .option("--recreate <kind/name>", "delete an object and create it anew when a field of it cannot change", collect)
    .option("--force-conflicts", "set fields that other managers hold");
}

/** What changes objects needs to be allowed. */
export interface PlanFlags extends InputFlags {
  readonly adopt?: boolean;
  readonly delete?: readonly string[];
  readonly allowEmpty?: boolean;
  readonly pruneLimit: number;
  readonly prune: boolean;
}

export function addPlanFlags(command: Command): Command {
  return addInputFlags(command)
    .option("--adopt", "take over objects that helm, Flux, another set or another tool manages")
    .option(
      "--delete <kind/name>",
      "let a Namespace, a definition or a volume go that is no longer in the input",
      collect,
    )
    .option("--allow-empty", "delete everything when the input is empty")
    .option("--prune-limit <share>", "the most that may be deleted at once, from 0 to 1", parseShare, 0.5)
    .option("--no-prune", "delete nothing");
}

function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

function parseShare(text: string): number {
  const share = Number(text);
  if (!(share >= 0 && share <= 1)) throw new InvalidArgumentError("A share is a number from 0 to 1.");
  return share;
}

/** `Kind/name`, whatever the case, or `Kind/namespace/name`. */
export function matchesAny(refs: readonly string[] = []): (ref: ObjectRef) => boolean {
  const wanted = new Set(refs.map((ref) => ref.toLowerCase()));
  return ({ kind, namespace, name }) =>
    wanted.has(`${kind}/${name}`.toLowerCase()) || wanted.has(`${kind}/${namespace}/${name}`.toLowerCase());
}

export interface ClusterAccess extends AsyncDisposable {
  readonly client: KubeClient;
  readonly set: DeploySet;
  readonly holder: string;
  readonly version: string;
}

/** @param paths the input, which names the set when no flag does */
export async function openCluster(
  flags: ClusterFlags,
  paths: readonly string[],
  host: CliHost,
): Promise<ClusterAccess> {
  const name = flags.set ?? (await nameOfInput(paths, host.cwd));
  if (name === undefined || name === "") {
    throw new SlipwayError("the set has no name: standard input and several files give none. Add --set <name>.", {
      code: "USAGE",
    });
  }
  const namespace = await contextNamespace(flags, host);
  const client = await connect(connectOptions(flags, host));
  return {
    client,
    set: { name, namespace: flags.namespace ?? namespace },
    holder: `${userInfo().username}@${hostname()}/${process.pid}`,
    version: slipwayVersion,
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}
