/** A kind module as the input of a command. The bundler and the sandbox are loaded only when there is one. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { BuiltKind } from "@slipway/kinds/build";
import { isJsonObject, type JsonObject, SlipwayError } from "@slipway/objects";
import { readTextFileSync } from "@slipway/objects/node";

import { findKindSource, readSource } from "./kind-source.ts";

export interface Place {
  readonly cwd: string;
  /** Aborts at Ctrl-C, after which no further module is built. */
  readonly interrupted?: AbortSignal | undefined;
}

/** Decides from the text, because a kind module must not run outside the sandbox. */
export function isKindModule(file: string): boolean {
  return /\.[cm]?[jt]s$/.test(file) && findKindSource(file) !== undefined;
}

export function isStandInModule(file: string): boolean {
  const text = readSource(file);
  return (
    /["'](?:slipway|@slipway\/cli)\/testing["']/.test(text) &&
    /\bdefineStandIn\b/.test(text) &&
    /\b(?:export|as) default\b/.test(text)
  );
}

/** The modules that a command has built, by its host. */
const built = new WeakMap<Place, Map<string, BuiltKind>>();

export function rememberKind(path: string, kind: BuiltKind, host: Place): BuiltKind {
  built.set(host, (built.get(host) ?? new Map()).set(resolve(host.cwd, path), kind));
  return kind;
}

/** Builds a module for a caller that needs its names and schemas, which no config changes. */
export async function describeKind(path: string, host: Place): Promise<BuiltKind> {
  refusePlugAndPlay();
  const { buildKind } = await import("@slipway/kinds/build");
  const file = resolve(host.cwd, path);
  return built.get(host)?.get(file) ?? rememberKind(file, await buildKind(file, { skipsConfig: true }), host);
}

/** The sandbox's thread cannot load modules from Yarn's archives. */
export function refusePlugAndPlay(): void {
  if (process.versions.pnp === undefined) return;
  throw new SlipwayError(
    `kinds cannot be built under Yarn's Plug'n'Play. Add "nodeLinker: node-modules" to .yarnrc.yml, and run yarn install.`,
    { code: "USAGE" },
  );
}

interface ConfigFile {
  readonly config?: JsonObject;
  /** Finds a field such as `config.domain`, as `file:line:column`. A missing field is found at its parent. */
  readonly locate?: (field: string) => string;
}

export async function readConfig(path: string | undefined, place: Place): Promise<JsonObject | undefined> {
  return (await readConfigFile(path, place)).config;
}

export async function readConfigFile(path: string | undefined, { cwd }: Place): Promise<ConfigFile> {
  if (path === undefined) return {};
  const { createFieldLocator, readYaml, readYamlDocuments } = await import("@slipway/objects/yaml");
  const text = readText(path, cwd);
  let find: ReturnType<typeof createFieldLocator> | undefined;
  const locate = (field: string): string => {
    find ??= createFieldLocator(text);
    const { line, column } = find({ line: 1, field: field.replace(/^config(?:\.|\[(.*?)\])?/, "$1") });
    return `${path}:${line}:${column}`;
  };
  // A file with only comments sets nothing. One that is quite empty may be half saved, so it stays an error.
  if (text.includes("#") && readYamlDocuments(text, { source: path }).length === 0) return { config: {}, locate };
  const config = readYaml(text, { source: path }) ?? {};
  if (isJsonObject(config)) return { config, locate };
  throw new SlipwayError(`${path}: expected a mapping, such as "domain: example.com".`, { code: "USAGE" });
}

export function readText(path: string, cwd: string): string {
  return readTextFileSync(resolve(cwd, path), { source: path });
}

/** An environment also gives a config, so a mistyped path must not be blamed on the flag. */
export function unusedConfig(paths: readonly string[] = [], cwd = "."): SlipwayError {
  const missing = paths.find((path) => path !== "-" && !path.includes("://") && !existsSync(resolve(cwd, path)));
  const fact =
    missing === undefined
      ? "--config is for a kind module, and the input is not one."
      : `${missing}: no such kind module or folder in ${cwd}. Check the path and the working folder.`;
  return new SlipwayError(fact, { code: "USAGE" });
}
