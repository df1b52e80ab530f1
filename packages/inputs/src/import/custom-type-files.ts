import { existsSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import { formatGroupKind, type JsonObject, type KubeClient, SlipwayError } from "@slipway/objects";
import { readKindDefinition } from "@slipway/objects/check";
import { readManifests } from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { isKindModule } from "../kind-modules/kind-module.ts";
import { findDefinitions } from "../program/find-definitions.ts";
import { coreSpecifier } from "../program/libraries.ts";
import { definitionsAtUrls, describeUrl, isUrl } from "../read/url.ts";
import { customTypes, mergeTypeFile } from "./custom-types.ts";
import { definitionFiles } from "./definition-files.ts";
import { definitionsOfModules, kindModulesAt } from "./kind-modules.ts";
import { specModule } from "./spec-module.ts";

interface ImportOptions {
  /** The folder of the generated files. Kinds that they have already are kept. */
  readonly output: string;
  /** The kind of whose spec the schema is wanted, in place of all classes. */
  readonly spec?: string | undefined;
  /** Reads the definitions that count beside those of the paths. */
  readonly moreDefinitions?: (() => Promise<JsonObject[]>) | undefined;
}

/** The text of each generated file, by its path, for the kinds that are defined at `paths`: their types and their definitions. */
export async function customTypeFiles(
  paths: readonly string[],
  { output, moreDefinitions, spec }: ImportOptions,
  host: InputHost,
): Promise<Map<string, string>> {
  const named = paths.filter((path) => !isUrl(path)).map((path) => resolve(host.cwd, path));
  const warn = (message: string): void => host.warn(message);
  const mayBeEmpty = (path: string): boolean => kindModulesAt(path).length > 0;
  const definitions = [
    ...(await definitionsOfModules(named, host)),
    ...findDefinitions({ named: named.filter((path) => !isKindModule(path)) }, { readManifests, warn, mayBeEmpty }),
    ...(await definitionsAtUrls(paths.filter(isUrl), host)),
    ...((await moreDefinitions?.()) ?? []),
  ];
  if (spec !== undefined) return specModule(spec, definitions);
  const types = customTypes(definitions, warn);
  if (types.size === 0) {
    const place =
      paths.length === 0 ? "the cluster" : paths.map((path) => (isUrl(path) ? describeUrl(path) : path)).join(", ");
    throw new SlipwayError(`there are no custom kinds to import from ${place}.`, { code: "USAGE" });
  }
  const core = coreSpecifier(resolve(host.cwd, output));
  const files = new Map<string, string>();
  for (const [name, kinds] of types) {
    const path = resolve(host.cwd, output, name);
    files.set(name, mergeTypeFile(existsSync(path) ? readFileSync(path, "utf8") : "", kinds, core));
  }
  return new Map([...files, ...definitionFiles(definitions)]);
}

/** Whether `path` is a folder with definitions of custom kinds in it. */
export function holdsDefinitions(path: string): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return false;
  try {
    return findDefinitions({ named: [path] }, { readManifests, warn() {} }).next().done !== true;
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return false; // a chart's values may mention definitions, and are no manifests
  }
}

const definingKinds = ["CustomResourceDefinition", "ApplicationDefinition"];

export async function definitionsOfCluster(client: KubeClient, signal: AbortSignal): Promise<JsonObject[]> {
  const served = await client.kinds({ signal });
  const lists = served
    .filter(({ kind, verbs }) => definingKinds.includes(kind) && verbs.includes("list"))
    .map((kind) => client.list(kind, { signal }));
  const listed = (await Promise.all(lists)).flatMap(({ items }) => items);
  // slipway dev serves some kinds, such as HelmRelease, from bundled definitions that it does not list.
  const unlisted = new Set(served.map(formatGroupKind));
  for (const definition of listed) unlisted.delete(definedKind(definition));
  const bundled = await readCustomResourceDefinitions();
  return [...listed, ...bundled.filter((definition) => unlisted.has(definedKind(definition)))];
}

function definedKind(definition: JsonObject): string {
  const defined = readKindDefinition(definition);
  return defined === undefined ? "" : formatGroupKind(defined);
}
