import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { SlipwayError } from "@slipway/objects";
import type { Command } from "commander";

type Env = Readonly<Record<string, string | undefined>>;

/** A flag, as it looks once npm has taken it for a setting of its own. */
interface Setting {
  /** The part after `npm_config_`. */
  readonly key: string;
  /** npm writes `false` as an empty string. */
  readonly isOff: boolean;
  /** Every way to write the option that it belongs to. */
  readonly spellings: readonly string[];
}

/** The npm commands that run what the user named. The others run scripts as a step of their own work. */
const runners = ["exec", "run", "run-script", "start", "restart", "stop", "test"];

/** The settings that npm reads these flags as. */
const npmMeanings: Readonly<Record<string, string>> = {
  "-f": "--force",
  "-l": "--long",
  "-n": "--no-yes",
  "-y": "--yes",
  "--allow": "--allow-same-version", // up to npm 10
  "--format": "--format-package-lock",
};

/** Written as `npx --yes slipway` or `npx --no-install slipway`, these are meant for npx. */
const keysOfNpx = ["yes", "force"];

/**
 * npm keeps every flag that does not follow `--`, so `npm run slipway apply --dry-run` arrives as `slipway apply`. The
 * only trace is a variable such as `npm_config_dry_run`.
 *
 * @throws {SlipwayError} `USAGE` if npm has taken a flag of the command that `argv` names.
 */
export function assertNpmTookNoFlags(program: Command, argv: readonly string[], env: Env): void {
  if (!isStartedByNpm(env)) return;
  const command = findCommand(program, argv);
  const isNpx = env.npm_command === "exec";
  const taken = settingsOf(command).filter(
    (setting) => !(isNpx && keysOfNpx.includes(setting.key)) && isTaken(setting, argv, env),
  );
  if (taken.length === 0) return;
  const names = [...new Set(taken.map(({ spellings }) => spellings.at(-1)))];
  const script = env.npm_lifecycle_event ?? "slipway";
  const words = script === "slipway" || isNpx ? `${commandWords(command)} ` : "";
  throw new SlipwayError(
    `npm took ${names.join(", ")} for itself, so nothing was done. Write -- before the arguments for slipway:\n` +
      `  ${isNpx ? "npm exec -- slipway" : `npm run ${script} --`} ${words}${names.join(" ")} …`,
    { code: "USAGE" },
  );
}

/** Whether npm runs a script that names this program, rather than a test runner or another tool that starts it. */
function isStartedByNpm(env: Env): boolean {
  if (!env.npm_config_user_agent?.startsWith("npm/") || !runners.includes(env.npm_command ?? "")) return false;
  const names = ["slipway", basename(process.argv[1] ?? "slipway")];
  return (env.npm_lifecycle_script ?? "").split(/[\s'";&|()]+/).some((word) => names.includes(basename(word)));
}

function findCommand(parent: Command, [name, ...rest]: readonly string[]): Command {
  const child = parent.commands.find((command) => command.name() === name);
  return child === undefined ? parent : findCommand(child, rest);
}

function commandWords(command: Command): string {
  return command.parent?.parent ? `${commandWords(command.parent)} ${command.name()}` : command.name();
}

function settingsOf({ options }: Command): Setting[] {
  const all = options.map(({ short, long }) => [short, long].filter((flag) => flag !== undefined));
  // A command that changes a cluster and has no dry run must refuse the flag, too.
  if (all.flat().includes("--yes")) all.push(["--dry-run"]);
  return all.flatMap((spellings) =>
    spellings
      .flatMap((flag) => [flag, npmMeanings[flag] ?? flag])
      .map((meaning) => {
        return { key: toKey(meaning.replace(/^--?(?:no-)?/, "")), isOff: meaning.startsWith("--no-"), spellings };
      }),
  );
}

function isTaken({ key, isOff, spellings }: Setting, argv: readonly string[], env: Env): boolean {
  const variable = `npm_config_${key}`;
  const value = env[variable];
  if (value === undefined || value === "false" || isOff !== (value === "")) return false;
  if (env.npm_lifecycle_script?.includes(variable)) return false; // the script passes it on
  const words = argv.flatMap((word) => word.split(/=(.*)/s, 2));
  const hasArrived = spellings.some((flag) => words.includes(flag)) && ["", "true", ...words].includes(value);
  return !hasArrived && configuredValue(key, env) !== value;
}

/** npm also exports what the user's environment and `.npmrc` files set. */
function configuredValue(key: string, env: Env): string | undefined {
  const files = [
    join(env.npm_config_local_prefix ?? "", ".npmrc"),
    env.npm_config_userconfig,
    env.npm_config_globalconfig,
  ];
  const value =
    env[`NPM_CONFIG_${key.toUpperCase()}`] ?? files.flatMap((file) => readNpmrc(file, env).get(key) ?? [])[0];
  return value === "false" ? "" : value;
}

function readNpmrc(file: string | undefined, env: Env): Map<string, string> {
  let text = "";
  try {
    if (file !== undefined) text = readFileSync(file, "utf8");
  } catch {
    // npm ignores a file that it cannot read, too.
  }
  const entries = text.matchAll(/^[ \t]*([\w-]+)[ \t]*(?:=[ \t]*(?:(["'])(.*)\2|(.*?)[ \t]*(?:[;#].*)?))?[ \t]*$/gm);
  return new Map(
    [...entries].map(([, name = "", , quoted, value = quoted ?? "true"]) => [
      toKey(name),
      value.replaceAll(/\$\{(\w+)\??\}/g, (whole, variable) => env[variable] ?? whole),
    ]),
  );
}

function toKey(name: string): string {
  return name.toLowerCase().replaceAll("-", "_");
}
