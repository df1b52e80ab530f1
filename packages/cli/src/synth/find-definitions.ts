import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit, type JsonObject, SlipwayError } from "@slipway/objects";
import type { DefinitionPlaces } from "./find-object-problems.ts";

type ReadManifests = typeof import("@slipway/objects/yaml").readManifests;

/**
 * The definitions of custom kinds in files.
 * @throws {SlipwayError} `READ_FAILED` or `INVALID_YAML` when a named file cannot be read.
 */
export function* findDefinitions(
  { named, likely }: DefinitionPlaces,
  readManifests: ReadManifests,
): Generator<JsonObject> {
  for (const path of named) {
    for (const file of filesAt(path)) yield* readDefinitions(file, readManifests);
  }
  for (const path of likely) {
    try {
      for (const file of filesAt(path)) yield* readDefinitions(file, readManifests);
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error; // somebody else's file, which nobody has named
    }
  }
}

function filesAt(path: string): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    const names = readdirSync(path).filter((name) => /\.(?:ya?ml|json)$/.test(name));
    return names.sort(byCodeUnit).map((name) => join(path, name));
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

function readDefinitions(file: string, readManifests: ReadManifests): readonly JsonObject[] {
  const text = readText(file);
  // Most nearby files contain no definitions, and parsing them as YAML is slow.
  if (!/\b(?:CustomResource|Application)Definition\b/.test(text)) return [];
  return readManifests(text, { source: file, skipEmpty: true }).map(({ object }) => object);
}

function readText(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw unreadable(file, cause);
  }
}

function unreadable(path: string, cause: unknown): SlipwayError {
  return new SlipwayError(`${path}: cannot be read. Check the path.`, { code: "READ_FAILED", cause });
}
