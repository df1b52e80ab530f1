import type { Issue } from "./issues.ts";

/** The names and their order match cel-go's syntax errors. */
const tokenKinds = [
  "<EOF>",
  "'=='",
  "'!='",
  "'in'",
  "'<'",
  "'<='",
  "'>='",
  "'>'",
  "'&&'",
  "'||'",
  "'['",
  "']'",
  "'{'",
  "'}'",
  "'('",
  "')'",
  "'.'",
  "','",
  "'-'",
  "'!'",
  "'?'",
  "':'",
  "'+'",
  "'*'",
  "'/'",
  "'%'",
  "'true'",
  "'false'",
  "'null'",
  "NUM_FLOAT",
  "NUM_INT",
  "NUM_UINT",
  "STRING",
  "BYTES",
  "IDENTIFIER",
  "ESC_IDENTIFIER",
] as const;
export type TokenKind = (typeof tokenKinds)[number];

export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  readonly at: number;
}

/** `']'`, or `{']', ','}` for several. */
export function formatKinds(kinds: ReadonlySet<TokenKind>): string {
  const sorted = tokenKinds.filter((kind) => kinds.has(kind));
  return sorted.length === 1 ? sorted.join() : `{${sorted.join(", ")}}`;
}

const escaped = String.raw`\\(?:[abfnrtv"'\\?${"`"}]|[0-3][0-7][0-7]|[xX][\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8})`;
const quoted = [
  `"""(?:${escaped}|[^\\\\])*?"""`,
  `'''(?:${escaped}|[^\\\\])*?'''`,
  `"(?:${escaped}|[^\\\\"\\n\\r])*"`,
  `'(?:${escaped}|[^\\\\'\\n\\r])*'`,
  ...['[rR]"""[^]*?"""', "[rR]'''[^]*?'''", '[rR]"[^"\\n\\r]*"', "[rR]'[^'\\n\\r]*'"],
].join("|");

/** Token patterns, in matching order. */
const shapes: readonly (readonly [kind: TokenKind | "skipped" | "symbol", pattern: string])[] = [
  ["skipped", String.raw`[\t \r\n\f]+|\/\/[^\n]*`],
  ["BYTES", `[bB](?:${quoted})`],
  ["STRING", quoted],
  ["NUM_FLOAT", String.raw`\d+\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\.\d+(?:[eE][+-]?\d+)?`],
  ["NUM_UINT", String.raw`(?:0x[\da-fA-F]+|\d+)[uU]`],
  ["NUM_INT", String.raw`0x[\da-fA-F]+|\d+`],
  ["IDENTIFIER", String.raw`[A-Za-z_]\w*`],
  ["ESC_IDENTIFIER", String.raw`${"`"}[\w.\-/ ]+${"`"}`],
  ["symbol", String.raw`[=!<>]=|&&|\|\||[<>[\]{}().,\-!?:+*/%]`],
];
const scanner = new RegExp(shapes.map(([, pattern]) => `(${pattern})`).join("|"), "y");

const keywords: ReadonlySet<string> = new Set(["in", "true", "false", "null"]);

/** Returns the tokens, ending with `<EOF>`. Unrecognized input is reported and skipped. */
export function tokenize(source: string, issues: Issue[]): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  while (at < source.length) {
    scanner.lastIndex = at;
    const match = scanner.exec(source);
    if (match === null) {
      const text = unreadable(source, at);
      issues.push({ at, message: `Syntax error: token recognition error at: '${text}'` });
      at += text.length;
      continue;
    }
    const [text, ...parts] = match;
    const kind = shapes[parts.findIndex((part) => part !== undefined)]?.[0] ?? "skipped";
    if (kind === "symbol" || keywords.has(text)) tokens.push({ kind: `'${text}'` as TokenKind, text, at });
    else if (kind !== "skipped") tokens.push({ kind, text, at });
    at += text.length;
  }
  return [...tokens, { kind: "<EOF>", text: "<EOF>", at: source.length }];
}

const unfinished = new RegExp(
  `"(?:${escaped}|[^\\\\"\\n\\r])*|'(?:${escaped}|[^\\\\'\\n\\r])*|\`[\\w.\\-/ ]*|[=&|]`,
  "y",
);

/** Returns the input from `at` through the first character that cannot continue a token. */
function unreadable(source: string, at: number): string {
  unfinished.lastIndex = at;
  const begun = unfinished.exec(source)?.[0].length ?? 0;
  const next = at + begun;
  // For an invalid escape, include the character after the backslash.
  const end = source[next] === "\\" ? next + 2 : next + String.fromCodePoint(source.codePointAt(next) ?? 0x20).length;
  return source.slice(at, end);
}
