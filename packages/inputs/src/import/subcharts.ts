/** Which subcharts are switched off, and what one takes along when it is imported without its parent. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { ChartFiles } from "@slipway/kinds/helm";
import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  memberAt,
  objectAt,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { type ChartValues, conditionsOf, keyOfUse, readMap } from "./chart-values.ts";

interface Subchart {
  /** The path of its values. */
  readonly keys: readonly string[];
  readonly folder: string;
  readonly isOn: boolean;
}

/** At any depth, apart from those inside one that is off. */
export function subchartsOf(top: ChartValues, given: JsonObject): Subchart[] {
  const switchAt = (keys: readonly string[]): boolean[] => {
    const own = memberAt(given, ...keys);
    const value = own === undefined ? memberAt(top.defaults, ...keys) : own;
    return typeof value === "boolean" ? [value] : [];
  };
  const below = (parent: ChartValues, above: readonly string[]): Subchart[] =>
    [...parent.subcharts].flatMap(([key, chart]) => {
      const use = objectsAt(parent.metadata, "dependencies").find((each) => keyOfUse(each) === key) ?? {};
      const [condition] = conditionsOf(use).flatMap((path) => switchAt([...above, ...path.split(".")]));
      const tags = (isJsonArray(use.tags) ? use.tags : []).flatMap((tag) => switchAt(["tags", String(tag)]));
      const isOn = condition ?? (tags.length === 0 || tags.includes(true));
      const keys = [...above, key];
      return [{ keys, folder: chart.folder, isOn }, ...(isOn ? below(chart, keys) : [])];
    });
  return below(top, []);
}

/** The folders of the subcharts that are off under each of their aliases. */
export function unusedFolders(chart: ChartValues, given: JsonObject): string[] {
  const all = subchartsOf(chart, given);
  return all.flatMap(({ folder }) => (all.some((each) => each.folder === folder && each.isOn) ? [] : folder));
}

/** Their `Chart.yaml` stays, because helm looks for every dependency. */
export function withoutSubcharts(files: ChartFiles, folders: readonly string[]): ChartFiles {
  const isLeftOut = (path: string): boolean =>
    folders.some((folder) => path.startsWith(folder) && path !== `${folder}Chart.yaml`);
  return new Map([...files].filter(([path]) => !isLeftOut(path)));
}

/** Each subchart may bring the same library, and of equal definitions helm uses the outermost. */
export function withoutRepeatedLibraries(files: ChartFiles): ChartFiles {
  const partials = [...files].filter(([path]) => /\/charts\/.*\/templates\/(?:.*\/)?_[^/]*\.tpl$/.test(path));
  const kept = new Map(files);
  for (const [path, content] of partials) {
    const isOuterCopy = ([other, text]: [string, Buffer]): boolean =>
      text.equals(content) && other.split("/").length < path.split("/").length;
    if (content.includes("define ") && partials.some(isOuterCopy)) kept.delete(path);
  }
  return kept;
}

/** One entry of a parent's `dependencies`. */
interface Use {
  /** The alias or the name. */
  readonly key: string;
  readonly values: JsonObject;
}

/** What the chart whose folder `charts/` holds this path gives to the subchart there. Empty if there is no such chart. */
export function usesByParent(path: string, name: string): Use[] {
  const parent = dirname(dirname(path));
  if (basename(dirname(path)) !== "charts" || !existsSync(path) || !existsSync(join(parent, "Chart.yaml"))) return [];
  const read = (file: string): JsonObject => {
    const source = join(parent, file);
    return existsSync(source) ? readMap(readFileSync(source), source) : {};
  };
  const metadata = { ...read("requirements.yaml"), ...read("Chart.yaml") };
  const keys = objectsAt(metadata, "dependencies")
    .filter((each) => each.name === name)
    .map(keyOfUse);
  const outer = usesByParent(parent, textAt(metadata, "name")).map(({ values }) => values);
  return (outer.length > 0 ? outer : [{}]).flatMap((inherited) => {
    const all = mergeValues(read("values.yaml"), inherited);
    return (keys.length > 0 ? keys : [name]).map((key) => ({
      key,
      values: mergeValues(objectAt(all, key), isJsonObject(all.global) ? { global: all.global } : {}),
    }));
  });
}

/** Makes the parent's values the defaults. An alias becomes the name, because the names of objects come from it. */
export function asUsedByParent(files: ChartFiles, { folder }: ChartValues, { key, values }: Use): ChartFiles {
  const change = (name: string, changes: JsonObject): [string, Buffer] => [
    folder + name,
    Buffer.from(formatJson(overridden(readMap(files.get(folder + name), name), changes))),
  ];
  const metadata = String(files.get(`${folder}Chart.yaml`)).replace(/^name:.*/m, () => `name: ${formatJson(key)}`);
  return new Map([...files, change("values.yaml", values), [`${folder}Chart.yaml`, Buffer.from(metadata)]]);
}

/** A null removes a default. */
function overridden(defaults: JsonObject, changes: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries({ ...defaults, ...changes }).flatMap(([key, value]) => {
      const change = memberAt(changes, key);
      if (change === null && Object.hasOwn(defaults, key)) return [];
      return [[key, isJsonObject(change) ? overridden(objectAt(defaults, key), change) : value]];
    }),
  );
}
