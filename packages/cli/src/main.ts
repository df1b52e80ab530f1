import { type CliCommand, runCommand } from "./command.ts";
import type { ExitCode } from "./exit-codes.ts";
import { helpLayout } from "./help.ts";
import type { CliHost } from "./host.ts";

/** In `slipway --help` order. Commands are loaded lazily, because some import the whole API server. */
const commands: Readonly<Record<string, () => Promise<CliCommand>>> = {
  init: async () => (await import("./commands/init.ts")).initCommand,
  dev: async () => (await import("./commands/dev.ts")).devCommand,
  kinds: async () => (await import("./commands/kinds.ts")).kindsCommand,
  controller: async () => (await import("./commands/controller.ts")).controllerCommand,
  dashboard: async () => (await import("./commands/dashboard.ts")).dashboardCommand,
  plan: async () => (await import("./commands/plan.ts")).planCommand,
  diff: async () => (await import("./commands/diff.ts")).diffCommand,
  apply: async () => (await import("./commands/apply.ts")).applyCommand,
  status: async () => (await import("./commands/status.ts")).statusCommand,
  explain: async () => (await import("./commands/explain.ts")).explainCommand,
  history: async () => (await import("./commands/history.ts")).historyCommand,
  rollback: async () => (await import("./commands/rollback.ts")).rollbackCommand,
  adopt: async () => (await import("./commands/adopt.ts")).adoptCommand,
  delete: async () => (await import("./commands/delete.ts")).deleteCommand,
  synth: async () => (await import("./commands/synth.ts")).synthCommand,
  import: async () => (await import("./commands/import.ts")).importCommand,
  check: async () => (await import("./commands/check.ts")).checkCommand,
  definitions: async () => (await import("./commands/definitions.ts")).definitionsCommand,
  serve: async () => (await import("./commands/serve.ts")).serveCommand,
  install: async () => (await import("./commands/install.ts")).installCommand,
  uninstall: async () => (await import("./commands/uninstall.ts")).uninstallCommand,
  doctor: async () => (await import("./commands/doctor.ts")).doctorCommand,
  node: async () => (await import("./commands/node.ts")).nodeCommand,
  kubeconfig: async () => (await import("./commands/kubeconfig.ts")).kubeconfigCommand,
  completion: async () => (await import("./commands/completion.ts")).completionCommand,
  version: async () => (await import("./commands/version.ts")).versionCommand,
};

/** Runs `slipway` with these arguments, without the name of the program. Resolves to the exit code; never rejects. */
export async function main(argv: readonly string[], host: CliHost): Promise<ExitCode> {
  return runCommand([...(await loadCommands(argv)), resolvers, helpLayout], argv, host);
}

/** Loads the command that the arguments name, or all of them if they name none. */
export function loadCommands([name = ""]: readonly string[]): Promise<CliCommand[]> {
  const named = name !== "completion" && Object.hasOwn(commands, name) ? commands[name] : undefined;
  return Promise.all((named === undefined ? Object.values(commands) : [named]).map((load) => load()));
}

/** Before a command's action, spells out what `--env`, a kind's name and a missing input stand for, and aims its output at its cluster. */
const resolvers: CliCommand = {
  register(program, host) {
    program.hook("preAction", async (_, command) => {
      if (command.options.some(({ long }) => long === "--env"))
        (await import("./environment/flags.ts")).resolveEnvironment(command, host.cwd);
      if (command.options.some(({ long }) => long === "--context"))
        Object.assign(host, (await import("./clusters/aimed-output.ts")).aimedOutputs(command.opts(), host));
      if (
        command.args.length > 0 ||
        command.registeredArguments.some((each) => ["input", "kind", "module"].includes(each.name()))
      )
        await (await import("./kinds/kind-arguments.ts")).resolveKindArguments(command, host);
    });
  },
};
