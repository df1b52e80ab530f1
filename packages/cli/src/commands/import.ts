import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import { connect } from "@slipway/deploy/node";
import { formatGroupKind, type JsonObject, SlipwayError } from "@slipway/objects";
import { readKindDefinition } from "@slipway/objects/check";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import { readManifests } from "@slipway/objects/yaml";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { customTypes, mergeTypeFile } from "../import/custom-types.ts";
import { definitionsOfModules, kindModulesAt } from "../import/kind-modules.ts";
import { kubernetesTypeFiles } from "../import/kubernetes-types.ts";
import { writeTypes } from "../import/write-types.ts";
import { isKindModule } from "../kinds/kind-input.ts";
import { addConnectionFlags, type ConnectionFlags, connectOptions } from "../launch/flags.ts";
import { coreSpecifier } from "../program/libraries.ts";
import { findDefinitions } from "../synth/find-definitions.ts";

interface Flags extends ConnectionFlags {
  readonly output: string;
  readonly cluster?: boolean;
}

export const importCommand: CliCommand = {
  register(program, host, run) {
    addConnectionFlags(program.command("import"))
      .description("Generate TypeScript types and classes for built-in or custom kinds.")
      .argument(
        "[paths...]",
        "files and folders with kind modules, CustomResourceDefinitions or ApplicationDefinitions",
      )
      .option("--cluster", "import the custom kinds of the cluster; implied by --context and --kubeconfig")
      .option("-o, --output <folder>", "the output folder", "imports")
      .addHelpText(
        "after",
        "\nExamples:\n  slipway import\n  slipway import crds/ -o src/imports\n  slipway import --context staging",
      )
      .action((paths: readonly string[], flags: Flags) => run(() => importTypes(paths, flags, host)));
  },
};

async function importTypes(given: readonly string[], flags: Flags, host: CliHost): Promise<0> {
  const url = given.find((path) => /^https?:\/\//.test(path));
  if (url !== undefined)
    throw new SlipwayError(`${url}: URLs are not supported. Download the file and pass its path.`, { code: "USAGE" });
  // `cdk8s import k8s` is how users of cdk8s ask for the built-in kinds.
  const paths = given.join() === "k8s" && !existsSync(resolve(host.cwd, "k8s")) ? [] : given;
  const isOfCluster = flags.cluster === true || flags.context !== undefined || flags.kubeconfig !== undefined;
  const files =
    isOfCluster || paths.length > 0
      ? await customTypeFiles(paths, { ...flags, cluster: isOfCluster }, host)
      : kubernetesTypeFiles(await loadDescriptions(), coreSpecifier(resolve(host.cwd, flags.output)));
  await writeTypes(resolve(host.cwd, flags.output), files);
  for (const name of files.keys()) host.stdout.write(`${name}\n`);
  return exitCodes.success;
}

async function customTypeFiles(paths: readonly string[], flags: Flags, host: CliHost): Promise<Map<string, string>> {
  const named = paths.map((path) => resolve(host.cwd, path));
  const warn = (message: string): void => {
    const isOfModules = named.some((path) => message.startsWith(`${path}: no `) && kindModulesAt(path).length > 0);
    if (!isOfModules) host.stderr.write(`warning: ${message}\n`);
  };
  const types = customTypes(
    [
      ...(await definitionsOfModules(named, host)),
      ...findDefinitions({ named: named.filter((path) => !isKindModule(path)) }, { readManifests, warn }),
      ...(flags.cluster === true ? await definitionsOfCluster(flags, host) : []),
    ],
    warn,
  );
  if (types.size === 0) {
    const place = paths.length === 0 ? "the cluster" : paths.join(", ");
    throw new SlipwayError(`there are no custom kinds to import from ${place}.`, { code: "USAGE" });
  }
  const core = coreSpecifier(resolve(host.cwd, flags.output));
  const files = new Map<string, string>();
  for (const [name, kinds] of types) {
    const path = resolve(host.cwd, flags.output, name);
    files.set(name, mergeTypeFile(existsSync(path) ? readFileSync(path, "utf8") : "", kinds, core));
  }
  return files;
}

const definingKinds = ["CustomResourceDefinition", "ApplicationDefinition"];

async function definitionsOfCluster(flags: Flags, host: CliHost): Promise<JsonObject[]> {
  await using client = await connect(connectOptions(flags, host));
  const served = await client.kinds({ signal: host.interrupted });
  const lists = served
    .filter(({ kind, verbs }) => definingKinds.includes(kind) && verbs.includes("list"))
    .map((kind) => client.list(kind, { signal: host.interrupted }));
  const listed = (await Promise.all(lists)).flatMap(({ items }) => items);
  // slipway dev serves some kinds, such as HelmRelease, from bundled definitions that it does not list.
  const unlisted = new Set(served.map(formatGroupKind));
  for (const definition of listed) unlisted.delete(definedKind(definition));
  const bundled = await readCustomResourceDefinitions();
  return [...listed, ...bundled.filter((definition) => unlisted.has(definedKind(definition)))];
}

function definedKind(definition: JsonObject): string {
  const defined = readKindDefinition(definition);
  return defined === undefined ? "" : formatGroupKind(defined);
}
