/** A compile error, with cel-go's message. */
export interface Issue {
  /** The source offset in UTF-16 code units; `undefined` if the issue applies to the whole expression. */
  readonly at: number | undefined;
  readonly message: string;
}

/** Further issues are counted but not printed. */
const MAX_ISSUES = 100;
/** Longer source lines are not quoted in errors. */
const MAX_LINE_BYTES = 16_384;

/** Formats issues in source order, each with its source line and a caret. */
export function formatIssues(source: string, issues: readonly Issue[]): string {
  const located = issues.slice(0, MAX_ISSUES).map((issue) => ({ ...issue, ...locate(source, issue.at) }));
  const lines = located
    .sort((a, b) => a.line - b.line || a.column - b.column)
    .map(
      ({ message, line, column, text }) => `ERROR: <input>:${line}:${column + 1}: ${message}${pointer(text, column)}`,
    );
  const more = issues.length - MAX_ISSUES;
  return [...lines, ...(more > 0 ? [`${more} more errors were truncated`] : [])].join("\n");
}

interface Location {
  readonly line: number;
  /** In code points, from 0. */
  readonly column: number;
  /** The whole line. */
  readonly text: string | undefined;
}

function locate(source: string, at: number | undefined): Location {
  if (at === undefined) return { line: -1, column: -1, text: undefined };
  if (source === "") return { line: 1, column: -1, text: undefined };
  const before = source.slice(0, at);
  const start = before.lastIndexOf("\n") + 1;
  const end = source.indexOf("\n", start);
  return {
    line: before.split("\n").length,
    column: [...before.slice(start)].length,
    text: source.slice(start, end === -1 ? undefined : end),
  };
}

/** Treats all non-ASCII characters as full-width. */
function pointer(line: string | undefined, column: number): string {
  if (line === undefined || new TextEncoder().encode(line).length > MAX_LINE_BYTES) return "";
  const characters = [...line.replaceAll("\t", " ")];
  const isWide = (index: number): boolean => (characters[index]?.codePointAt(0) ?? 0) > 0x7f;
  const dots = characters.slice(0, column).map((_, index) => (isWide(index) ? "．" : "."));
  return `\n | ${characters.join("")}\n | ${dots.join("")}${isWide(column) ? "＾" : "^"}`;
}
