import { formatDocuments } from "./format-documents.ts";
import { describeSource, loadText } from "./node/load.ts";
import { createTemporaryFolder } from "./node/temporary-folder.ts";
import { writeChunks } from "./node/write-chunks.ts";
import { parseDocuments } from "./parse-documents.ts";

export interface LoadOptions {
  /**
   * Parse invalid YAML on a best-effort basis, as cdk8s does, instead of throwing. A broken document may be split in
   * two or lose content. @default false
   */
  readonly lenient?: boolean | undefined;
}

/** Reading and writing YAML. */
export class Yaml {
  /** @deprecated Use {@link Yaml.stringify}. */
  static formatObjects(docs: any[]): string {
    return [...formatDocuments(docs)].join("");
  }

  /**
   * Writes YAML documents to a file, overwriting it.
   * @throws {SlipwayError} like {@link Yaml.stringify}, before anything is written.
   */
  static save(filePath: string, docs: any[]): void {
    writeChunks(filePath, [...formatDocuments(docs)]);
  }

  /**
   * `docs` as YAML with `---` between them. A document that is `undefined` is empty, and `undefined` in one is null.
   * @throws {SlipwayError} `INVALID_VALUE` for a function or symbol, with its path.
   */
  static stringify(...docs: any[]): string {
    return [...formatDocuments(docs)].join("");
  }

  /** Writes `docs` to a new temporary file and returns its path. The caller must remove it. */
  static tmp(docs: any[]): string {
    const chunks = [...formatDocuments(docs)];
    const filePath = `${createTemporaryFolder("cdk8s-")}/temp.yaml`;
    writeChunks(filePath, chunks);
    return filePath;
  }

  /**
   * Loads YAML documents from a file or an `http` or `https` URL, skipping those that are null, `[]` or `{}`.
   *
   * Parses YAML 1.1 like cdk8s, not like kubectl: `12:30` is 750, and large integers are rounded. `Include` follows
   * kubectl.
   *
   * @throws {SlipwayError} `READ_FAILED` if the source is unreadable or the server is silent for a minute;
   * `INVALID_YAML` listing every problem with file, line and column.
   */
  static load(urlOrFile: string, options: LoadOptions = {}): any[] {
    return parseDocuments(loadText(urlOrFile), { ...options, source: describeSource(urlOrFile) });
  }

  private constructor() {}
}
