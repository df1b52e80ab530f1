/** Writes GitHub's Markdown, in which an author's text has no effect. */
import { escapeControls } from "@slipway/objects/compose";

/** Text for a paragraph or a table's cell, on one line. */
export function plainText(text: string): string {
  return escapeControls(text.trim().replace(/\s+/g, " "))
    .replace(/[\\`*[\]~$]|(?<![a-z\d])_|_(?![a-z\d])|^[-+=#]|(?<=^\d+)[.)]/gi, "\\$&")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;");
}

export function code(text: string): string {
  const line = escapeControls(text).replace(/\s*\n\s*/g, " ");
  const fence = fenceFor(line, 1);
  return line.includes("`") ? `${fence} ${line} ${fence}` : `${fence}${line}${fence}`;
}

export function codeBlock(language: string, text: string): string {
  const fence = fenceFor(text, 3);
  return `${fence}${language}\n${text.trimEnd()}\n${fence}`;
}

/** A table without its empty columns. A bar would end a cell even inside code. */
export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const isUsed = headings.map((_, column) => rows.some((cells) => cells[column] !== ""));
  return [headings, headings.map(() => "---"), ...rows]
    .map((cells) => cells.filter((_, column) => isUsed[column]).map((cell) => cell.replaceAll("|", "\\|")))
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");
}

function fenceFor(text: string, least: number): string {
  return "`".repeat(Math.max(least, ...(text.match(/`+/g) ?? []).map((run) => run.length + 1)));
}
