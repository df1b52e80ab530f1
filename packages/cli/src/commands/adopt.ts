import type { CliCommand } from "../command.ts";
import { historyLimitOption } from "../flags/history-flags.ts";
import { readinessOption } from "../flags/readiness-rules.ts";
import { addInputFlags, finalizerOption } from "../flags/set-flags.ts";
import type { ApplyFlags } from "../launch/apply-input.ts";
import { addRunFlags } from "../launch/launch.ts";
import { apply } from "./apply.ts";

const examples = `
The state before the adoption becomes a revision, to which slipway rollback returns.

A kind module takes over the CRD of its name from kro or an operator, with all instances and
their children. All kinds of that input are published. There is no way back, so begin with:
  slipway plan web-app.ts --adopt

Examples:
  helm get values shop -n shop -o yaml > values.yaml
  slipway adopt ./shop --values values.yaml --set shop -n shop --dry-run
  helm get manifest shop -n shop | slipway adopt - --set shop -n shop
  slipway adopt web-app.ts --remove-finalizer acme.example/clean-up
`;

export const adoptCommand: CliCommand = {
  register(program, host, run) {
    addRunFlags(addInputFlags(program.command("adopt")))
      .option("--dry-run", "show the plan and change nothing")
      .addOption(finalizerOption())
      .addOption(historyLimitOption())
      .addOption(readinessOption())
      .description("Take over existing objects from kubectl, helm or another tool, without creating or pruning any.")
      .addHelpText("after", examples)
      .action((input: string[], flags: ApplyFlags) => run(() => apply(input, { ...flags, onlyAdopts: true }, host)));
  },
};
