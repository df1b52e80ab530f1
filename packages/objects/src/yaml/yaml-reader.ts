/** Reading YAML with a library that is loaded by the caller, and only when a text needs it. */
import type { Document } from "yaml";
import type { JsonValue } from "../json/json.ts";
import {
  readYaml,
  readYamlDocuments,
  refuseSyntaxErrors,
  type YamlDocument,
  type YamlReadOptions,
} from "./yaml-documents.ts";
import type { YamlLibrary } from "./yaml-library.ts";
import { type Manifest, type ManifestReadOptions, readManifests } from "./yaml-manifests.ts";

export type { YamlDocument, YamlReadOptions } from "./yaml-documents.ts";
export type { YamlLibrary } from "./yaml-library.ts";
export type { Manifest, ManifestReadOptions } from "./yaml-manifests.ts";
export { nestsFarBeyond } from "./yaml-nesting.ts";

export interface YamlReader {
  /**
   * The one document of a YAML or JSON text, as {@link YamlReader.readYamlDocuments} reads it.
   * @throws {SlipwayError} `INVALID_YAML`, also when there is none or more than one.
   */
  readonly readYaml: (text: string, options: YamlReadOptions) => JsonValue;
  /**
   * Parses a YAML or JSON file to the same values as kubectl (sigs.k8s.io/yaml on go-yaml 2, which is YAML 1.1 without
   * base 60). Empty and null documents are skipped.
   *
   * Unlike kubectl, it keeps integers exact and rejects input that would lose data: a key with two different values,
   * and content after `...`.
   *
   * @throws {SlipwayError} `INVALID_YAML`, listing every problem with file, line and column. The source line is quoted
   * unless it may belong to a Secret.
   */
  readonly readYamlDocuments: (text: string, options: YamlReadOptions) => YamlDocument[];
  /**
   * Returns the objects in a YAML or JSON file as kubectl reads them: in order, with Lists flattened.
   *
   * @throws {SlipwayError} `INVALID_YAML` like {@link YamlReader.readYamlDocuments}, and also if a document is not an
   * object or a metadata string parses as another type (`name: y`). Lists all problems with file, line and column.
   */
  readonly readManifests: (text: string, options: ManifestReadOptions) => Manifest[];
  /**
   * Reports syntax errors for callers that parse another YAML dialect with the same library.
   *
   * @param documents The result of `parseAllDocuments` on `text` with `prettyErrors: false`.
   * @throws {SlipwayError} `INVALID_YAML` with all errors, formatted as by {@link YamlReader.readYamlDocuments}.
   */
  readonly refuseSyntaxErrors: (
    documents: readonly Document.Parsed[],
    text: string,
    options: Pick<YamlReadOptions, "source">,
  ) => void;
}

/** @param library Called only when the fast path cannot handle the input, because the library is slow to load. */
export function createYamlReader(library: () => YamlLibrary): YamlReader {
  return {
    readYaml: (text, options) => readYaml(text, options, library),
    readYamlDocuments: (text, options) => readYamlDocuments(text, options, library),
    readManifests: (text, options) => readManifests(text, options, library),
    refuseSyntaxErrors: (documents, text, options) => refuseSyntaxErrors(documents, text, options, library),
  };
}
