/**
 * Makes the commands in a line of output work when they are pasted. Messages name no cluster, because the controller, which writes
 * most of them, does not know how a user reaches it.
 */
import { shellWord } from "@slipway/objects/facts";

/** What the commands in one line are about. */
export interface Aim {
  /** The run's cluster, or those of its environments that the line is about. */
  readonly clusters: readonly { readonly env?: string | undefined; readonly context?: string | undefined }[];
  readonly kubeconfig?: string | undefined;
  /** The API group that is meant, for each kind whose name another kind has too. */
  readonly kindGroups?: ReadonlyMap<string, string> | undefined;
}

/** The commands that reach a cluster, by the best way that they have to name it. */
export const commandsTaking: Readonly<Record<"environments" | "environment" | "context", readonly string[]>> = {
  environments: [
    "plan",
    "diff",
    "apply",
    "status",
    "rollback",
    "kinds status",
    "kinds approve",
    "kinds resume",
    "kinds undo",
  ],
  environment: ["adopt", "delete", "explain", "history", "kinds adopt", "kinds pause", "kinds render", "kinds run"],
  context: ["controller", "dashboard", "doctor", "install", "uninstall"],
};

/** A word of a shell. Punctuation at its end belongs to the sentence. */
const word = String.raw`(?:[\w@/={}-]|'[^'\n]*'|\\'|[.,:]+(?=[\w@/=-]))+`;
/** A sentence may go on after a command of ours. A word in lower case is prose, unless it is the value of a flag. */
const argument = String.raw`(?:(?:-[no]|--(?:context|env|image|kubeconfig|revision|set|skip)) |(?![a-z]+(?![\w/-]|\.\w)))${word}`;
const titles = Object.values(commandsTaking).flat().join("|");
const ours = String.raw`slipway (?:kinds (?:run|render) ${argument} ${word}|(?:${titles})\b)(?: ${argument})*`;
const kubectl = `kubectl (?:annotate|create|delete|describe|get|label|logs|patch|rollout|scale)(?: ${word})+`;
const pipeline = String.raw`(?:(?:echo ${word}|${kubectl}) \| )?(?:${ours}|${kubectl})`;

const verb = String.raw`\b(?:[Rr]un|see|use|with) `;
const clause = String.raw`^(?:\[\S+(?: to \S+)?\])? *|: +|, (?:and|or) `;
/** Text in double quotes, and a container's line behind its bar, are a user's. They are matched so that they are passed over. */
const usersText = String.raw`"(?:[^"\\]|\\.)*"|^(?:\[[^\]]*\])? *\| .*`;
const offers = new RegExp(`${usersText}|(?:(${verb})|(${clause}))(${pipeline})`, "g");

export function aimCommands(line: string, aim: Aim): string {
  return line.replace(offers, (found, verb?: string, clause?: string, command?: string, at = 0) => {
    if (command === undefined) return found;
    const rest = line.slice(at + found.length);
    const isSubjectOfSentence = verb === undefined && /^ [a-z]/.test(rest);
    const isCutOff = /^ ?…/.test(rest);
    if (isSubjectOfSentence || isCutOff || / --(?:env|context|kubeconfig) /.test(command)) return found;
    const parts = command.split(/ \| (?=kubectl |slipway )/).map((part) => withGroup(part, aim));
    const forEachCluster = aim.clusters.map((cluster) =>
      parts.map((part) => [part, ...flagsFor(part, cluster, aim)].join(" ")).join(" | "),
    );
    return (verb ?? clause) + [...new Set(forEachCluster)].join(", and ");
  });
}

function withGroup(command: string, { kindGroups }: Aim): string {
  return command.replace(/(?<=^(?:slipway (?:kinds \w+|explain)|kubectl get) )\w+(?=[ /]|$)/, (kind) => {
    const group = kindGroups?.get(kind.toLowerCase());
    return group === undefined ? kind : `${kind}.${group}`;
  });
}

function flagsFor(command: string, { env, context }: Aim["clusters"][number], aim: Aim): readonly string[] {
  if (command.startsWith("echo ")) return [];
  const title = /^slipway ((?:kinds )?\w+)/.exec(command)?.[1] ?? "";
  const flag = (name: string, ...values: readonly (string | undefined)[]): readonly string[] =>
    values[0] === undefined ? [] : [name, values.map((value = "") => shellWord(value)).join(",")];
  const file = flag("--kubeconfig", aim.kubeconfig);
  if (env !== undefined && commandsTaking.environments.includes(title))
    return [...flag("--env", ...aim.clusters.map((each) => each.env)), ...file];
  if (env !== undefined && commandsTaking.environment.includes(title)) return [...flag("--env", env), ...file];
  return [...flag("--context", context), ...file];
}
