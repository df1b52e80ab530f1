import type { Expression, ListItem, MapEntry, StructField } from "./expression.ts";
import type { Issue } from "./issues.ts";
import { LiteralError, readBytes, readFloat, readInt, readString, readUint } from "./literals.ts";
import { MacroError, type Macros, macroKey } from "./macros.ts";
import { formatKinds, type Token, type TokenKind, tokenize } from "./tokens.ts";
import type { Value } from "./value.ts";

/** Maximum expression length in code points. */
const MAX_LENGTH = 100_000;
/** Maximum nesting depth, which also limits chains of operators and field selections. */
const MAX_DEPTH = 250;
const MAX_SYNTAX_ERRORS = 100;

export interface Parsed {
  /** Valid only if there are no issues. */
  readonly expression: Expression;
  readonly issues: readonly Issue[];
}

/**
 * Parses an expression and expands its macros. To report the same issues as cel-go, it imitates ANTLR's error recovery:
 * drop one token, assume a missing one, or skip to the end of the current rule.
 */
export function parse(source: string, macros: Macros): Parsed {
  const length = [...source].length;
  const nothing: Expression = { kind: "literal", value: null, at: 0 };
  if (length > MAX_LENGTH) {
    const message = `expression code point size exceeds limit: size: ${length}, limit ${MAX_LENGTH}`;
    return { expression: nothing, issues: [{ at: undefined, message }] };
  }
  const issues: Issue[] = [];
  const parser = new Parser(source, issues, macros);
  try {
    return { expression: parser.parse(), issues };
  } catch (error) {
    if (!(error instanceof TooMuch)) throw error;
    return { expression: nothing, issues: [...issues, { at: undefined, message: error.message }] };
  }
}

/** Aborts parsing when a limit is exceeded. */
class TooMuch extends Error {}

/** Aborts the current grammar rule on an unexpected token. */
class Mismatch extends Error {}

const literalStarts: readonly TokenKind[] = [
  ...(["'true'", "'false'", "'null'", "NUM_FLOAT", "NUM_INT", "NUM_UINT", "STRING", "BYTES"] as const),
];
const expressionStarts: readonly TokenKind[] = [
  ...(["'['", "'{'", "'('", "'.'", "'-'", "'!'", "IDENTIFIER"] as const),
  ...literalStarts,
];
const itemStarts: readonly TokenKind[] = [...expressionStarts, "'?'"];
const names: readonly TokenKind[] = ["IDENTIFIER", "ESC_IDENTIFIER"];
const fieldStarts: readonly TokenKind[] = [...names, "'?'"];

const comparisons: ReadonlySet<TokenKind> = new Set(["'<'", "'<='", "'>='", "'>'", "'=='", "'!='", "'in'"]);
const products: ReadonlySet<TokenKind> = new Set(["'*'", "'/'", "'%'"]);
const sums: ReadonlySet<TokenKind> = new Set(["'+'", "'-'"]);

/** Operators that can follow an operand. */
const operators: ReadonlySet<TokenKind> = new Set([...comparisons, ...products, ...sums, "'&&'", "'||'", "'?'"]);

const reserved: ReadonlySet<string> = new Set([
  ..."as break const continue else false for function if import in let loop".split(" "),
  ..."package namespace null return true var void while".split(" "),
]);

class Parser {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #issues: Issue[];
  readonly #macros: Macros;
  #position = 0;
  #depth = 0;
  #syntaxErrors = 0;
  /** After an error, further errors are suppressed until a token matches. */
  #isRecovering = false;
  /** The tokens that close each enclosing bracket or conditional, innermost last. */
  readonly #closers: (readonly TokenKind[])[] = [];

  constructor(source: string, issues: Issue[], macros: Macros) {
    this.#source = source;
    this.#tokens = tokenize(source, issues);
    this.#issues = issues;
    this.#macros = macros;
  }

  parse(): Expression {
    const expression = this.#expression();
    try {
      this.#expect("<EOF>");
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
    }
    return expression;
  }

