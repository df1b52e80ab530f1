import { refuseAllowing } from "@slipway/inputs";
import { checkInput } from "@slipway/inputs/check";
import { kubernetesRelease, SlipwayError } from "@slipway/objects";
import { nextKubernetesVersion } from "@slipway/objects/internal";
import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import { addEnvironmentFlags } from "../environment/flags.ts";
import type { EnvironmentFlags } from "../environment/select.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { addReadFlags, type ReadFlags, toReadOptions } from "../flags/read-flags.ts";
import type { CliHost } from "../host.ts";
import { inputHostOf } from "../input-host.ts";
import { formatData } from "../output/data.ts";
import { counted, formatDiagnostics } from "../output/diagnostics.ts";
import { collect } from "../usage.ts";

interface CheckFlags extends ReadFlags, Pick<EnvironmentFlags, "set" | "namespace"> {
  readonly schemas?: readonly string[];
  readonly allKinds?: boolean;
  readonly strict?: boolean;
  readonly output: "text" | "json" | "yaml";
}

export const checkCommand: CliCommand = {
  register(program, host, run) {
    addEnvironmentFlags(addReadFlags(program.command("check")))
      .option("--schemas <path>", "file, folder or URL with definitions of custom kinds; may be repeated", collect)
      .option("--all-kinds", "check the kinds in all subfolders, and warn of code that no render has reached")
      .option("--strict", "exit with 1 on warnings too")
      .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json", "yaml"]).default("text"))
      .description(
        `Validate objects without a cluster, by the rules of ${kubernetesRelease} and ${nextKubernetesVersion}. Exits with 1 on errors.`,
      )
      .addHelpText(
        "after",
        "\nExamples:\n  slipway check manifests/ -R\n  slipway check main.ts -o json\n" +
          "  slipway check manifests/ --allow UNKNOWN_FIELD   # for a newer cluster\n",
      )
      .action((input: string[], flags: CheckFlags) => run(() => check(input, flags, host)));
  },
};

async function check(input: readonly string[], flags: CheckFlags, host: CliHost): Promise<ExitCode> {
  const { filename = [], allow = [], schemas = [], strict, output } = flags;
  for (const code of allow) {
    const refusal = refuseAllowing(code);
    if (refusal !== undefined) throw new SlipwayError(`--allow ${code}: ${refusal}`, { code: "USAGE" });
  }
  const set = { name: flags.set, namespace: flags.namespace }; // from --env
  const report = await checkInput([...filename, ...input], inputHostOf(host), {
    ...toReadOptions(flags),
    set,
    schemas,
    allKinds: flags.allKinds,
  });
  const { objects, diagnostics, unchecked } = report;
  const checked = `${counted(objects, "object")} checked against ${kubernetesRelease} with the additions of ${nextKubernetesVersion}`;
  host.stdout.write(
    output === "text" ? formatDiagnostics(diagnostics, checked, unchecked) : formatData(report, output),
  );
  const failures = diagnostics.filter(
    ({ severity, code }) => severity === "error" || (strict === true && !allow.includes(code)),
  );
  if (output === "text" && failures.some(({ code }) => code === "UNKNOWN_FIELD"))
    host.stdout.write("For a newer cluster, --allow UNKNOWN_FIELD turns unknown fields into warnings.\n");
  return failures.length > 0 ? exitCodes.failure : exitCodes.success;
}
