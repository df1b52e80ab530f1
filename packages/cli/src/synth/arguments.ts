import { type FileOrder, type Format, formats, orders, refuseAllowing } from "@slipway/inputs/synth";
import { type Command, InvalidArgumentError, Option } from "commander";
import { collect, configOption, usage } from "../usage.ts";
import { helpDetails } from "./help.ts";

interface SynthFlags {
  readonly output?: string;
  readonly stdout: boolean;
  readonly check: boolean;
  readonly format: Format;
  readonly order: FileOrder;
  readonly allow: readonly string[];
  /** Run again whenever a file changes. */
  readonly watch: boolean;
  /** Files and folders with definitions of custom kinds. */
  readonly schemas: readonly string[];
  readonly config?: string;
  readonly env?: string;
  /** Set by a command that runs `synth` for itself: who judges the objects, in place of the built-in schemas. */
  readonly judge?: "cluster" | "caller";
}

export interface SynthArguments extends SynthFlags {
  /** `undefined`: the `cdk8s.yaml` of the working directory. */
  readonly program: string | undefined;
  /** Handed to the program. */
  readonly programArgs: readonly string[];
}

export function addSynthFlags(command: Command): Command {
  return command
    .argument(
      "[program]",
      "a kind, a TypeScript or JavaScript file, a cdk8s.yaml, or a folder (default: cdk8s.yaml, main.ts, or the folder's only kind)",
    )
    .argument("[arguments...]", "passed to the program; write -- before them")
    .option("-o, --output <folder>", "the output folder (default: the outdir of the App, or dist)")
    .addOption(
      new Option("--stdout", "print everything as one stream instead of writing files")
        .conflicts(["output", "check"])
        .default(false),
    )
    .addOption(new Option("--format <format>", "the output format").choices(formats).default("yaml"))
    .addOption(new Option("--order <order>", "the order of files and objects").choices(orders).default("cdk8s"))
    .option("--check", "write nothing and show what would change; values of Secrets are hidden", false)
    .option("-w, --watch", "run again whenever a file in the program's folder changes", false)
    .option("--schemas <path>", "file or folder with definitions of custom kinds; may be repeated", collect, [])
    .addOption(configOption())
    .option("--env <name>", "take the input, config and arguments of an environment in package.json")
    .option("--allow <code>", "accept problems with this code; may be repeated", collectAllowable, [])
    .addOption(new Option("--judge <who>").choices(["cluster", "caller"]).hideHelp())
    .addHelpText("after", helpDetails);
}

function collectAllowable(code: string, before: readonly string[]): readonly string[] {
  const refusal = refuseAllowing(code);
  if (refusal !== undefined) throw new InvalidArgumentError(refusal);
  return [...before, code];
}

/**
 * @param command a command that has parsed its arguments
 * @throws {SlipwayError} `USAGE` for conflicting options.
 */
export function readSynthArguments(command: Command): SynthArguments {
  const flags = command.opts<SynthFlags>();
  const { rawArgs } = command.parent as Command & { readonly rawArgs: readonly string[] };
  const separator = rawArgs.indexOf("--");
  const programArgs = separator === -1 ? [] : rawArgs.slice(separator + 1);
  const [program, ...more] = command.args.slice(0, command.args.length - programArgs.length);
  if (more.length > 0) {
    throw usage(
      `"${more[0]}" is one argument too many. Arguments for the program go after --: slipway synth ${program} -- ${more.join(" ")}`,
    );
  }
  if (flags.format === "compiled" && !flags.stdout) throw usage("--format compiled requires --stdout.");
  return { ...flags, program, programArgs };
}