  get #next(): Token {
    return this.#tokens[this.#position] as Token;
  }

  #isNext(...kinds: readonly TokenKind[]): boolean {
    return kinds.includes(this.#next.kind);
  }

  #take(): Token {
    const token = this.#next;
    if (token.kind !== "<EOF>") this.#position += 1;
    this.#isRecovering = false;
    return token;
  }

  #takeIf(kind: TokenKind): Token | undefined {
    return this.#isNext(kind) ? this.#take() : undefined;
  }

  /** Consumes a token of `kind`. Recovers by dropping one extra token, or by assuming it if one of `after` is next. */
  #expect(kind: TokenKind, after: readonly TokenKind[] = []): Token {
    if (this.#isNext(kind)) return this.#take();
    const expected = new Set([kind]);
    if (this.#skipOne(expected)) return this.#take();
    if (!after.includes(this.#next.kind)) throw this.#mismatch(expected);
    this.#report(`missing ${kind} at ${display(this.#next)}`);
    this.#isRecovering = true;
    return { kind, text: "", at: this.#next.at };
  }

  /** Requires one of `kinds` to be next, dropping at most one extra token. */
  #expectOneOf(kinds: readonly TokenKind[]): void {
    if (this.#isNext(...kinds)) return;
    const expected = new Set(kinds);
    if (!this.#skipOne(expected)) throw this.#mismatch(expected);
  }

  #skipOne(expected: ReadonlySet<TokenKind>): boolean {
    const following = this.#tokens[this.#position + 1];
    if (following === undefined || !expected.has(following.kind)) return false;
    this.#report(`extraneous input ${display(this.#next)} expecting ${formatKinds(expected)}`);
    this.#position += 1;
    return true;
  }

  #mismatch(expected: ReadonlySet<TokenKind>): Mismatch {
    this.#report(`mismatched input ${display(this.#next)} expecting ${formatKinds(expected)}`);
    this.#isRecovering = true;
    return new Mismatch();
  }

  #report(message: string): void {
    if (this.#isRecovering) return;
    this.#syntaxErrors += 1;
    if (this.#syntaxErrors > MAX_SYNTAX_ERRORS) throw new TooMuch(`More than ${MAX_SYNTAX_ERRORS} syntax errors`);
    this.#issues.push({ at: this.#next.at, message: `Syntax error: ${message}` });
  }

  /** Runs `read`. After a mismatch, skips to the next token that can follow an operand. */
  #recovering(read: () => Expression): Expression {
    const { at } = this.#next;
    try {
      return read();
    } catch (error) {
      if (!(error instanceof Mismatch)) throw error;
      while (!this.#isNext("<EOF>", ...this.#closers.flat()) && !operators.has(this.#next.kind)) this.#position += 1;
      return { kind: "literal", value: null, at };
    }
  }

  #within<Result>(closers: readonly TokenKind[], read: () => Result): Result {
    this.#closers.push(closers);
    try {
      return read();
    } finally {
      this.#closers.pop();
    }
  }

  #expression(): Expression {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw new TooMuch(`expression recursion limit exceeded: ${MAX_DEPTH}`);
    const expression = this.#recovering(() => this.#conditional());
    this.#depth -= 1;
    return expression;
  }

  #conditional(): Expression {
    const condition = this.#or();
    const question = this.#takeIf("'?'");
    if (question === undefined) return condition;
    const yes = this.#within(["':'"], () => this.#or());
    this.#expect("':'", expressionStarts);
    return this.#call("_?_:_", question.at, undefined, [condition, yes, this.#expression()]);
  }

  #or(): Expression {
    return this.#chain("'||'", "_||_", () => this.#and());
  }

  #and(): Expression {
    return this.#chain("'&&'", "_&&_", () => this.#comparison());
  }

  /** Parses a chain of one logical operator into a balanced tree, to keep long chains shallow. */
  #chain(operator: TokenKind, name: string, operand: () => Expression): Expression {
    const operands = [operand()];
    const places: number[] = [];
    for (let token = this.#takeIf(operator); token !== undefined; token = this.#takeIf(operator)) {
      places.push(token.at);
      operands.push(operand());
    }
    const tree = (from: number, to: number): Expression => {
      if (from === to) return operands[from] as Expression;
      const middle = from + Math.floor((to - from) / 2);
      return this.#call(name, places[middle] ?? 0, undefined, [tree(from, middle), tree(middle + 1, to)]);
    };
    return tree(0, operands.length - 1);
  }

  #comparison(): Expression {
    return this.#leftToRight(comparisons, () =>
      this.#leftToRight(sums, () => this.#leftToRight(products, () => this.#unary())),
    );
  }

  #leftToRight(kinds: ReadonlySet<TokenKind>, operand: () => Expression): Expression {
    let left = operand();
    for (let length = 1; kinds.has(this.#next.kind); length += 1) {
      if (length >= MAX_DEPTH) throw new TooMuch(`expression recursion limit exceeded: ${MAX_DEPTH}`);
      const { at, text } = this.#take();
      left = this.#call(text === "in" ? "@in" : `_${text}_`, at, undefined, [left, operand()]);
    }
    return left;
  }

  #unary(): Expression {
    return this.#recovering(() => {
      this.#expectOneOf(expressionStarts);
      const sign = this.#next;
      const isOperator = sign.kind === "'!'" || (sign.kind === "'-'" && !this.#isNegativeNumber());
      if (!isOperator) return this.#member();
      let count = 0;
      for (; this.#isNext(sign.kind); count += 1) this.#take();
      if (!this.#isNext(...expressionStarts)) this.#missingOperand(sign);
      const operand = this.#member();
      if (count % 2 === 0) return operand;
      return this.#call(sign.kind === "'!'" ? "!_" : "-_", sign.at, undefined, [operand]);
    });
  }

  #missingOperand(sign: Token): void {
    if (sign.kind === "'-'") {
      this.#report(this.#noAlternative(this.#tokens[this.#position - 1] as Token));
      return;
    }
    this.#report(`extraneous input ${display(this.#next)} expecting ${formatKinds(new Set(expressionStarts))}`);
    this.#isRecovering = true;
    throw new Mismatch();
  }

  /** The message for when no grammar rule allows the current token after `first`. */
  #noAlternative(first: Token): string {
    const { kind, text, at } = this.#next;
    const input = this.#source.slice(first.at, kind === "<EOF>" ? at : at + text.length);
    return `no viable alternative at input ${quoteInput(input)}`;
  }

  /** A single minus before a number is part of the literal. Repeated ones are operators. */
  #isNegativeNumber(): boolean {
    const following = this.#tokens[this.#position + 1]?.kind;
    return following === "NUM_INT" || following === "NUM_FLOAT";
  }

  #member(): Expression {
    let operand = this.#primary();
    for (let length = 1; this.#isNext("'.'", "'['"); length += 1) {
      if (length >= MAX_DEPTH) throw new TooMuch(`expression recursion limit exceeded: ${MAX_DEPTH}`);
      operand = this.#isNext("'['") ? this.#index(operand) : this.#select(operand);
    }
    return operand;
  }

  #index(operand: Expression): Expression {
    const { at } = this.#take();
    this.#expectOneOf(itemStarts);
    const isOptional = this.#takeIf("'?'") !== undefined;
    const index = this.#within(["']'"], () => this.#expression());
    this.#expect("']'", this.#afterOperand());
    return this.#call(isOptional ? "_[?_]" : "_[_]", at, undefined, [operand, index]);
  }

  #select(operand: Expression): Expression {
    const dot = this.#take();
    const isOptional = this.#takeIf("'?'") !== undefined;
    const name = isOptional ? this.#optionalName() : this.#fieldName(dot);
    if (name.kind === "ESC_IDENTIFIER") this.#issues.push({ at: name.at, message: "unsupported syntax: '`'" });
    if (isOptional) {
      const field: Expression = { kind: "literal", value: name.text, at: name.at };
      return { kind: "call", name: "_?._", args: [operand, field], at: dot.at };
    }
    if (name.kind === "ESC_IDENTIFIER" || !this.#isNext("'('")) {
      return { kind: "select", operand, field: name.text, isTest: false, at: dot.at };
    }
    const { at } = this.#next;
    return this.#call(name.text, at, operand, this.#args());
  }

  #fieldName(dot: Token): Token {
    if (this.#isNext(...names)) return this.#take();
    const isLiteral = this.#isNext("'true'", "'false'", "'null'");
    if (isLiteral) throw this.#mismatch(new Set(["IDENTIFIER"]));
    this.#report(this.#noAlternative(dot));
    this.#isRecovering = true;
    throw new Mismatch();
  }

  #optionalName(): Token {
    const { at } = this.#next;
    try {
      this.#expectOneOf(names);
    } catch (error) {
      this.#issues.push({ at, message: "unsupported ident kind" });
      throw error;
    }
    return this.#take();
  }

  #afterOperand(): readonly TokenKind[] {
    return ["'.'", "'['", ...operators, ...(this.#closers.at(-1) ?? (["<EOF>"] as const))];
  }

  #args(): Expression[] {
    this.#take();
    const args = this.#within(["')'", "','"], () => {
      this.#expectOneOf([...expressionStarts, "')'"]);
      return this.#isNext("')'") ? [] : this.#list(() => this.#expression());
    });
    this.#expect("')'", this.#afterOperand());
    return args;
  }

  /** Parses one or more comma-separated items. If `starts` is given, stops before a comma that none of them follows. */
  #list<Item>(read: () => Item, starts?: readonly TokenKind[]): Item[] {
    const items = [read()];
    while (this.#isNext("','")) {
      const following = this.#tokens[this.#position + 1]?.kind ?? "<EOF>";
      if (starts?.includes(following) === false) break;
      this.#take();
      items.push(read());
    }
    return items;
  }

  #primary(): Expression {
    const start = this.#next;
    switch (start.kind) {
      case "'('": {
        this.#take();
        const inner = this.#within(["')'"], () => this.#expression());
        this.#expect("')'", this.#afterOperand());
        return inner;
      }
      case "'['":
        this.#take();
        return { kind: "list", items: this.#enclosed("']'", itemStarts, () => this.#listItem()), at: start.at };
      case "'{'":
        this.#take();
        return { kind: "map", entries: this.#enclosed("'}'", itemStarts, () => this.#mapEntry()), at: start.at };
      case "'.'":
      case "IDENTIFIER":
        return this.#name();
      default:
        this.#expectOneOf(expressionStarts);
        return this.#literal();
    }
  }

  /** Parses the items and the closing bracket of a list, map or struct. */
  #enclosed<Item>(closer: "']'" | "'}'", starts: readonly TokenKind[], read: () => Item): Item[] {
    const items = this.#within([closer, "','"], () => {
      this.#expectOneOf([...starts, "','", closer]);
      return this.#isNext("','", closer) ? [] : this.#list(read, starts);
    });
    this.#expectOneOf(["','", closer]);
    this.#takeIf("','");
    this.#expect(closer, this.#afterOperand());
    return items;
  }

  #listItem(): ListItem {
    const isOptional = this.#takeIf("'?'") !== undefined;
    return { isOptional, value: this.#expression() };
  }

  #mapEntry(): MapEntry {
    const isOptional = this.#takeIf("'?'") !== undefined;
    const key = this.#within(["':'"], () => this.#expression());
    const { at } = this.#expect("':'", expressionStarts);
    return { isOptional, key, value: this.#expression(), at };
  }

  #structField(): StructField {
    const isOptional = this.#takeIf("'?'") !== undefined;
    const name = this.#expect("IDENTIFIER");
    const { at } = this.#expect("':'", expressionStarts);
    return { isOptional, name: name.text, value: this.#expression(), at };
  }

  /** A name, a call of a function, or a struct: `a`, `a(b)`, `a.b{c: d}`. */
  #name(): Expression {
    const dot = this.#takeIf("'.'");
    const name = dot === undefined ? this.#expect("IDENTIFIER") : this.#fieldName(dot);
    const at = dot?.at ?? name.at;
    const typeName = this.#typeName(name.text);
    if (typeName !== undefined) {
      const brace = this.#take();
      const fields = this.#enclosed("'}'", fieldStarts, () => this.#structField());
      return { kind: "struct", typeName, fields, at: brace.at };
    }
    const { at: open } = this.#next;
    const args = this.#isNext("'('") ? this.#args() : undefined;
    if (reserved.has(name.text)) {
      this.#issues.push({ at, message: `reserved identifier: ${name.text}` });
      return { kind: "literal", value: null, at };
    }
    const text = dot === undefined ? name.text : `.${name.text}`;
    return args === undefined
      ? { kind: "identifier", name: text, at: name.at }
      : this.#call(text, open, undefined, args);
  }

  /** Consumes a qualified name such as `a.b.c` if `{` follows it. Otherwise returns `undefined`. */
  #typeName(first: string): string | undefined {
    let name = first;
    let end = this.#position;
    while (this.#tokens[end]?.kind === "'.'" && this.#tokens[end + 1]?.kind === "IDENTIFIER") {
      name += `.${this.#tokens[end + 1]?.text}`;
      end += 2;
    }
    if (this.#tokens[end]?.kind !== "'{'") return undefined;
    this.#position = end;
    return name;
  }

  #literal(): Expression {
    const sign = this.#takeIf("'-'");
    const token = this.#take();
    const at = sign?.at ?? token.at;
    try {
      return { kind: "literal", value: readLiteral(token, sign?.text ?? ""), at };
    } catch (error) {
      if (!(error instanceof LiteralError)) throw error;
      this.#issues.push({ at, message: error.message });
      return { kind: "literal", value: null, at };
    }
  }

  #call(name: string, at: number, target: Expression | undefined, args: readonly Expression[]): Expression {
    const expand = this.#macros.get(macroKey(name, args.length, target !== undefined));
    if (expand === undefined) return { kind: "call", name, target, args, at };
    try {
      return expand(args, target ?? { kind: "literal", value: null, at }, at);
    } catch (error) {
      if (!(error instanceof MacroError)) throw error;
      this.#issues.push({ at: error.at, message: error.message });
      return { kind: "literal", value: null, at };
    }
  }
}

function display({ text }: Token): string {
  return quoteInput(text);
}

function quoteInput(text: string): string {
  return `'${text.replaceAll("\n", "\\n").replaceAll("\r", "\\r").replaceAll("\t", "\\t")}'`;
}

function readLiteral({ kind, text }: Token, sign: string): Value {
  switch (kind) {
    case "NUM_INT":
      return readInt(sign + text);
    case "NUM_FLOAT":
      return readFloat(sign + text);
    case "NUM_UINT":
      return readUint(text);
    case "STRING":
      return readString(text);
    case "BYTES":
      return readBytes(text);
    default:
      return kind === "'null'" ? null : kind === "'true'";
  }
}
