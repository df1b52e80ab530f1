import { createTidyYamlFormatter, type JsonObject, SlipwayError } from "@slipway/objects/compose";
import type { IConstruct } from "constructs";
import { ProblemSearch } from "./checks.ts";
import { createDocumentFormatter, joinDocuments } from "./format-documents.ts";
import { isSortDisabled } from "./node/environment.ts";
import type { OutputFile } from "./node/output.ts";
import type { PlannedOutput, SynthOutput, WrittenDocument } from "./outputs.ts";
import type { Checks, SynthProblem } from "./problem.ts";
import type { SynthDocument } from "./render.ts";
import { isPlain, ObjectDocument } from "./render.ts";

/**
 * Formats documents as YAML and checks each one afterwards, because formatting reveals whether its values need closer
 * inspection.
 */
export class CheckedWriter {
  readonly #search: ProblemSearch;
  readonly #formatSource: (source: JsonObject) => string | undefined;
  readonly #formatTree: (value: unknown) => string;
  readonly #formatAny: (value: unknown) => string;
  #isInDoubt = false;

  constructor(checks: Checks | undefined) {
    this.#search = new ProblemSearch(checks);
    const onDoubt = (): void => {
      this.#isInDoubt = true;
    };
    this.#formatSource = createTidyYamlFormatter({ accept: isPlain, sortKeys: !isSortDisabled(), onDoubt });
    this.#formatTree = createDocumentFormatter({ areTrees: true, onDoubt });
    this.#formatAny = createDocumentFormatter({ onDoubt });
  }

  /** Each file must be consumed before the next is requested. */
  *write(outputs: Iterable<PlannedOutput>): Generator<OutputFile> {
    for (const { name, documents, isOfObjects, text } of outputs) {
      this.#search.addOutput(name);
      yield { name, chunks: text === undefined ? this.format(documents, isOfObjects) : [text] };
    }
  }

  /**
   * Formats `documents` as one YAML stream, in chunks.
   * @param areOfObjects Whether all were freshly rendered by ApiObjects. A chart's custom `toJson` can return anything.
   */
  format(documents: Iterable<SynthDocument>, areOfObjects: boolean): Iterable<string> {
    return joinDocuments(this.#texts(documents, areOfObjects ? this.#formatTree : this.#formatAny));
  }

  /**
   * Returns the formatted documents for a host that writes them itself. Formatting failures are recorded as problems.
   */
  handOver({ name, documents, isOfObjects, text }: PlannedOutput): SynthOutput {
    this.#search.addOutput(name);
    const formatValue = isOfObjects ? this.#formatTree : this.#formatAny;
    const handed = Array.from(documents, (document) => {
      try {
        return new HandedDocument(document, this.#write(document, formatValue));
      } catch (error) {
        if (!SlipwayError.isSlipwayError(error)) throw error;
        this.#search.addDocument(document);
        return new HandedDocument(document, {});
      }
    });
    return { name, documents: handed, yaml: joinTexts(handed), text };
  }

  *#texts(documents: Iterable<SynthDocument>, formatValue: (value: unknown) => string): Generator<string> {
    for (const document of documents) yield this.#write(document, formatValue).text;
  }

  #write(document: SynthDocument, formatValue: (value: unknown) => string): Written & { readonly text: string } {
    this.#isInDoubt = false;
    const source = document instanceof ObjectDocument ? document.source : undefined;
    const text = source === undefined ? undefined : this.#formatSource(source as JsonObject);
    if (text === undefined) {
      const formatted = formatValue(document.value);
      this.#search.addDocument(document, this.#isInDoubt);
      return { text: formatted };
    }
    const { path, construct } = document;
    this.#search.addDocument({ value: source, path, construct }, this.#isInDoubt);
    return { text, source };
  }

  /** Returns the problems in everything written so far. */
  findProblems(): SynthProblem[] {
    return this.#search.finish();
  }
}

const SEPARATOR = "---\n";

/**
 * Joins the texts, and replaces each with its slice of the result. A freshly formatted text is a tree of many small
 * strings, which the garbage collector would copy for as long as the host keeps it.
 */
function joinTexts(documents: readonly HandedDocument[]): string | undefined {
  const texts = documents.map(({ text }) => text);
  if (texts.includes(undefined)) return undefined;
  const yaml = texts.join(SEPARATOR);
  let start = 0;
  for (const document of documents) {
    const end = start + (document.text?.length ?? 0);
    document.text = yaml.slice(start, end);
    start = end + SEPARATOR.length;
  }
  return yaml;
}

type Written = Pick<WrittenDocument, "source" | "text">;

/** Renders the object only when its value is asked for. */
class HandedDocument implements WrittenDocument {
  readonly path: string;
  readonly construct: IConstruct;
  text: string | undefined;
  readonly source: Record<string, unknown> | undefined;
  readonly #document: SynthDocument;

  constructor(document: SynthDocument, { text, source }: Written) {
    this.path = document.path;
    this.construct = document.construct;
    this.text = text;
    this.source = source;
    this.#document = document;
  }

  get value(): unknown {
    return this.#document.value;
  }
}
