/** Makes the `yaml` package, which keeps to YAML 1.2, accept the looser syntax that kubectl reads. */
import type { CST, Document, DocumentOptions, ParsedNode, ParseOptions, SchemaOptions } from "yaml";
import type { YamlLibrary } from "./yaml-library.ts";

/** Errors beyond this number are counted and not shown, so parsing may stop there. */
export const MAX_PROBLEMS = 100;

type Step = Generator<string, unknown>;

/** The private members of the package's lexer that we rely on. It has no option for this, and its version is exact. */
interface LexerInternals {
  readonly buffer: string;
  /** How far the next line must be indented to continue the current value. The next key or dash sets it anew. */
  indentNext: number;
  /** How many brackets are open. */
  readonly flowLevel: number;
  charAt(ahead: number): string | undefined;
  parseQuotedScalar(): Step;
  parseFlowCollection(): Step;
}

const loosened: WeakMap<YamlLibrary, YamlLibrary> = new WeakMap();

/**
 * Returns the library with a lexer that follows kubectl: quotes and brackets last until they are closed, however their
 * lines are indented, `\'` is an apostrophe, and the dash in `[-f, -]` is text. All offsets stay those of the source.
 */
export function withKubectlSyntax(library: YamlLibrary): YamlLibrary {
  const known = loosened.get(library);
  if (known !== undefined) return known;
  class LooseLexer extends (library.Lexer as unknown as new () => LexerInternals) {
    #hasApostrophes: boolean | undefined;

    override parseQuotedScalar(): Step {
      this.indentNext = 0;
      this.#hasApostrophes ??= this.buffer.includes("\\'");
      return this.#hasApostrophes ? withPlainApostrophes(super.parseQuotedScalar()) : super.parseQuotedScalar();
    }
    override parseFlowCollection(): Step {
      this.indentNext = 0;
      return super.parseFlowCollection();
    }
    /** The lexer looks at a character only to choose the type of a token, so a letter here makes the dash a scalar. */
    override charAt(ahead: number): string | undefined {
      const character = super.charAt(ahead);
      const isText = character === "-" && this.flowLevel > 0 && /[,\]}]/.test(super.charAt(ahead + 1) ?? "");
      return isText ? "a" : character;
    }
  }
  const loose = { ...library, Lexer: LooseLexer as unknown as YamlLibrary["Lexer"] };
  loosened.set(library, loose);
  return loose;
}

/** Blanks after the closing quote make up for the backslashes that are removed. */
function* withPlainApostrophes(step: Step): Step {
  for (;;) {
    const { done, value } = step.next();
    if (done === true) return value;
    const hasEscape = value.startsWith('"') && value.includes("\\'");
    const quoted = hasEscape ? value.replace(/\\./gs, (pair) => (pair === "\\'" ? "'" : pair)) : value;
    yield quoted;
    if (quoted.length < value.length) yield " ".repeat(value.length - quoted.length);
  }
}

/** The members of the package's parser that we rely on. All but `stack` are private. */
interface ParserInternals {
  readonly stack: readonly CST.Token[];
  readonly atNewLine: boolean;
  /** Whether the next lexeme is text, whatever it begins with. */
  readonly atScalar: boolean;
  indent: number;
}

/** kubectl takes a `|` or `>` in the column of a key or dash for its value, so such a header counts as indented. */
function indentBlockHeader(parser: ParserInternals, lexer: LexerInternals): void {
  const parent = parser.stack.at(-1);
  if (parser.atScalar || !parser.atNewLine || (parent?.type !== "block-map" && parent?.type !== "block-seq")) return;
  const { start = [], sep = start, value } = parent.items.at(-1) ?? {};
  const lacksValue = value === undefined && sep.some(({ type }) => type === "map-value-ind" || type === "seq-item-ind");
  if (!lacksValue || parser.indent !== parent.indent) return;
  parser.indent += 1;
  lexer.indentNext = parser.indent;
}

/** kubectl needs no blank between a quote, a bracket or a block's header and a comment. */
const isTightComment = ({ message }: Error): boolean => message.startsWith("Comments must be separated");

/** Parses with the lexer of `library`, and stops early once there are too many errors to report. */
export function parseDocuments(
  text: string,
  library: YamlLibrary,
  options: ParseOptions & DocumentOptions & SchemaOptions = { logLevel: "silent" },
): readonly Document.Parsed[] {
  const { Composer, Lexer, Parser } = library;
  if (Composer === undefined || Parser === undefined) return library.parseAllDocuments(text, options);
  const [lexer, parser] = [new Lexer(), new Parser()];
  function* untilHopeless(): Generator<CST.Token> {
    let errors = 0;
    for (const lexeme of lexer.lex(text)) {
      if (lexeme[0] === "|" || lexeme[0] === ">")
        indentBlockHeader(parser as unknown as ParserInternals, lexer as unknown as LexerInternals);
      for (const token of parser.next(lexeme)) {
        yield token;
        if (token.type === "error") errors += 1;
        if (errors > MAX_PROBLEMS) return;
      }
    }
    yield* parser.end();
  }
  const documents = [...new Composer<ParsedNode>(options).compose(untilHopeless())];
  for (const document of documents) document.errors = document.errors.filter((error) => !isTightComment(error));
  return documents;
}
