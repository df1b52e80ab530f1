/** The kind modules of the working folder, which stand in for a missing input and answer to their kinds' names. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { SlipwayError } from "@slipway/objects";
import { defaultProgram } from "../program/default-program.ts";
import { usage } from "../usage.ts";
import { findAllKindModules, findKindModules } from "./find-modules.ts";
import { describeKind } from "./kind-module.ts";

/** The only kind module of a folder that has no program to run. */
export function defaultKindModule(cwd: string): string | undefined {
  const modules = defaultProgram(cwd) === undefined ? modulesIn(cwd) : [];
  return modules.length === 1 ? modules[0] : undefined;
}

/** The working folder if it has kind modules, or else those of its direct subfolders that have some. */
export function findKindFolders(cwd: string): readonly string[] {
  if (modulesIn(cwd).length > 0) return ["."];
  return readdirSync(cwd, { withFileTypes: true })
    .filter((each) => each.isDirectory() && !/^\.|^node_modules$/.test(each.name))
    .flatMap(({ name }) => (modulesIn(cwd, name).length > 0 ? name : []));
}

/**
 * Replaces a folder by the kind modules at any depth in it. Another input stays as it is.
 *
 * @throws {SlipwayError} `USAGE` if the folder has none
 */
export function expandToAllKinds(path: string, cwd: string): readonly string[] {
  const folder = resolve(cwd, path);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
  const modules = findAllKindModules(folder).map((module) => relative(cwd, module));
  if (modules.length > 0) return modules;
  throw usage(`--all-kinds: ${folder} has no kind module. Such a module has: export default defineKind({ … }).`);
}

export function missingInput(cwd: string): SlipwayError {
  const modules = modulesIn(cwd);
  return usage(
    modules.length > 1
      ? `no input given, and this folder has several kind modules. Pass one of them: ${modules.join(", ")}.`
      : "no input given. Pass a kind module, a program, a chart, a file or a folder of manifests, or - for standard input.",
  );
}

/** A file or folder wins over a kind of the same name. */
export function mayNameKind(word: string, cwd: string): boolean {
  const isFileName = /\.(?:[cm]?[jt]s|ya?ml|json|cue|tgz)$/.test(word);
  return /^[a-z][a-z0-9.-]*$/i.test(word) && !isFileName && !existsSync(resolve(cwd, word));
}

/**
 * The module of the working folder that defines the kind with this name. A module that does not build has no name.
 *
 * @param folders where to look, as seen from the working folder
 * @throws {SlipwayError} `USAGE` if several do
 */
export async function findModuleOfKind(
  name: string,
  host: { readonly cwd: string },
  folders: readonly string[] = ["."],
): Promise<string | undefined> {
  const found: string[] = [];
  for (const module of folders.flatMap((folder) => modulesIn(host.cwd, folder))) {
    const { isNameOf } = await import("@slipway/kinds/definitions");
    const kind = await describeKind(module, host).catch(() => undefined);
    if (kind !== undefined && isNameOf(kind.definition.spec, name)) found.push(module);
  }
  if (found.length < 2) return found[0];
  throw usage(`several modules define the kind ${name}. Pass one of them: ${found.join(", ")}.`);
}

function modulesIn(cwd: string, folder = "."): string[] {
  return findKindModules(resolve(cwd, folder)).map((module) => relative(cwd, module));
}
