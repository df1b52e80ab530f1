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

/** What an example may have been built from: its module, and every file in its folder that is no module. */
export function sourcesOfExample(module: string): string[] {
  const entries = readdirSync(dirname(module), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const modules = findKindModules(dirname(module));
  return [module, ...files.filter((file) => !modules.includes(file)).sort(byCodeUnit)];
}

function sourceHash({ module, version }: Example): string {
  return shortHash([version, ...sourcesOfExample(module).map((file) => readFileSync(file, "utf8"))].join(" "));
}

function specHash(definition: KubernetesObject): string {
  return shortHash(formatJson(sortMembers(objectAt(definition, "spec"))));
}

/** Whether one of the definitions was made from the example as it is now, so that it needs no build. */
export function isExampleLoaded(example: Example, definitions: readonly KubernetesObject[]): boolean {
  return definitions.some(({ metadata }) => metadata.annotations?.[annotation]?.startsWith(`${sourceHash(example)} `));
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
