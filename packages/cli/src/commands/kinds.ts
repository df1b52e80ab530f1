import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import { configOption } from "../kinds/kind-input.ts";
import type { RenderFlags } from "../kinds/render-command.ts";

export const kindsCommand: CliCommand = {
  register(program, host, run) {
    const kinds = program.command("kinds").description("Work with kinds written in TypeScript.");
    kinds
      .command("render")
      .description("Validate an instance of a kind and print its children, without a cluster.")
      .argument("<module>", "the kind module")
      .argument("<instance>", "a YAML or JSON file with one or more instances, or - for standard input")
      .addOption(configOption())
      .option("--observed <file>", "the objects that observed and lookup find (default: none)")
      .addOption(new Option("-o, --output <format>", "output format").choices(["yaml", "json"]).default("yaml"))
      .addHelpText(
        "after",
        "\nThe status goes to standard error.\n\nExample:\n  slipway kinds render web-app.ts shop.yaml",
      )
      .action((module: string, instance: string, flags: RenderFlags) =>
        run(async () => (await import("../kinds/render-command.ts")).renderFile(module, instance, flags, host)),
      );
  },
};
