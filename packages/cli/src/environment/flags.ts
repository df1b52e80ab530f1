import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { namesProgram } from "@slipway/inputs";
import { SlipwayError } from "@slipway/objects";
import type { Command } from "commander";
import { type EnvironmentFlags, type Invocation, selectEnvironment } from "./select.ts";

/** Adds `--env` and `-- ARGS`. `main` calls {@link resolveEnvironment} before the action of such a command. */
export function addEnvironmentFlags(command: Command): Command {
  return addEnvOption(command)
    .allowExcessArguments() // counted once those of the program are set apart
    .addHelpText("after", "\nArguments after -- are passed to the program.");
}

export function addEnvOption(command: Command): Command {
  return command.option("--env <name>", "an environment from slipway.environments in package.json");
}

/** Rewrites the parsed flags and arguments, so that the action sees an environment as if it had been typed out. */
export function resolveEnvironment(command: Command, cwd: string): void {
  if (command.name() === "synth") return; // it also runs without `main`, so it selects its environment itself
  const invocation =
    command.parent?.name() === "kinds"
      ? { flags: command.opts(), inputs: command.args, cwd, needsCluster: false, needsInput: false, needsSet: false }
      : invocationOnSet(command, cwd);
  for (const [key, value] of Object.entries(selectEnvironment(invocation))) command.setOptionValue(key, value);
}

/** Sets the program's arguments apart from those of the command. */
function invocationOnSet(command: Command, cwd: string): Invocation {
  const declared = command.registeredArguments;
  const programArgs = findProgramArgs(command, cwd);
  const words = command.args.slice(0, command.args.length - programArgs.length);
  const needsInput = declared.some(({ variadic }) => variadic);
  if (!needsInput && words.length > declared.length) {
    const message = `"${words[declared.length]}" is one argument too many. Arguments for the program go after --.`;
    throw new SlipwayError(message, { code: "USAGE" });
  }
  command.processedArgs = declared.map(({ variadic }, index) => {
    if (variadic) return words.slice(index);
    return index < words.length ? command.processedArgs[index] : undefined;
  });
  const flags = command.setOptionValue("programArgs", programArgs).opts<EnvironmentFlags>();
  const named = declared[0]?.name() === "revision" && /^\d+$/.test(words[0] ?? "") ? words.slice(1) : words;
  const inputs = (flags.filename ?? []).concat(named);
  const needsCluster = command.options.some(({ long }) => long === "--context");
  return { flags, inputs, cwd, needsCluster, needsInput };
}

/** Returns the words after `--`, unless they are files and no program is named: `apply -- a.yaml` applies that file. */
function findProgramArgs(command: Command, cwd: string): readonly string[] {
  const { rawArgs } = command.parent as Command & { readonly rawArgs: readonly string[] };
  const after = rawArgs.includes("--") ? rawArgs.slice(rawArgs.indexOf("--") + 1) : [];
  const { env, filename = [] } = command.opts<EnvironmentFlags>();
  const before = [...filename, ...command.args.slice(0, command.args.length - after.length)];
  const areFiles = after.every((word) => word === "-" || existsSync(resolve(cwd, word)));
  return env === undefined && areFiles && !before.some((path) => namesProgram(path, cwd)) ? [] : after;
}
