import { examineInstallation, type Finding } from "@slipway/install/doctor";
import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { type ClusterFlags, openCluster } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { formatData } from "../output/data.ts";
import { slipwayVersion } from "../version.ts";
import { addInstallationFlags, inUsualPlace } from "./install.ts";

interface DoctorFlags extends ClusterFlags {
  readonly output: "text" | "json" | "yaml";
}

export const doctorCommand: CliCommand = {
  register(program, host, run) {
    addInstallationFlags(program.command("doctor"))
      .description("Diagnose a cluster's Slipway installation and suggest fixes. Exits with 1 on errors.")
      .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json", "yaml"]).default("text"))
      .action((flags: DoctorFlags) => run(() => doctor(flags, host)));
  },
};

async function doctor(flags: DoctorFlags, host: CliHost): Promise<ExitCode> {
  await using cluster = await openCluster(inUsualPlace(flags), [], host);
  const { client, set } = cluster;
  const findings = await examineInstallation({
    client,
    namespace: set.namespace,
    now: host.server.now(),
    version: slipwayVersion,
  });
  host.stdout.write(flags.output === "text" ? formatFindings(findings) : formatData(findings, flags.output));
  return findings.some(({ severity }) => severity === "error") ? exitCodes.failure : exitCodes.success;
}

function formatFindings(findings: readonly Finding[]): string {
  if (findings.length === 0) return "No problems found.\n";
  return findings.map(({ severity, problem, remedy }) => `${severity}: ${problem}\n  ${remedy}\n`).join("");
}
