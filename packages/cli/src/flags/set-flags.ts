import { hostname } from "node:os";
import { join } from "node:path";
import { changesOf, type DeploySet, type Plan } from "@slipway/deploy";
import { selectConnection } from "@slipway/deploy/client";
import { type ConnectOptions, connect, readKubeconfig, readKubeconfigFile } from "@slipway/deploy/node";
import { nameOfInput } from "@slipway/inputs";
import { type KubeClient, SlipwayError } from "@slipway/objects";
import { shellWord } from "@slipway/objects/facts";
import { type Command, InvalidArgumentError, Option } from "commander";
import { addEnvironmentFlags } from "../environment/flags.ts";
import type { CliHost } from "../host.ts";
import { inputHostOf } from "../input-host.ts";
import { serverWarningsOn } from "../output/server-warnings.ts";
import { ifRepeated } from "../repeated-flags.ts";
import { collect, configOption, usage } from "../usage.ts";
import { slipwayVersion } from "../version.ts";
import { type ConflictRule, collectConflictRule } from "./conflict-rules.ts";
import { matchesAny } from "./kind-names.ts";
import { addChartFlags, addReadFlags, type ChartFlags, type ReadFlags, toChartOptions } from "./read-flags.ts";
import { setNamespace } from "./set-namespace.ts";

/** Which cluster. */
export interface ConnectionFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
}

export function addConnectionFlags(command: Command): Command {
  return command
    .option("--kubeconfig <file>", "the kubeconfig to use (default: $KUBECONFIG, or ~/.kube/config)")
    .option("--context <name>", "the kubeconfig context to use");
}

export function connectOptions({ kubeconfig, context }: ConnectionFlags, host: CliHost): ConnectOptions {
  return {
    env: host.env,
    ...(kubeconfig === undefined ? {} : { kubeconfig }),
    context,
    suggestedKubeconfig: join(host.cwd, ".slipway/kubeconfig"),
    userAgent: `slipway/${slipwayVersion}`,
    onWarning: serverWarningsOn(host),
  };
}

/** The default namespace of the selected kubeconfig context. */
export async function contextNamespace(flags: ConnectionFlags, host: CliHost): Promise<string> {
  return (await readContext(connectOptions(flags, host))).namespace;
}

/** The settings of the selected context. The server's address has no password, so it may be printed. */
export async function readContext(
  options: ConnectOptions,
): Promise<Awaited<ReturnType<typeof selectConnection>> & Destination> {
  const kubeconfig = await readKubeconfig(options);
  const settings = await selectConnection(kubeconfig, { context: options.context, readFile: readKubeconfigFile });
  const server = settings.server.replace(/(?<=\/\/)[^/]*@/, "");
  return { ...settings, server, context: options.context ?? kubeconfig.currentContext ?? "" };
}

/** Flags that select the cluster and the set. */
export interface ClusterFlags extends ConnectionFlags, ChartFlags {
  readonly namespace?: string;
  readonly set?: string;
  /** The words after `--`. */
  readonly programArgs?: readonly string[];
}

const valuesRemedy = "To give values to a chart, put them in a file and pass --values <file>.";

function addClusterFlags(command: Command): Command {
  return addEnvironmentFlags(addConnectionFlags(command))
    .option("-n, --namespace <name>", "the namespace of the set, and the default for its objects")
    .addOption(
      ifRepeated(
        new Option("--set <name>", "the name of the set (default: the name of the input folder or manifest)"),
        (texts) => (texts.some((text) => text.includes("=")) ? valuesRemedy : "A run works on one set."),
      ),
    )
    .addHelpText("after", "\nA set is a named group of objects that are applied, pruned and deleted together.");
}

export type OutputFormat = "text" | "json" | "yaml" | "name";

export function outputOption(...more: readonly string[]): Option {
  return new Option("-o, --output <format>", "output format")
    .choices(["text", "json", "yaml", "name", ...more])
    .default("text");
}

/** The flags of commands that work on an existing set. */
export interface SetFlags extends ClusterFlags {
  readonly filename?: readonly string[];
  readonly output?: OutputFormat;
}

/** @param output `null` if the command has that flag already */
export function addSetFlags(command: Command, output: Option | null = outputOption()): Command {
  addChartFlags(addClusterFlags(command))
    .argument("[input]", "the kind, program, manifest or folder that the set was applied from; not needed with --set")
    .option("-f, --filename <path>", "the input, as in kubectl", collect)
    .addOption(configOption().hideHelp()); // not needed, but the arguments of apply should work
  return output === null ? command : command.addOption(output);
}

export function describeMissingSet({ name, namespace }: DeploySet): string {
  return `set ${name} not found in namespace ${namespace}. To list all sets: kubectl get configmaps -A -l applyset.kubernetes.io/id`;
}

