import { defaultKindModule, findModuleOfKind, mayNameKind } from "@slipway/inputs/synth";
import type { Command } from "commander";
import type { CliCommand } from "../command.ts";
import { addSynthFlags, readSynthArguments, type SynthArguments } from "../synth/arguments.ts";
import { synth } from "../synth/synth.ts";
import type { SynthHost } from "../synth/synth-host.ts";
import { isRerun } from "../synth/trace.ts";
import { watchProgram } from "../synth/watch.ts";
import { usage } from "../usage.ts";

/** Its process loads none of the other commands: see `start/run.ts`. */
export const synthCommand: CliCommand<SynthHost> = {
  register(program, host, run) {
    addSynthFlags(program.command("synth"))
      .description("Run a program, validate its Kubernetes objects and write them to files.")
      .action((_program, _arguments, _flags, command: Command) =>
        run(async () => {
          const args = await withKindModule(await withEnvironment(readSynthArguments(command), host), host);
          return args.watch && host.isStandby !== true && !isRerun(host) ? watchProgram(args, host) : synth(args, host);
        }),
      );
  },
};

async function withEnvironment(args: SynthArguments, { cwd }: SynthHost): Promise<SynthArguments> {
  if (args.env === undefined) return args;
  const { selectEnvironment } = await import("../environment/select.ts");
  const inputs = args.program === undefined ? [] : [args.program];
  const selected = selectEnvironment({ flags: args, inputs, cwd, needsCluster: false, needsInput: true });
  const { filename = inputs, config, programArgs = [] } = selected;
  if (filename.length > 1) {
    throw usage(
      `--env ${args.env} has the inputs ${filename.join(" ")}, and synth takes one. Pass one in place of --env, with its --config and arguments.`,
    );
  }
  return { ...args, program: filename[0], programArgs, ...(config !== undefined && { config }) };
}

async function withKindModule(args: SynthArguments, host: SynthHost): Promise<SynthArguments> {
  const { program } = args;
  if (program === undefined) return { ...args, program: defaultKindModule(host.cwd) };
  return mayNameKind(program, host.cwd)
    ? { ...args, program: (await findModuleOfKind(program, host)) ?? program }
    : args;
}
