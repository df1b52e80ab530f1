import { refuseHelmRelease } from "@slipway/install";
import { unprotectAccounts } from "@slipway/kinds/operations";
import type { KubeClient } from "@slipway/objects";
import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import type { CliHost } from "../host.ts";
import { type RemovalFlags, removeSet } from "./delete.ts";
import { addInstallationFlags, type InstallFlags, inUsualPlace, kindsOption, partOf } from "./install.ts";

export const uninstallCommand: CliCommand = {
  register(program, host, run) {
    addInstallationFlags(program.command("uninstall"))
      .description("Remove the Slipway API server from a cluster. Applications and their releases are kept.")
      .addOption(
        kindsOption("remove the controller of kinds instead; definitions, instances and their children are kept"),
      )
      .addOption(new Option("--dashboard", "remove the dashboard instead").conflicts("kinds"))
      .option("-y, --yes", "do not ask for confirmation")
      .action((flags: Omit<RemovalFlags, "timeout"> & Pick<InstallFlags, "kinds" | "dashboard">) =>
        run(() => {
          const place = inUsualPlace(flags);
          return removeSet(
            [],
            { ...place, timeout: 600 },
            host,
            (client) => refuseHelmRelease(partOf(flags), place.namespace, client),
            flags.kinds ? (client) => leaveKinds(client, host) : undefined,
          );
        }),
      );
  },
};

async function leaveKinds(client: KubeClient, host: CliHost): Promise<void> {
  const names = await unprotectAccounts(client, host.interrupted);
  if (names.length === 0) return;
  host.stderr.write(
    `warning: these kinds stay: ${names.join(", ")}. Deleting them, their roles or their instances waits for a controller, ` +
      "also with --cascade=orphan. Do not remove finalizers by hand. To finish such a deletion, run: slipway controller\n",
  );
}
