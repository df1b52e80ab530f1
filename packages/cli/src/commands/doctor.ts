import type { CliCommand } from "../command.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { examineInstallation } from "../install/examine-installation.ts";
import { addClusterFlags, type ClusterFlags, openCluster } from "../launch/flags.ts";
import { inUsualPlace } from "./install.ts";

export const doctorCommand: CliCommand = {
  register(program, host, run) {
    addClusterFlags(program.command("doctor"))
      .description("Say what is wrong with the slipway serve of a cluster, and what to do. Exits with 1 on errors.")
      .action((flags: ClusterFlags) => run(() => doctor(flags, host)));
  },
};

async function doctor(flags: ClusterFlags, host: CliHost): Promise<ExitCode> {
  await using cluster = await openCluster(inUsualPlace(flags), [], host);
  const { client, set } = cluster;
  const findings = await examineInstallation({ client, namespace: set.namespace, now: host.server.now() });
  for (const { severity, problem, remedy } of findings) host.stdout.write(`${severity}: ${problem}\n  ${remedy}\n`);
  if (findings.length === 0) host.stdout.write("nothing is wrong\n");
  return findings.some(({ severity }) => severity === "error") ? exitCodes.failure : exitCodes.success;
}
