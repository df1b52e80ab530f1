/** Starts a program by its name on every platform. On Windows, Node neither finds nor starts a batch file such as `npm.cmd`. */
import { existsSync } from "node:fs";
import { win32 } from "node:path";
import type { Environment } from "./proxy.ts";

/** The arguments for `spawn` or `execFile`. */
interface Invocation {
  readonly file: string;
  readonly args: readonly string[];
  readonly windowsVerbatimArguments: boolean;
}

interface Machine {
  readonly env: Environment;
  /** @default process.platform */
  readonly platform?: NodeJS.Platform;
  /** @default asks the file system */
  readonly exists?: (path: string) => boolean;
}

/** @throws if a batch file would get an argument with a line break, where cmd.exe cuts a command off. */
export function invocationOf(command: string, args: readonly string[], machine: Machine): Invocation {
  const program = (machine.platform ?? process.platform) === "win32" ? findProgram(command, machine) : undefined;
  if (program === undefined || !/\.(?:cmd|bat)$/i.test(program))
    return { file: command, args, windowsVerbatimArguments: false };
  if (args.some((each) => /[\r\n]/.test(each)))
    throw new Error(`${program} is a batch file, which cannot take an argument with a line break.`);
  return {
    file: variable(machine.env, "COMSPEC") ?? "cmd.exe",
    // No AutoRun commands, extensions for the escape of "%", no expansion of "!", and only the outer quotes are removed.
    args: ["/d", "/e:on", "/v:off", "/s", "/c", `"${[program, ...args].map(quoted).join(" ")}"`],
    windowsVerbatimArguments: true,
  };
}

/** A bare name is not looked for in the working directory, which may be a stranger's repository. */
function findProgram(command: string, { env, exists = existsSync }: Machine): string | undefined {
  const endings = (variable(env, "PATHEXT") ?? ".COM;.EXE;.BAT;.CMD").split(";").filter(Boolean);
  const names = [...(win32.extname(command) === "" ? [] : [command]), ...endings.map((each) => command + each)];
  const searched = (variable(env, "PATH") ?? "").replaceAll('"', "").split(";").filter(win32.isAbsolute);
  const folders = /[\\/]/.test(command) ? [""] : searched;
  return folders.flatMap((folder) => names.map((name) => win32.join(folder, name))).find((path) => exists(path));
}

/** Windows ignores the case of a variable's name, but a copy of the environment does not. */
function variable(env: Environment, name: string): string | undefined {
  return Object.entries(env).findLast(([key]) => key.toUpperCase() === name)?.[1];
}

/**
 * Within quotes, cmd.exe still expands `%NAME%`, so an empty expansion follows each percent sign. A quote is doubled, which
 * keeps the rest quoted, and so are the backslashes before it, for the program to which the batch file passes it.
 */
function quoted(argument: string): string {
  if (/^[\w@+./:\\-]+$/.test(argument)) return argument;
  return `"${argument
    .replace(/\\+(?="|$)/g, "$&$&")
    .replaceAll('"', '""')
    .replaceAll("%", "%%cd:~,%")}"`;
}
