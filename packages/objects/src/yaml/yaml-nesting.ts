import type { YamlLibrary } from "./yaml-library.ts";

/** What the lexer puts before a scalar. */
const scalarMark = "\x1f";

/**
 * Conservatively checks whether `text` nests deeper than `limit`. It has no false positives, but may allow up to twice
 * as many levels.
 *
 * Call this before parsing. The parser is recursive, and if the stack overflows while V8 is compiling a regular
 * expression, V8 aborts the process instead of throwing.
 */
export function nestsFarBeyond(text: string, limit: number, library: Pick<YamlLibrary, "Lexer">): boolean {
  if (!mayNest(text, limit)) return false;
  const levels = new Levels();
  let isScalar = false;
  for (const lexeme of new library.Lexer().lex(text)) {
    if (isScalar) levels.text(lexeme);
    else if (lexeme !== scalarMark) levels.token(lexeme);
    isScalar = lexeme === scalarMark;
    if (levels.depth > 2 * limit + 2) return true;
  }
  return false;
}

/** A quick precheck: each level needs a bracket, or an indicator followed by a space or line break. */
function mayNest(text: string, limit: number): boolean {
  let count = 0;
  for (let offset = 0; offset < text.length; offset++) {
    const code = text.charCodeAt(offset);
    // [ {
    if (code === 0x5b || code === 0x7b) count++;
    // - : ?
    else if (code === 0x2d || code === 0x3a || code === 0x3f) count++;
    if (count > limit) return true;
  }
  return false;
}

/** Estimates the nesting depth from the tokens so far. Each collection counts once or twice. */
class Levels {
  /** The start columns of the open block collections. */
  readonly #block: number[] = [];
  /** The number of open pairs in each open flow collection. */
  readonly #flow: number[] = [];
  #pairs = 0;
  #column = 0;
  #isLineStart = true;

  get depth(): number {
    return this.#block.length + this.#flow.length + this.#pairs;
  }

  text(lexeme: string): void {
    this.#startLine();
    const lineEnd = lexeme.lastIndexOf("\n");
    this.#column = lineEnd === -1 ? this.#column + lexeme.length : lexeme.length - lineEnd - 1;
    this.#isLineStart = lexeme.endsWith("\n");
  }

  token(lexeme: string): void {
    if (lexeme === "\n" || lexeme === "\r\n") {
      this.#column = 0;
      this.#isLineStart = true;
      return;
    }
    if (!/^[\s#]/.test(lexeme)) this.#startLine();
    if (lexeme === "[" || lexeme === "{") this.#flow.push(0);
    else if (lexeme === "]" || lexeme === "}") this.#pairs -= this.#flow.pop() ?? 0;
    else if (lexeme === ",") this.#endPairs();
    else if (lexeme === ":" && this.#flow.length > 0) this.#openPair();
    else if (/^[-?:]$/.test(lexeme) && this.#flow.length === 0) this.#block.push(this.#column);
    this.#column += lexeme.length;
  }

  /** The first token of a line closes all collections that are indented further. */
  #startLine(): void {
    if (!this.#isLineStart) return;
    this.#isLineStart = false;
    if (this.#flow.length > 0) return;
    while ((this.#block.at(-1) ?? -1) >= this.#column) this.#block.pop();
    this.#block.push(this.#column);
  }

  #openPair(): void {
    this.#flow[this.#flow.length - 1] = (this.#flow.at(-1) ?? 0) + 1;
    this.#pairs++;
  }

  #endPairs(): void {
    if (this.#flow.length === 0) return;
    this.#pairs -= this.#flow.at(-1) ?? 0;
    this.#flow[this.#flow.length - 1] = 0;
  }
}