/** Flags that select the input objects and what may happen to them. */
export interface InputFlags extends ClusterFlags, ReadFlags {
  readonly createNamespace?: boolean;
  readonly selector?: string;
  readonly take?: readonly string[];
  readonly recreate?: readonly string[];
  readonly onConflict?: readonly ConflictRule[];
  readonly forceConflicts?: boolean;
  readonly applysetLabels?: boolean;
  readonly concurrency?: number;
}

export function addInputFlags(command: Command): Command {
  addReadFlags(addClusterFlags(command))
    .option("--create-namespace", "create the namespace of the set if it is missing")
    .addOption(
      ifRepeated(
        new Option("-l, --selector <labels>", "only include objects with these labels; turns off pruning"),
        (texts) => `To require all of them, pass --selector ${shellWord(texts.join(","))}`,
      ),
    )
    .option("--applyset-labels", "label every object with applyset.kubernetes.io/part-of");
  return addChangeFlags(command);
}

/** How existing objects are changed. */
export function addChangeFlags(command: Command): Command {
  return command
    .option("--take <manager>", "take over the fields of this manager; may be repeated", collect)
    .option(
      "--recreate <kind/name>",
      "delete and create this object: to change an immutable field, or to run a Job again",
      collect,
    )
    .option(
      "--on-conflict <rule>",
      "what to do when another manager owns a field: fail, take, share or give-up; for a single field, write Deployment.spec.replicas=give-up",
      collectConflictRule,
    )
    .option("--force-conflicts", "the same as --on-conflict take")
    .option("--concurrency <number>", "how many objects to work on at once (default: 16)", parseCount);
}

/** Flags that permit changes which need the user's consent. */
export interface PlanFlags extends InputFlags {
  readonly adopt?: boolean;
  /** Set by `slipway adopt`, which has none of the other flags. */
  readonly onlyAdopts?: true;
  readonly removeFinalizer?: readonly string[];
  readonly delete?: readonly string[];
  readonly allowEmpty?: boolean;
  readonly pruneLimit?: number;
  readonly prune?: boolean;
  readonly hooks?: boolean;
}

export function addPlanFlags(command: Command): Command {
  return addConsentFlags(addInputFlags(command)).addOption(finalizerOption());
}

export function finalizerOption(): Option {
  return new Option(
    "--remove-finalizer <name>",
    "when a kind takes over a CRD, remove this finalizer of the old controller",
  ).argParser(collect);
}

export function addConsentFlags(command: Command): Command {
  return command
    .option("--adopt", "take over objects that helm, Flux, another set or another tool manages")
    .option("--delete <kind/name>", "allow pruning this Namespace, CustomResourceDefinition, volume or claim", collect)
    .option("--allow-empty", "delete everything when the input is empty")
    .option("--prune-limit <fraction>", "the largest fraction of the set that one run may prune", parseShare, 0.5)
    .option("--no-prune", "keep objects that are no longer in the input")
    .addOption(hooksOption());
}

export function hooksOption(): Option {
  return new Option("--no-hooks", "do not run Helm hooks");
}

export function parseCount(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("Expected a positive integer.");
  return Number(text);
}

function parseShare(text: string): number {
  const share = Number(text);
  if (!(share >= 0 && share <= 1)) throw new InvalidArgumentError("Expected a number from 0 to 1.");
  return share;
}

/** @throws {SlipwayError} `USAGE` if `--recreate` names an object that the plan does not have. */
export function checkRecreated(names: readonly string[] = [], plan: Plan): void {
  const refs = changesOf(plan).map(({ target }) => target.ref);
  const unknown = names.find((name) => !refs.some(matchesAny([name])));
  if (unknown === undefined) return;
  throw new SlipwayError(
    `--recreate ${unknown}: this run applies no such object. Write Kind/name or Kind/namespace/name, such as Job/migrate.`,
    { code: "USAGE" },
  );
}

/** The cluster that a plan is for. */
export interface Destination {
  readonly context: string;
  readonly server: string;
}

export interface ClusterAccess extends AsyncDisposable {
  readonly destination: Destination;
  readonly connection: ConnectionFlags;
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
  const name = flags.set ?? (await nameOfInput(paths, inputHostOf(host), toChartOptions(flags)));
  if (name === undefined || name === "") {
    throw new SlipwayError("the set needs a name. Pass --set <name>, or a single file or folder to name it after.", {
      code: "USAGE",
    });
  }
  if (name.includes("=")) {
    throw usage(`--set ${name.split("=")[0]}=…: this flag names the set of objects, unlike Helm's. ${valuesRemedy}`);
  }
  const settings = await readContext(connectOptions(flags, host));
  const client = await connect(connectOptions(flags, host));
  return {
    client,
    connection: {
      ...(flags.kubeconfig && { kubeconfig: flags.kubeconfig }),
      ...(flags.context && { context: flags.context }),
    },
    destination: { context: settings.context, server: settings.server },
    set: { name, namespace: flags.namespace ?? (await setNamespace(name, settings, client, host)) },
    holder: `${host.env.USER ?? host.env.LOGNAME ?? `uid-${process.getuid?.()}`}@${hostname()}/${process.pid}`,
    version: slipwayVersion,
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}
