/** Builds the kinds that share one config file. Each takes the keys that its schema declares. */
import { statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import type { BuiltKind } from "@slipway/kinds/build";
import { defaultProgram } from "../program/default-program.ts";
import { usage } from "../usage.ts";
import { findKindModules } from "./find-modules.ts";
import { describeKind, type Place, readConfigFile, refusePlugAndPlay, rememberKind } from "./kind-module.ts";

/** The kind modules of a folder that has no program to run, as paths below `path`. */
export function modulesOfFolder(path: string, cwd: string): readonly string[] {
  const folder = resolve(cwd, path);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true || defaultProgram(folder) !== undefined)
    return [];
  return findKindModules(folder).map((module) => join(path, relative(folder, module)));
}

/**
 * Returns the kinds by the paths of their modules. Their definitions say that they were built together.
 *
 * @throws {SlipwayError} if a key is declared neither by one of them nor by a kind beside them, or if two are the same kind.
 */
export async function loadKinds(
  paths: readonly string[],
  configFile: string | undefined,
  host: Place,
): Promise<ReadonlyMap<string, BuiltKind>> {
  refusePlugAndPlay();
  const { buildModule, FileFacts, refuseUndeclared, undeclaredKeys, withPublications } = await import(
    "@slipway/kinds/publish"
  );
  const { config, locate } = await readConfigFile(configFile, host);
  const kinds = new Map<string, BuiltKind>();
  const facts = new FileFacts();
  for (const path of paths) {
    host.interrupted?.throwIfAborted();
    const kind = rememberKind(path, await buildModule(resolve(host.cwd, path), config, facts, locate), host);
    const { name } = kind.definition.metadata;
    const [twin] =
      [...kinds].find(
        ([, { definition }]) =>
          definition.metadata.name === name && definition.spec.bundle !== kind.definition.spec.bundle,
      ) ?? [];
    if (twin !== undefined) throw usage(`${path}: ${twin} defines ${name} too. Rename one of the kinds.`);
    kinds.set(path, kind);
  }
  const known = [...kinds.values()];
  for (const module of new Set(
    config === undefined ? [] : paths.flatMap((path) => findKindModules(dirname(resolve(host.cwd, path)))),
  )) {
    if (undeclaredKeys(config, known).length === 0) break;
    known.push(
      ...(await describeKind(module, host).then(
        (kind) => [kind],
        () => [],
      )),
    ); // one that does not build declares nothing
  }
  refuseUndeclared(config, known, locate);
  const definitions = withPublications(Array.from(kinds.values(), ({ definition }) => definition));
  return new Map(
    Array.from(kinds, ([path, kind], index) => {
      const definition = definitions[index] ?? kind.definition;
      const objects = kind.objects.map((each) => (each.kind === definition.kind ? definition : each));
      return [path, { ...kind, definition, objects }];
    }),
  );
}

/** Builds a module with the values in `configFile`. */
export async function loadKind(path: string, configFile: string | undefined, host: Place): Promise<BuiltKind> {
  return (await loadKinds([path], configFile, host)).get(path) as BuiltKind; // each path has its entry
}
