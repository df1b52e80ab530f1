import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { connect } from "@slipway/deploy/node";
import { coreSpecifier } from "@slipway/inputs";
import {
  customTypeFiles,
  definitionsOfCluster,
  holdsDefinitions,
  importChart,
  isChart,
  kubernetesTypeFiles,
  takeCdk8sImports,
  wasImported,
  writeTypes,
} from "@slipway/inputs/import";
import { type JsonObject, SlipwayError } from "@slipway/objects";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import { addConnectionFlags, type ConnectionFlags, connectOptions } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { inputHostOf } from "../input-host.ts";
import { collect } from "../usage.ts";

interface Flags extends ConnectionFlags {
  readonly output: string;
  readonly cluster?: boolean;
  readonly values?: readonly string[];
  readonly spec?: string;
  readonly repo?: string;
  readonly chartVersion?: string;
}

export const importCommand: CliCommand = {
  register(program, host, run) {
    addConnectionFlags(program.command("import"))
      .description("Generate TypeScript types and classes for built-in or custom kinds, or for Helm charts.")
      .argument(
        "[paths...]",
        "files, folders and URLs with kind modules, CustomResourceDefinitions or ApplicationDefinitions; or charts (default: the built-in kinds, and the imports of cdk8s.yaml)",
      )
      .option("--cluster", "import the custom kinds of the cluster; implied by --context and --kubeconfig")
      .option("--spec <kind>", "write only the schema of this kind's spec and its type, to take over its CRD")
      .option("--repo <url>", "the repository of a chart that is given by its name")
      .option("--chart-version <version>", "the version of a chart in a repository or registry (default: the latest)")
      .option("--values <file>", "a values file for a chart's trial renders; may be repeated", collect)
      .option("-o, --output <folder>", "the output folder", "imports")
      .addHelpText(
        "after",
        "\nExamples:\n  slipway import\n  slipway import crds/ -o src/imports\n  slipway import --context staging\n  slipway import ./redis-23.1.1.tgz",
      )
      .action((paths: readonly string[], flags: Flags) => run(() => importGiven(paths, flags, host)));
  },
};

async function importGiven(paths: readonly string[], flags: Flags, host: CliHost): Promise<0> {
  if (flags.spec !== undefined) return importTypes(paths, flags, host);
  await importAll(paths, flags, host);
  if (paths.length === 0 && !namesCluster(flags))
    await takeCdk8sImports(
      inputHostOf(host),
      ({ path, ...chart }) => importAll([path], { ...flags, ...chart }, host),
      flags.output,
    );
  return exitCodes.success;
}

async function importAll(paths: readonly string[], flags: Flags, host: CliHost): Promise<0> {
  const charts = paths.filter((path) => isChart(path, flags, host.cwd));
  if (charts.length === 0 && (flags.repo ?? flags.chartVersion) !== undefined)
    throw new SlipwayError("--repo and --chart-version need the name of a chart.", { code: "USAGE" });
  if (charts.length !== 1 && flags.values !== undefined)
    throw new SlipwayError("--values needs exactly one chart.", { code: "USAGE" });
  // A chart's folder also gives the types of the CRDs in it, for which no helm is needed.
  const others = paths.filter((path) => !charts.includes(path) || holdsDefinitions(resolve(host.cwd, path)));
  const inputHost = inputHostOf(host);
  for (const chart of charts) {
    await importOneChart(chart, flags, host).catch((error: unknown) => {
      if (!others.includes(chart) || !SlipwayError.isSlipwayError(error)) throw error;
      // After a mere warning, the module of the earlier import would be published as if it were the new one.
      if (flags.values !== undefined || wasImported(chart, flags, host.cwd)) throw error;
      inputHost.warn(`only the chart's definitions are imported. ${error.message}`);
    });
  }
  return charts.length > 0 && others.length === 0 && !namesCluster(flags)
    ? exitCodes.success
    : importTypes(others, flags, host);
}

/** Without a terminal, progress takes a line for this many renders. */
const rendersPerLine = 20;

async function importOneChart(path: string, flags: Flags, host: CliHost): Promise<void> {
  const write = async (module: { file: string; text: string | undefined } | undefined): Promise<void> =>
    module && writeTypes(resolve(host.cwd, flags.output), new Map([[module.file, module.text]]));
  const show = (text: string): void => void (host.isInteractive && host.stderr.write(`\r\x1b[K${text}`));
  const inputHost = inputHostOf(host);
  const warn = (message: string): void => {
    show("");
    inputHost.warn(message);
  };
  const { advice, earlier } = await importChart(
    path,
    {
      ...flags,
      async onModule(module) {
        await write(module.earlier);
        await write(module);
        show("");
        host.stdout.write(`${module.file}\n`);
      },
      onProgress(renders) {
        const text = `Examining the chart: trial render ${renders}`;
        if (host.isInteractive) show(text);
        else if (renders % rendersPerLine === 0) host.stderr.write(`${text}\n`);
      },
    },
    { ...inputHost, warn },
  ).finally(() => show(""));
  await write(earlier);
  host.stdout.write(advice);
}

function namesCluster({ cluster, context, kubeconfig }: Flags): boolean {
  return cluster === true || context !== undefined || kubeconfig !== undefined;
}

async function importTypes(given: readonly string[], flags: Flags, host: CliHost): Promise<0> {
  // `cdk8s import k8s` is how users of cdk8s ask for the built-in kinds.
  const paths = given.join() === "k8s" && !existsSync(resolve(host.cwd, "k8s")) ? [] : given;
  const isOfCluster = namesCluster(flags);
  const moreDefinitions = isOfCluster ? () => readCluster(flags, host) : undefined;
  const files =
    isOfCluster || paths.length > 0 || flags.spec !== undefined
      ? await customTypeFiles(paths, { output: flags.output, spec: flags.spec, moreDefinitions }, inputHostOf(host))
      : kubernetesTypeFiles(await loadDescriptions(), coreSpecifier(resolve(host.cwd, flags.output)));
  await writeTypes(resolve(host.cwd, flags.output), files);
  for (const name of files.keys()) if (name.endsWith(".ts")) host.stdout.write(`${name}\n`);
  return exitCodes.success;
}

async function readCluster(flags: Flags, host: CliHost): Promise<JsonObject[]> {
  await using client = await connect(connectOptions(flags, host));
  return await definitionsOfCluster(client, host.interrupted);
}
