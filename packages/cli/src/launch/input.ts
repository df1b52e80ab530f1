import { readdir, stat } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { byCodeUnit, type Compiled, createValue, SlipwayError } from "@slipway/objects";
import { readTextFile } from "@slipway/objects/node";
import type { CliHost } from "../host.ts";
import { describeKind, isKindModule, loadKind, setNameOf, unusedConfig } from "../kinds/kind-input.ts";
import { defaultProgram } from "../program/default-program.ts";
import { parseCompiledLines } from "../synth/compiled-lines.ts";
import type { Problem } from "../synth/synthesis.ts";
import { parseManifests } from "./parse-manifests.ts";

export interface InputOptions {
  readonly isRecursive?: boolean | undefined;
  /** Problem codes that are passed on to `slipway synth`. */
  readonly allow?: readonly string[] | undefined;
  /** The file with the values for a kind module. */
  readonly config?: string | undefined;
  /** Whether a key with two different values is an error. Otherwise the last one wins. */
  readonly refusesDuplicateKeys?: boolean | undefined;
  /** The caller reads only the names of the objects, so a kind module needs no config. */
  readonly onlyNames?: boolean | undefined;
  /** Is told of problems in place of the user. The reading then goes on past them. */
  readonly inspector?: InputInspector | undefined;
}

/** For a command that reports every problem of an input, each at its place. */
export interface InputInspector {
  /** The text of a manifest, which the locations of its objects refer to. */
  read(source: string, text: string): void;
  unreadable(source: string, error: SlipwayError): void;
  /** What a program's Apps have found. The objects are not validated. */
  ran(program: string, problems: readonly Problem[]): void;
}

/** Objects from programs, files, folders and standard input, each with the place where it was made. */
export async function readInput(
  paths: readonly string[],
  host: CliHost,
  options: InputOptions = {},
): Promise<readonly Compiled[]> {
  if (options.config !== undefined && !paths.some((path) => isKindModule(resolve(host.cwd, path))))
    throw unusedConfig();
  if (paths.length === 0) {
    if (defaultProgram(host.cwd) !== undefined) return readInput(["."], host, options);
    throw usage("no input given. Pass a program, a file or a folder of manifests, or - for standard input.");
  }
  const read: (readonly Compiled[])[] = [];
  for (const path of paths) {
    const objects = await readPath(path, host, options); // one program at a time
    if (objects.length === 0 && options.inspector === undefined)
      host.stderr.write(`warning: ${path === "-" ? "standard input" : path} has no objects\n`);
    read.push(objects);
  }
  return read.flat();
}

/** `shop` for `shop/main.ts`, `shop/` and `shop.yaml`; `undefined` for standard input. */
export async function nameOfInput(paths: readonly string[], host: CliHost): Promise<string | undefined> {
  const { cwd } = host;
  const [path = defaultProgram(cwd) ?? "-", ...others] = paths;
  if (path === "-" || others.length > 0) return undefined;
  const file = resolve(cwd, path);
  if (isKindModule(file)) return setNameOf((await describeKind(file, host)).definition.metadata.name ?? "");
  const isFolder = (await stat(file).catch(() => undefined))?.isDirectory() === true;
  const name = isFolder
    ? basename(file)
    : isProgram(file)
      ? basename(dirname(file))
      : basename(file).replace(/\..*$/, "");
  return name
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-")
    .replace(/^-+|-+$/g, "")
    .slice(0, 53);
}

function isProgram(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path) || /(?:^|\/)cdk8s\.ya?ml$/.test(path);
}

async function readPath(path: string, host: CliHost, options: InputOptions): Promise<readonly Compiled[]> {
  const { isRecursive = false, config, onlyNames, inspector } = options;
  const readManifest = async (source: string, reading: Promise<string>): Promise<readonly Compiled[]> => {
    try {
      const text = await reading;
      inspector?.read(source, text);
      return parseManifests(text, source, host, options);
    } catch (error) {
      if (inspector === undefined || !SlipwayError.isSlipwayError(error)) throw error;
      inspector.unreadable(source, error);
      return [];
    }
  };
  const readManifestFile = (source: string): Promise<readonly Compiled[]> =>
    readManifest(source, readTextFile(resolve(host.cwd, source), { source }));
  if (path === "-") {
    if (host.readInput === undefined) throw usage("standard input is not available");
    return readManifest("stdin", host.readInput());
  }
  const file = resolve(host.cwd, path);
  if (isKindModule(file)) {
    const { definition, objects } = await (onlyNames ? describeKind(path, host) : loadKind(path, config, host));
    const origin = { instance: path, component: definition.spec.kind, transformer: "defineKind" };
    return objects.map((object) => ({ value: createValue(object), ...origin }));
  }
  const found = await stat(file).catch((cause: unknown) => {
    throw new SlipwayError(`${path}: no such file or folder`, { code: "READ_FAILED", cause });
  });
  if (isProgram(file) || defaultProgram(file) !== undefined) return runProgram(path, host, options);
  if (!found.isDirectory()) return readManifestFile(path);
  const names = (await readdir(file, { recursive: isRecursive })).sort(byCodeUnit);
  const manifests = names.filter(isManifest);
  if (!isRecursive && !onlyNames) await tellUnread(file, path, host);
  if (manifests.length === 0) {
    throw usage(`${path}: the folder has no manifests (*.yaml, *.yml, *.json). Pass -R to read subfolders.`);
  }
  const read: (readonly Compiled[])[] = [];
  for (const name of manifests) read.push(await readManifestFile(join(path, name)));
  return read.flat();
}

function isManifest(name: string): boolean {
  return /\.(?:ya?ml|json)$/.test(name);
}

/** As in kubectl, subfolders are skipped. Say so, or the user would find out only from missing objects. */
async function tellUnread(folder: string, path: string, host: CliHost): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (!entry.isDirectory() || !(await readdir(join(folder, entry.name))).some(isManifest)) continue;
    host.stderr.write(
      `warning: ${join(path, entry.name)} contains manifests that were skipped. Pass -R to read subfolders.\n`,
    );
  }
}

/** Runs a program in a child process, because it may change process state or exit. */
async function runProgram(path: string, host: CliHost, options: InputOptions): Promise<readonly Compiled[]> {
  const { allow = [], inspector } = options;
  if (host.runSelf === undefined) throw usage(`${path}: programs cannot be run here. Synthesise it first.`);
  const { exitCode, stdout } = await host.runSelf([
    "synth",
    path,
    "--stdout",
    "--format",
    "compiled",
    `--judge=${inspector === undefined ? "cluster" : "caller"}`,
    ...allow.map((code) => `--allow=${code}`),
  ]);
  host.interrupted.throwIfAborted(); // Ctrl-C has ended the program too
  if (exitCode !== 0)
    throw new SlipwayError(`${path}: synthesis failed, so the cluster was not changed`, { code: "READ_FAILED" });
  const objectsStart = inspector === undefined ? 0 : stdout.indexOf("\n");
  inspector?.ran(path, JSON.parse(stdout.slice(0, objectsStart)));
  return parseCompiledLines(stdout.slice(objectsStart), (file) => {
    const inside = relative(host.cwd, file);
    return inside.startsWith("..") ? file : inside;
  });
}

function usage(message: string): SlipwayError {
  return new SlipwayError(message, { code: "USAGE" });
}
