/** The layout of `--help`: the groups of commands and of flags, and the first steps. */
import type { Command, Option } from "commander";
import type { CliCommand } from "./command.ts";

/** By heading, then by command. A command's own help has its full description. */
const summaries: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "kinds of your own:": {
    init: "create a project; with --kind, one that defines a kind",
    dev: "run a control plane with your kinds, without a cluster",
    kinds: "status|render|adopt|run|approve|pause|undo|resume|schemas|...",
    controller: "run the kinds of a cluster from this machine",
    dashboard: "serve a page on which to order and inspect instances",
  },
  "launching a kind, a program, a chart or manifests:": {
    plan: "show what apply would do",
    diff: "show every field that apply would change",
    apply: "apply in order, wait until ready, and prune",
    status: "show whether a set is ready",
    explain: "show an object's children, and why it is not ready",
    history: "list the revisions of a set",
    rollback: "apply an earlier revision again",
    adopt: "take over objects from Helm or kubectl, or a kind from kro",
    delete: "delete a set",
  },
  "composing objects, without a cluster:": {
    synth: "write the objects of a program or a kind to files",
    import: "generate TypeScript types from CRDs",
    check: "validate objects as a cluster would",
  },
  "offering Helm charts as kinds, as Cozystack does:": {
    definitions: "write and check ApplicationDefinitions",
    serve: "run the aggregated API server",
  },
  "setting up:": {
    install: "install the controller, the dashboard or the API server",
    uninstall: "remove one of them",
    doctor: "diagnose an installation",
    node: "add a simulated node to a cluster",
    kubeconfig: "print a kubeconfig for another user of slipway dev",
    completion: "print a shell completion script",
    version: "print the version",
  },
};

const firstSteps = `
Start here, without a cluster:
  slipway init --kind my-kind
  cd my-kind && npm install
  node_modules/.bin/slipway dev`;

/** For the commands that launch a set. Flags that are not listed go under the last heading. */
const flagGroups: Readonly<Record<string, string>> = {
  "Input options:": "filename recursive selector config values repo chart-version allow allow-duplicate-keys",
  "Destination options:": "env kubeconfig context namespace set create-namespace applyset-labels",
  "Ownership options:": "adopt remove-finalizer take on-conflict force-conflicts recreate",
  "Pruning options:": "no-prune prune-limit delete allow-empty",
  "Run options:": "",
};

/** Comes after the commands that it lays out. */
export const helpLayout: CliCommand<unknown> = {
  register(program) {
    for (const command of program.commands) {
      const [heading, group] = Object.entries(summaries).find(([, each]) => command.name() in each) ?? [];
      if (heading !== undefined) command.helpGroup(heading).summary(group?.[command.name()] ?? "");
      if (command.options.some(({ long }) => long === "--on-conflict")) groupFlags(command);
    }
    program
      .usage("COMMAND [--help]")
      .description(`${program.description()}\n${firstSteps}`)
      .commandsGroup("setting up:")
      .helpCommand("help [command]", "show the help of a command")
      .configureHelp({ ...program.configureHelp(), formatItemList });
  },
};

/** The groups stay within one indented section "Commands:", which is where programs that read the help look for them. */
function formatItemList(heading: string, items: string[]): string[] {
  const groups = Object.keys(summaries);
  if (!groups.includes(heading)) return items.length === 0 ? [] : [heading, ...items, ""];
  return [
    heading === groups[0] ? "Commands:" : " ",
    ` ${heading}`,
    ...items,
    ...(heading === groups.at(-1) ? [""] : []),
  ];
}

function groupFlags(command: Command): void {
  const headings = Object.keys(flagGroups);
  command.optionsGroup(headings.at(-1) ?? "").helpOption("-h, --help", "display help for command");
  for (const option of command.options) {
    const heading = headings.find((each) => flagGroups[each]?.split(" ").includes(option.name()));
    option.helpGroup(heading ?? headings.at(-1) ?? "");
  }
  command.configureHelp({
    ...command.configureHelp(),
    // Commander orders the groups by their first flag.
    groupItems<Item extends Command | Option>(_all: Item[], visible: Item[], groupOf: (item: Item) => string) {
      const groups = headings.map((each) => [each, visible.filter((item) => groupOf(item) === each)] as const);
      return new Map(groups);
    },
  });
}
