/** `slipway import` keeps each definition beside its types, so that a kind's children can be validated without a cluster. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { groupOf, isJsonObject, type JsonObject, parseJson, SlipwayError, textAt } from "@slipway/objects";

const definitionsFolder = ".definitions";

/** The folder is hidden, so that commands which read a folder of manifests do not take these for some. */
export function definitionPath(group: string, kind: string): string {
  return `${definitionsFolder}/${kind}.${group}.json`;
}

/** Where the imports of a module may be, given the files that it is built from. */
export function importFoldersOf(module: string, files: readonly string[]): readonly string[] {
  return [...new Set([join(dirname(module), "imports"), ...files.map(dirname)])];
}

/** Differs after any change to the definitions that were imported into these folders. */
export function stampImportedDefinitions(folders: readonly string[]): readonly string[] {
  return folders
    .map((folder) => join(folder, definitionsFolder))
    .filter(existsSync)
    .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
    .map((file) => `${file} ${statSync(file, { throwIfNoEntry: false })?.ctimeMs}`);
}

/** The definitions of the kinds of `objects` that were imported into one of `folders`. */
export function readImportedDefinitions(
  folders: readonly string[],
  objects: readonly JsonObject[],
  warn: (message: string) => void,
): JsonObject[] {
  const paths = objects.map((object) => definitionPath(groupOf(textAt(object, "apiVersion")), textAt(object, "kind")));
  const files = new Set(folders.flatMap((folder) => paths.map((path) => join(folder, path))));
  return [...files].filter(existsSync).flatMap((file) => {
    try {
      return [parseJson(readFileSync(file, "utf8"))].filter(isJsonObject);
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      warn(`skipped ${file}: ${error.message}. Run slipway import again.`);
      return [];
    }
  });
}
