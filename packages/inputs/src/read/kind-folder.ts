import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { byCodeUnit, type ObjectRef } from "@slipway/objects";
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
  const textOf = (source: string): string => readTextFileSync(resolve(host.cwd, source), { source, isLenient: true });
  const manifests = readdirSync(resolve(host.cwd, path), { recursive: options.isRecursive === true, encoding: "utf8" })
    .filter(isManifest)
    .sort(byCodeUnit)
    .map((name) => join(path, name))
    .filter((source) => /\bapiVersion\b/.test(textOf(source)));
  if (manifests.length === 0 || options.inspector !== undefined) return [...modules, ...manifests];
  const warn = (text: string): unknown => options.onlyNames || host.warn(`${path}: ${text}`);
  const members = await membersOf(options);
  const mentions = (source: string, { kind, name }: ObjectRef): boolean => {
    const words = textOf(source).split(/[\s"',{}]+/);
    return words.includes(kind) && words.includes(name);
  };
  const isOfModule = (ref: ObjectRef): boolean =>
    ref.kind === "KindDefinition" && !manifests.some((source) => mentions(source, ref));
  if (members.length > 0 && !members.some(isOfModule)) {
    warn("the set is made of manifests, so the folder's kind modules are not read. Give the kinds another --set.");
    return [path];
  }
  const applied = manifests.filter((source) => members.some((ref) => mentions(source, ref)));
  const others = manifests.filter((source) => !applied.includes(source));
  if (others.length > 0)
    warn(`a folder of kinds stands for its modules. Apply its manifests as another set: ${others.join(", ")}`);
  return [...modules, ...applied];
}

async function membersOf({ target }: InputOptions): Promise<readonly ObjectRef[]> {
  if (target === undefined) return [];
  const { record } = await (await import("@slipway/deploy/internal")).readRecord(target.client, target.set);
  return [...record.values()].map(({ ref }) => ref);
}
