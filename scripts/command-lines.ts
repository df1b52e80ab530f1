import type { Command, Option } from "commander";

/**
 * Describes a command and those below it for the API report, one fact per line: names, required arguments and flags, with
 * their choices and defaults. It reads the definitions, so it also sees what the help hides.
 */
export function commandLines(command: Command, parents: readonly string[] = []): string[] {
  const path = [...parents, command.name()];
  const name = path.join(" ");
  const required = command.registeredArguments
    .filter((argument) => argument.required)
    .map((argument) => `<${argument.name()}${argument.variadic ? "..." : ""}>`);
  // Commander keeps --help apart from the other flags.
  const options = new Set([...command.options, ...command.createHelp().visibleOptions(command)]);
  return [
    [name, ...required].join(" "),
    ...command.aliases().map((alias) => `${name} is also called ${alias}`),
    ...[...options].flatMap((option) => optionLines(`${name} ${option.flags}`, option)),
    ...command.commands.flatMap((below) => commandLines(below, path)),
  ];
}

function optionLines(flag: string, option: Option): string[] {
  const fallback = defaultOf(option);
  return [
    flag,
    ...(option.argChoices ?? []).map((choice) => `${flag} accepts ${JSON.stringify(choice)}`),
    ...(fallback === undefined ? [] : [`${flag} defaults to ${fallback}`]),
  ];
}

/** A default that a library applies is only in the flag's description. */
function defaultOf({ defaultValue, description }: Option): string | undefined {
  if (typeof defaultValue === "string" || typeof defaultValue === "number") return JSON.stringify(defaultValue);
  return /default: ("[^"]*"|[\d.]+)\)/.exec(description)?.[1];
}
