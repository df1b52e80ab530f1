/** YAML reading is a separate entry point, because only it needs a YAML library. */
import * as library from "yaml";
import { type CompileManifestsOptions, compileManifests as compile } from "./manifests/compile-manifests.ts";
import type { Compiled } from "./manifests/compiled.ts";
import { createYamlReader, type YamlReader } from "./yaml/yaml-reader.ts";

export type { CompileManifestsOptions } from "./manifests/compile-manifests.ts";
export { createFieldLocator, type FieldAddress } from "./yaml/yaml-locate.ts";
export type { Manifest, ManifestReadOptions, YamlDocument, YamlReader, YamlReadOptions } from "./yaml/yaml-reader.ts";

const reader: YamlReader = createYamlReader(() => library);

/** @see {@link YamlReader.readManifests} */
export const readManifests: YamlReader["readManifests"] = reader.readManifests;

/** @see {@link YamlReader.readYaml} */
export const readYaml: YamlReader["readYaml"] = reader.readYaml;

/** @see {@link YamlReader.readYamlDocuments} */
export const readYamlDocuments: YamlReader["readYamlDocuments"] = reader.readYamlDocuments;

/**
 * Reads another renderer's output (`helm template`, `cue export`, `jsonnet`) and records its origin. Accepts documents,
 * Lists and plain arrays of objects, in YAML or JSON.
 *
 * @throws {SlipwayError} `INVALID_YAML`, like {@link readManifests}.
 */
export function compileManifests(text: string, options: CompileManifestsOptions): Compiled[] {
  return compile(text, options, reader);
}
