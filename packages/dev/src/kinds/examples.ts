/** Tells example kinds that are still as `slipway dev` published them from those that the user has made their own. */
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { customResourceDefinitions } from "@slipway/controller/kinds";
import { findKindModules } from "@slipway/inputs";
import type { BuiltKind } from "@slipway/kinds/build";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import {
  byCodeUnit,
  formatJson,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  sortMembers,
} from "@slipway/objects";

/** On a definition: hashes of the example's source and of the spec that was made from it. */
const annotation = "slipway/example";

function shortHash(text: string): string {
  return hash("sha256", text).slice(0, 16);
}

/** An example module, and the version of Slipway that ships it. */
interface Example {
  readonly module: string;
  readonly version: string;
}

/** What an example may have been built from apart from its module: every file in the folder that is no module. */
export function sharedSources(folder: string, modules: readonly string[] = findKindModules(folder)): string[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return files.filter((file) => !modules.includes(file)).sort(byCodeUnit);
}

function readAll(files: readonly string[]): readonly string[] {
  return files.map((file) => readFileSync(file, "utf8"));
}

function sourceHash({ module, version }: Example, shared = readAll(sharedSources(dirname(module)))): string {
  return shortHash([version, ...readAll([module]), ...shared].join(" "));
}

function specHash(definition: KubernetesObject): string {
  return shortHash(formatJson(sortMembers(objectAt(definition, "spec"))));
}

/** The modules from which, as they are now, one of the definitions was made. They need no build. */
export function findLoadedExamples(
  { modules, shared, version }: { modules: readonly string[]; shared: readonly string[]; version: string },
  definitions: readonly KubernetesObject[],
): readonly string[] {
  if (definitions.length === 0) return [];
  const marks = definitions.map(({ metadata }) => metadata.annotations?.[annotation]?.split(" ", 1)[0]);
  const texts = readAll(shared);
  return modules.filter((module) => marks.includes(sourceHash({ module, version }, texts)));
}

/** Returns the example with its mark, or `undefined` if the user has changed, replaced or deleted its definition. */
export async function markExample(
  example: Example,
  kind: BuiltKind,
  client: KubeClient,
): Promise<BuiltKind | undefined> {
  const place = { namespace: "", name: kind.definition.metadata.name ?? "" };
  const present = await client.get({ ...kindDefinitionKind, ...place });
  const isUsers =
    present === undefined
      ? (await client.get({ ...customResourceDefinitions, ...place })) !== undefined // a deleted kind leaves its CRD
      : present.metadata.annotations?.[annotation]?.endsWith(` ${specHash(present)}`) !== true;
  if (isUsers) return undefined;
  const annotations = { [annotation]: `${sourceHash(example)} ${specHash(kind.definition)}` };
  const definition = { ...kind.definition, metadata: { ...kind.definition.metadata, annotations } };
  return { ...kind, definition, objects: kind.objects.map((each) => (each === kind.definition ? definition : each)) };
}
