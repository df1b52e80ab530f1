import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { basename, isAbsolute, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { LogFormat } from "@slipway/apiserver";
import { SlipwayError } from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import { type ControlPlane, type ControlPlaneOptions, startControlPlane } from "../control-plane.ts";
import type { FileProblem } from "../definition-files.ts";
import type { ControllerChoice } from "../dev/controllers.ts";
import { addStorageFlags, readStorageFlags, type StorageFlags } from "../dev/storage-flags.ts";
import { exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type AuditFlags, openAuditFile } from "../output/audit-file.ts";
import { serverLog } from "../output/log.ts";
import { aborted, parseLogFormat, parsePort, parseVerbosity, unlessInterrupted } from "./server-flags.ts";

interface DevFlags extends AuditFlags, ControllerChoice, StorageFlags {
  readonly port: number;
  readonly data: string;
  /** `false`: none. @default those of {@link example} */
  readonly definitions?: string | false;
  readonly verbosity: number;
  readonly logFormat: LogFormat;
}

export const devCommand: CliCommand = {
  register(program, host, run) {
    const command = program
      .command("dev")
      .description("Run a control plane in this process, without a cluster. Ctrl-C stops it.")
      .option("--port <number>", "port on 127.0.0.1; 0 picks a free port", parsePort, 6443)
      .option("--data <folder>", "where objects, certificates and the kubeconfig are kept", ".slipway")
      .option(
        "--definitions <folder>",
        "ApplicationDefinitions and CustomResourceDefinitions to load (*.yaml; default: an example platform)",
      )
      .option("--no-definitions", "do not load the example platform")
      .addOption(
        new Option(
          "--workloads <mode>",
          "simulated: pods become ready without containers; none: no pods are created; external: you run kube-controller-manager",
        )
          .choices(["simulated", "none", "external"])
          .default("simulated"),
      )
      .addOption(
        new Option("--releases <mode>", "simulated: HelmReleases become ready without Helm; external: you run Flux")
          .choices(["simulated", "external"])
          .default("simulated"),
      )
      .option("-v, --verbosity <level>", "log level: 0 logs failures, 3 also logs requests", parseVerbosity, 0)
      .option("--log-format <format>", "text (klog format) or json", parseLogFormat, "text")
      .option("--audit-policy-file <file>", "an audit.k8s.io/v1 Policy that selects the requests to log")
      .option("--audit-log-path <file>", "the audit log, with one line of JSON per event");
    addStorageFlags(command)
      .addHelpText(
        "after",
        "\nExamples:\n  slipway dev\n  slipway dev --definitions crds/\n  slipway dev --port 0 --data /tmp/platform --no-definitions\n  slipway dev --storage etcd://127.0.0.1:2379 --data /tmp/server-a",
      )
      .action((flags: DevFlags) => run(() => dev(flags, host)));
  },
};

/** A platform that comes with this package. */
const example = fileURLToPath(new URL("../../examples/platform", import.meta.url));

async function dev(flags: DevFlags, host: CliHost): Promise<0> {
  const { port, data, definitions, workloads, releases, verbosity, logFormat } = flags;
  await using audit = await openAuditFile(flags, host);
  const { server, requestLog } = serverLog(host, { verbosity, format: logFormat });
  const starting = start({
    port,
    dataFolder: resolve(host.cwd, data),
    definitionsFolder:
      definitions === false ? undefined : resolve(host.cwd, definitions ?? join(example, "definitions")),
    workloads,
    releases,
    ...(await readStorageFlags(flags, host.cwd)),
    host: server,
    signal: host.interrupted,
    requestLog(entry) {
      requestLog?.(entry);
      audit?.log(entry);
    },
  });
  const controlPlane = await unlessInterrupted(starting, host.interrupted);
  if (controlPlane === undefined) return exitCodes.success;
  try {
    // The default folder lies in the user's project, and holds private keys.
    if (basename(data) === ".slipway") await writeFile(resolve(host.cwd, data, ".gitignore"), "*\n");
    host.stderr.write(describeProblems("recreated", controlPlane.repaired, host.cwd));
    host.stderr.write(describeProblems("not served", controlPlane.problems, host.cwd));
    const hasExample = definitions === undefined;
    host.stdout.write(
      describe(controlPlane, { ...flags, hasExample, dataFolder: resolve(host.cwd, data), cwd: host.cwd }),
    );
    await Promise.race([aborted(host.interrupted), aborted(controlPlane.failed)]);
    controlPlane.failed.throwIfAborted();
    host.stderr.write("  stopping\n");
  } finally {
    await controlPlane[Symbol.asyncDispose]();
  }
  return exitCodes.success;
}

/** @throws {SlipwayError} as {@link startControlPlane}; a taken port names the flag that chooses another. */
async function start(options: ControlPlaneOptions): Promise<ControlPlane> {
  try {
    return await startControlPlane(options);
  } catch (cause) {
    if (!SlipwayError.isSlipwayError(cause) || cause.code !== "PORT_IN_USE") throw cause;
    // biome-ignore lint/style/useErrorCause: the cause would be printed, and it says the same
    throw new SlipwayError(
      `port ${options.port} on 127.0.0.1 is in use. ` +
        "Stop the program that listens there, or choose another port with --port (0 picks a free port).",
      { code: "PORT_IN_USE" },
    );
  }
}

/** As the user would type it: relative below the working directory, absolute elsewhere. */
function shortPath(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return short.startsWith("..") || isAbsolute(short) ? path : short;
}

function describeProblems(title: string, problems: readonly FileProblem[], cwd: string): string {
  return problems.map(({ file, problem }) => `  ${title}: ${located(file, problem, cwd)}\n`).join("");
}

/** Problems of syntax begin with the file and the line; others get the file in front. */
function located(file: string | undefined, problem: string, cwd: string): string {
  if (file === undefined) return problem;
  const short = shortPath(file, cwd);
  return problem.startsWith(`${file}:`) ? short + problem.slice(file.length) : `${short}: ${problem}`;
}

function describeControllers({ workloads, releases }: ControllerChoice): string {
  if (workloads === "none") return "No controller runs here: Deployments get no pods, and READY stays Unknown.";
  if (workloads === "external")
    return "No controller runs here: start a kube-controller-manager, and slipway node for pods.";
  return releases === "external"
    ? "Workloads are simulated: pods become ready, but no container runs. HelmReleases wait for Flux."
    : "Workloads are simulated: pods and releases become ready, but no container runs.";
}

interface Surroundings extends ControllerChoice, StorageFlags {
  /** Whether the example platform is loaded. */
  readonly hasExample: boolean;
  readonly dataFolder: string;
  readonly cwd: string;
}

function describe({ url, kubeconfig, kinds, customKinds }: ControlPlane, surroundings: Surroundings): string {
  const { storage, dataFolder, cwd } = surroundings;
  const data = storage === "sqlite" ? `${shortPath(dataFolder, cwd)}/` : `etcd at ${storage.endpoints.join(", ")}`;
  const config = shortPath(kubeconfig, cwd);
  const shown = isAbsolute(config) ? config : `$PWD/${config}`;
  const platform = kinds === 0 ? "" : `, and ${kinds} kinds in apps.cozystack.io/v1alpha1`;
  const builtIn = new Set(kubernetesKinds().map(({ group, kind }) => `${group}/${kind}`)).size;
  return `  Slipway control plane on ${url}   data in ${data}
  ${builtIn} built-in kinds, ${customKinds} custom kinds${platform}

  export KUBECONFIG=${shown}
${firstSteps(surroundings)
  .map((step) => `  ${step}\n`)
  .join("")}
  ${describeControllers(surroundings)}
`;
}

/** Only what works as it stands. */
function firstSteps({ hasExample, cwd }: Surroundings): string[] {
  const command = existsSync(join(cwd, "node_modules/.bin/slipway")) ? "npx slipway" : "slipway";
  const program = existsSync(join(cwd, "main.ts")) ? [`${command} apply main.ts`] : [];
  if (!hasExample) return [...program, "kubectl create deployment web --image nginx", "kubectl get deployments,pods"];
  const inRepository = "examples/platform/postgres.yaml";
  const application = existsSync(join(cwd, inRepository))
    ? inRepository
    : shortPath(join(example, "postgres.yaml"), cwd);
  return [
    ...program,
    "kubectl api-resources --api-group apps.cozystack.io",
    `kubectl apply -f ${application}`,
    "kubectl get postgreses -n tenant-root",
  ];
}
