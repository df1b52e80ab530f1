import { resolve } from "node:path";
import { App } from "@slipway/core";
import { controllerSet } from "@slipway/kinds/definitions";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CliCommand } from "../command.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { ControllerChart } from "../install/controller-chart.ts";
import { writeHelmChart } from "../install/helm-chart.ts";
import { ServerChart } from "../install/server-chart.ts";
import { addConnectionFlags, type ClusterFlags, openCluster } from "../launch/flags.ts";
import { addRunFlags, launch, type RunFlags } from "../launch/launch.ts";
import { type RemovalFlags, removeSet } from "./delete.ts";

interface InstallFlags extends ClusterFlags, RunFlags {
  readonly image: string;
  readonly replicas: number;
  readonly certManager: boolean;
  readonly adopt?: boolean;
  readonly export?: boolean;
  readonly chart?: string;
  readonly kinds?: boolean;
}

/** Where other parts of a Cozystack installation look for the server. */
const usualNamespace = "cozy-system";
const setName = "slipway";

export const installCommand: CliCommand = {
  register(program, host, run) {
    addRunFlags(addInstallationFlags(program.command("install")))
      .description("Install the Slipway API server (slipway serve) in a cluster, or the controller of kinds.")
      .addOption(
        kindsOption(
          "install slipway controller instead, which runs kinds written in TypeScript",
          "chart",
          "certManager",
        ),
      )
      .requiredOption("--image <name>", "the container image; build it with Slipway's Dockerfile")
      .option("--replicas <number>", "number of replicas", parseReplicas, 2)
      .option("--cert-manager", "let cert-manager issue the serving certificate, instead of the server itself", false)
      .option("--adopt", "take over an installation that helm, Flux or another tool manages")
      .option("--export", "print the manifests instead of applying them")
      .option("--chart <folder>", "write an equivalent Helm chart to this folder instead of installing")
      .addHelpText(
        "after",
        "\nExamples:\n  slipway install --image registry.example.com/slipway:0.1.0\n  slipway install --kinds --image registry.example.com/slipway:0.1.0\n",
      )
      .action((flags: InstallFlags) => run(() => install(flags, host)));
  },
};

export const uninstallCommand: CliCommand = {
  register(program, host, run) {
    addInstallationFlags(program.command("uninstall"))
      .description("Remove the Slipway API server from a cluster. Applications and their releases are kept.")
      .addOption(
        kindsOption("remove the controller of kinds instead; definitions, instances and their children are kept"),
      )
      .option("-y, --yes", "do not ask for confirmation")
      .action((flags: Omit<RemovalFlags, "timeout"> & Pick<InstallFlags, "kinds">) =>
        run(() => removeSet([], { ...inUsualPlace(flags), timeout: 600 }, host)),
      );
  },
};

export function addInstallationFlags(command: Command): Command {
  return addConnectionFlags(command)
    .option("-n, --namespace <name>", `the namespace of the installation (default: ${usualNamespace})`)
    .option("--set <name>", `the name under which the installed objects are tracked (default: ${setName})`);
}

/** The controller's namespace is fixed, because every kind has its account there. */
function kindsOption(description: string, ...others: readonly string[]): Option {
  return new Option("--kinds", description).conflicts(["namespace", "set", ...others]);
}

function parseReplicas(text: string): number {
  if (!/^[1-9]\d{0,2}$/.test(text)) throw new InvalidArgumentError("Expected a number from 1 to 999.");
  return Number(text);
}

/** The set of `slipway install`, unless flags name another. */
export function inUsualPlace<Flags extends ClusterFlags & Pick<InstallFlags, "kinds">>(
  flags: Flags,
): Flags & { readonly set: string; readonly namespace: string } {
  if (flags.kinds === true) return { ...flags, set: controllerSet.name, namespace: controllerSet.namespace };
  return { ...flags, set: flags.set ?? setName, namespace: flags.namespace ?? usualNamespace };
}

async function install(given: InstallFlags, host: CliHost): Promise<ExitCode> {
  const flags = inUsualPlace(given);
  if (flags.chart !== undefined) {
    const { image, replicas, certManager } = flags;
    await writeHelmChart(resolve(host.cwd, flags.chart), { image, replicas, certManager });
    return exitCodes.success;
  }
  const app = new App();
  if (flags.kinds === true) new ControllerChart(app, "controller", flags);
  else new ServerChart(app, "server", flags);
  if (flags.export === true) {
    host.stdout.write(app.synthYaml());
    return exitCodes.success;
  }
  await using cluster = await openCluster(flags, [], host);
  const options = { adopts: flags.adopt };
  return await launch(app.compile(), { cluster, flags, options, question: "Install?", host });
}
