import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit } from "@slipway/objects";
import { isKindModule, isStandInModule } from "./kind-module.ts";
import { findKindSource, hasDefaultExport, readSource } from "./kind-source.ts";

export function isSourceFile(path: string): boolean {
  return /\.[cm]?[jt]s$/.test(path);
}

/** The module at `path`, or those directly in that folder. Tests, helpers and generated types are none. */
export function findKindModules(path: string): string[] {
  return withoutAliases(
    findSources(path).filter((file) =>
      file === path ? isKindModule(file) || !isStandInModule(file) : isKindModule(file) && !isFactory(file),
    ),
  );
}

/** The modules of a folder and of all folders below it, except hidden ones, `node_modules` and `dist`. */
export function findAllKindModules(folder: string): string[] {
  const below = readdirSync(folder, { withFileTypes: true })
    .filter((each) => each.isDirectory() && !/^\.|^(?:node_modules|dist)$/.test(each.name))
    .map(({ name }) => join(folder, name))
    .sort(byCodeUnit);
  return withoutAliases([...findKindModules(folder), ...below.flatMap(findAllKindModules)]);
}

/** A file such as index.ts may only pass on a kind that is among the others. */
function withoutAliases(modules: readonly string[]): string[] {
  return modules.filter((file) => {
    const { maker = file } = findKindSource(file) ?? {};
    return maker === file || !modules.includes(maker);
  });
}

/** Like {@link findKindModules}, for the modules that define stand-ins. */
export function findStandInModules(path: string): string[] {
  return findSources(path).filter((file) => isStandInModule(file) && !isKindModule(file));
}

function findSources(path: string): string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory() !== true) return found?.isFile() === true && isSourceFile(path) ? [path] : [];
  return readdirSync(path)
    .filter((name) => isSourceFile(name) && !/^\.|\.(?:test|spec|d)\.\w+$/.test(name))
    .sort(byCodeUnit)
    .map((name) => join(path, name))
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === true);
}

/** Whether a file only exports a function or a value from which other modules make their kinds. */
function isFactory(file: string): boolean {
  return !hasDefaultExport(file) && /\bexport\b/.test(readSource(file));
}
