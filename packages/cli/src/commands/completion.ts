import type { Command } from "commander";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";

const shells = { bash: completeBash, zsh: completeZsh, fish: completeFish } as const;

export const completionCommand: CliCommand = {
  register(program, host, run) {
    program
      .command("completion")
      .description("Print a shell completion script. To load it: source <(slipway completion bash)")
      .addArgument(program.createArgument("<shell>").choices(Object.keys(shells)))
      .action((shell: keyof typeof shells) =>
        run(async () => {
          host.stdout.write(shells[shell](wordsOf(program)));
          return exitCodes.success;
        }),
      );
  },
};

interface CommandWords {
  readonly name: string;
  readonly description: string;
  readonly subcommands: readonly string[];
  /** With their hyphens. */
  readonly flags: readonly string[];
}

function wordsOf(program: Command): CommandWords[] {
  return program.commands.map((command) => {
    const own = [command, ...command.commands]
      .flatMap(({ options }) => options)
      .map(({ long }) => long)
      .filter((long) => long !== undefined && long !== null);
    return {
      name: command.name(),
      description: command.description(),
      subcommands: command.commands.map((each) => each.name()),
      flags: [...own, "--help"],
    };
  });
}

function completeBash(commands: readonly CommandWords[]): string {
  const cases = commands.map(
    ({ name, subcommands, flags }) => `    ${name}) words="${[...subcommands, ...flags].join(" ")}" ;;`,
  );
  return `_slipway() {
  local words current="\${COMP_WORDS[COMP_CWORD]}"
  case "\${COMP_WORDS[1]}" in
${cases.join("\n")}
  esac
  if [ "$COMP_CWORD" -eq 1 ]; then words="${commands.map(({ name }) => name).join(" ")}"; fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _slipway slipway
`;
}

function completeZsh(commands: readonly CommandWords[]): string {
  return `autoload -U +X bashcompinit && bashcompinit\n${completeBash(commands)}`;
}

function completeFish(commands: readonly CommandWords[]): string {
  const lines = commands.flatMap(({ name, description, subcommands, flags }) => [
    `complete -c slipway -n __fish_use_subcommand -a ${name} -d '${description.replaceAll("'", "\\'")}'`,
    ...subcommands.map((each) => `complete -c slipway -n '__fish_seen_subcommand_from ${name}' -a ${each}`),
    ...flags.map((flag) => `complete -c slipway -n '__fish_seen_subcommand_from ${name}' -l ${flag.slice(2)}`),
  ]);
  return `${lines.join("\n")}\n`;
}
