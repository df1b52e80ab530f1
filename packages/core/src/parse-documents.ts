import { SlipwayError } from "@slipway/objects/compose";
import { createYamlReader, nestsFarBeyond } from "@slipway/objects/yaml-reader";
import { yamlLibrary } from "./node/yaml-library.ts";

export interface ParseOptions {
  /** Names the text in errors. */
  readonly source: string;
  /**
   * Parse invalid YAML on a best-effort basis, as cdk8s does. A broken document may be split in two or lose content.
   * @default false
   */
  readonly lenient?: boolean | undefined;
}

/** The same limit as in our other readers. */
const MAX_DEPTH = 512;

const { refuseSyntaxErrors } = createYamlReader(yamlLibrary);

/**
 * Parses documents as cdk8s does: YAML 1.1 with base-60 numbers (`12:30` is 750) and timestamps, which are returned as
 * strings. Large integers are rounded. Documents that are null, `[]` or `{}` are skipped.
 *
 * @throws {SlipwayError} `INVALID_YAML` for syntax errors (unless `lenient`), unresolved aliases, excessive alias
 * expansion, and nesting far beyond 512 levels, which would crash the process.
 */
export function parseDocuments(text: string, { source, lenient }: ParseOptions): unknown[] {
  const content = text.replace(/^\ufeff/, "");
  if (nestsFarBeyond(content, MAX_DEPTH, yamlLibrary())) {
    throw new SlipwayError(`${source}: it nests too deep. Make it flatter.`, { code: "INVALID_YAML" });
  }
  const documents = [...yamlLibrary().parseAllDocuments(content, { version: "1.1", prettyErrors: false })];
  if (lenient !== true) {
    try {
      refuseSyntaxErrors(documents, content, { source });
    } catch (error) {
      throw withAdvice(error);
    }
  }
  return documents.map((document) => toValue(() => document.toJSON(), source)).filter((value) => !isEmpty(value));
}

function withAdvice(error: unknown): unknown {
  if (!SlipwayError.isSlipwayError(error)) return error;
  const advice = "Yaml.load(file, { lenient: true }) makes what it can of it, as cdk8s does.";
  return new SlipwayError(`${error.message}\n${advice}`, { code: error.code, cause: error.cause });
}

function toValue(convert: () => unknown, source: string): unknown {
  try {
    return convert();
  } catch (cause) {
    throw new SlipwayError(`${source}: ${cause instanceof Error ? cause.message : String(cause)}.`, {
      code: "INVALID_YAML",
      cause,
    });
  }
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  return typeof value === "object" && Object.keys(value).length === 0;
}
