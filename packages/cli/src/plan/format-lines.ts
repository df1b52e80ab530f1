import { type Difference, isJsonArray, type JsonValue } from "@slipway/objects";
import { escapeControls } from "@slipway/objects/compose";
import { verbatim } from "../output/inert.ts";
import { loadDiff } from "../output/load-now.ts";

/** Texts that differ in more lines than this are shown as replaced. */
const MAX_EDITS = 5_000;

/**
 * Formats a difference in a string of several lines, such as a file in a ConfigMap. Returns `undefined` for any other.
 * @param isComplete whether to show the lines, or only to count them
 */
export function formatLines(difference: Difference, isComplete: boolean): readonly string[] | undefined {
  const before = "before" in difference ? textOf(difference.before) : "";
  const after = "after" in difference ? textOf(difference.after) : "";
  const strings = ["before" in difference && difference.before, "after" in difference && difference.after].flat();
  if (before === undefined || after === undefined || !strings.some((text) => /\n./.test(String(text))))
    return undefined;
  const lines = diffLines(before, after);
  const [added, removed] = ["+", "-"].map((sign) => lines.filter((line) => line.startsWith(sign)).length);
  const head = `${difference.path}: ${difference.change} (lines: +${added} -${removed})`;
  return isComplete ? [head, ...lines.map((line) => `  ${verbatim(escapeControls(line))}`)] : [head];
}

/** A list of strings, such as a command with a script, is written like a YAML list. */
function textOf(value: JsonValue): string | undefined {
  if (typeof value === "string") return value;
  if (!isJsonArray(value) || !value.every((item) => typeof item === "string")) return undefined;
  return value.map((item) => `- ${item.replaceAll("\n", "\n  ")}\n`).join("");
}

function diffLines(before: string, after: string): readonly string[] {
  const patch = loadDiff().structuredPatch("", "", before, after, "", "", { context: 3, maxEditLength: MAX_EDITS });
  if (patch !== undefined) return patch.hunks.flatMap(({ newStart, lines }) => [`@@ line ${newStart}`, ...lines]);
  return [...before.split("\n").map((line) => `-${line}`), ...after.split("\n").map((line) => `+${line}`)];
}
