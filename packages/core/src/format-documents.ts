import {
  createYamlFormatter,
  formatReference,
  formatYamlKey,
  formatYamlString,
  isJsonObject,
  type JsonValue,
  referenceOf,
  SlipwayError,
} from "@slipway/objects/compose";
import type { Tags } from "yaml";
import { yamlLibrary } from "./node/yaml-library.ts";
import { surveyForYaml } from "./yaml-survey.ts";

export interface FormatOptions {
  /**
   * Whether all documents are fresh trees of plain objects, arrays and scalars, like rendered objects. If so, they are
   * not scanned for other values, and shared references are written out twice. @default false
   */
  readonly areTrees?: boolean | undefined;
  /**
   * Called if the current document may contain a value that kubectl rejects, before the next one is read. @default - no
   * callback
   */
  readonly onDoubt?: (() => void) | undefined;
}

const defaults = { areTrees: false } as const satisfies FormatOptions;

/** In UTF-16 code units. */
const MIN_CHUNK_LENGTH = 65_536;

/**
 * Lazily formats `documents` as cdk8s does, separated by `---`, in chunks of whole documents.
 *
 * `undefined` becomes an empty document at the top level and null elsewhere. The output matches the `yaml` package
 * (2.9.1, YAML 1.1, no line folding), except that strings kubectl would misread are quoted.
 *
 * @throws {SlipwayError} `INVALID_VALUE` with the path when it reaches a function or symbol.
 */
export function formatDocuments(
  documents: Iterable<unknown>,
  options: FormatOptions = {},
): Generator<string, void, undefined> {
  const format = createDocumentFormatter(options);
  function* texts(): Generator<string> {
    for (const document of documents) yield format(document);
  }
  return joinDocuments(texts());
}

/** Formats one document after another, as {@link formatDocuments} does. */
export function createDocumentFormatter(options: FormatOptions): (document: unknown) => string {
  const areTrees = options.areTrees ?? defaults.areTrees;
  const { onDoubt } = options;
  const formatTree = createYamlFormatter({ lenient: true, onDoubt });
  return (document) => formatDocument(document, areTrees, formatTree, onDoubt);
}

/** Lazily joins `texts` with `---`, yielding chunks of whole documents. */
export function* joinDocuments(texts: Iterable<string>): Generator<string, void, undefined> {
  let chunk = "";
  let separator = "";
  for (const text of texts) {
    chunk += separator + text;
    separator = "---\n";
    if (chunk.length < MIN_CHUNK_LENGTH) continue;
    yield chunk;
    chunk = "";
  }
  if (chunk !== "") yield chunk;
}

type Formatter = ReturnType<typeof createYamlFormatter>;

function formatDocument(
  document: unknown,
  isTree: boolean,
  formatTree: Formatter,
  onDoubt: (() => void) | undefined,
): string {
  if (isTree) {
    try {
      return formatTree(document as JsonValue);
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error; // otherwise it is no tree, or too deep
    }
  }
  const { needsLibrary, problem } = surveyForYaml(document);
  if (problem !== undefined) throw refusal(document, problem);
  if (!needsLibrary) return formatTree(document as JsonValue);
  onDoubt?.();
  return formatWithLibrary(document);
}

function refusal(document: unknown, problem: string): SlipwayError {
  const object = isJsonObject(document) ? referenceOf(document) : undefined;
  const subject = object === undefined || object.kind === "" ? "" : `${formatReference(object)}: `;
  return new SlipwayError(`${subject}${problem} cannot be written as YAML. Put data there.`, { code: "INVALID_VALUE" });
}

/** Calls the library as cdk8s does, but quotes strings that kubectl would misread. */
function formatWithLibrary(document: unknown): string {
  const { Document, visit } = yamlLibrary();
  const options = { customTags: withoutMerge, keepUndefined: true, lineWidth: 0, version: "1.1" } as const;
  const tree = new Document(document, null, options);
  visit(tree, {
    Scalar: (place, scalar) => {
      if (typeof scalar.value !== "string") return;
      const text = place === "key" ? formatYamlKey(scalar.value, "  ") : formatYamlString(scalar.value, "  ");
      if (text.startsWith('"')) scalar.type = "QUOTE_DOUBLE";
      else if (text.startsWith("'")) scalar.type = "QUOTE_SINGLE";
    },
  });
  return tree.toString(options);
}

/** With the merge tag enabled, the library never quotes the string `<<`. */
function withoutMerge(tags: Tags): Tags {
  return tags.filter((tag) => typeof tag === "string" || tag.tag !== "tag:yaml.org,2002:merge");
}
