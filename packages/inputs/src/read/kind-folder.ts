import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { byCodeUnit } from "@slipway/objects";
import { readTextFileSync } from "@slipway/objects/node";
import type { InputHost } from "../host.ts";
import { modulesOfFolder } from "../kind-modules/load-kinds.ts";
import { isManifest } from "./manifests.ts";
import type { InputOptions } from "./options.ts";
import { findRenderedInput } from "./rendered-input.ts";

/**
 * Replaces a folder of kinds by its modules. Manifests beside them are usually examples and other operators' CRDs, so only
 * `check` reads those. A set that was made of those manifests goes on getting them, because it would otherwise prune them.
 */
export async function expandKindFolder(
  path: string,
  host: InputHost,
  options: InputOptions,
): Promise<readonly string[]> {
  const modules = modulesOfFolder(path, host.cwd);
  if (modules.length === 0 || findRenderedInput(path, host.cwd, options.chart) !== undefined) return [path];
  const manifests = readdirSync(resolve(host.cwd, path), { recursive: options.isRecursive === true, encoding: "utf8" })
    .filter(isManifest)
    .sort(byCodeUnit)
    .map((name) => join(path, name))
    .filter((source) =>
      /\bapiVersion\b/.test(readTextFileSync(resolve(host.cwd, source), { source, isLenient: true })),
    );
  if (manifests.length === 0 || options.inspector !== undefined) return [...modules, ...manifests];
  const isOfManifests = await hasOtherMembers(options);
  const warning = isOfManifests
    ? `${path}: the set has other objects than kinds, so the folder's manifests are read, and not its kind modules. Give the kinds another --set.`
    : `${path}: a folder of kinds stands for its modules. Apply its manifests as another set: ${manifests.join(", ")}`;
  if (!options.onlyNames) host.warn(warning);
  return isOfManifests ? [path] : modules;
}

async function hasOtherMembers({ target }: InputOptions): Promise<boolean> {
  if (target === undefined) return false;
  const { record } = await (await import("@slipway/deploy/internal")).readRecord(target.client, target.set);
  const refs = [...record.values()].map(({ ref }) => ref);
  return (
    refs.some(({ kind }) => !/^(?:KindDefinition|Namespace|ServiceAccount|(?:Cluster)?Role(?:Binding)?)$/.test(kind)) ||
    (refs.length > 0 && refs.every(({ kind }) => kind !== "KindDefinition"))
  );
}
