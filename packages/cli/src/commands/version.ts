import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import { formatData } from "../output/data.ts";
import { slipwayVersion } from "../version.ts";

export const versionCommand: CliCommand = {
  register(program, host, run) {
    program
      .command("version")
      .description("Print the version of slipway.")
      .addOption(program.createOption("-o, --output <format>", "output format").choices(["json", "yaml"]))
      .action(({ output }: { readonly output?: "json" | "yaml" }) =>
        run(async () => {
          host.stdout.write(
            output === undefined ? `slipway ${slipwayVersion}\n` : formatData({ version: slipwayVersion }, output),
          );
          return exitCodes.success;
        }),
      );
  },
};
