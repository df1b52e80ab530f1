import type { Difference } from "@slipway/objects";
import { loadDiff } from "../synth/load-now.ts";

/** Texts that differ in more lines than this are shown as replaced. */
const MAX_EDITS = 5_000;

/**
 * Formats a difference in a string of several lines, such as a file in a ConfigMap. Returns `undefined` for any other.
 * @param isComplete whether to show the lines, or only to count them
 */
export function formatLines(difference: Difference, isComplete: boolean): readonly string[] | undefined {
  const before = "before" in difference ? difference.before : "";
  const after = "after" in difference ? difference.after : "";
  if (typeof before !== "string" || typeof after !== "string") return undefined;
  if (![before, after].some((text) => text.trimEnd().includes("\n"))) return undefined;
  const lines = diffLines(before, after);
  const [added, removed] = ["+", "-"].map((sign) => lines.filter((line) => line.startsWith(sign)).length);
  const head = `${difference.path}: ${difference.change} (lines: +${added} -${removed})`;
  return isComplete ? [head, ...lines.map((line) => `  ${withoutControls(line)}`)] : [head];
}

function diffLines(before: string, after: string): readonly string[] {
  const patch = loadDiff().structuredPatch("", "", before, after, "", "", { context: 3, maxEditLength: MAX_EDITS });
  if (patch !== undefined) return patch.hunks.flatMap(({ newStart, lines }) => [`@@ line ${newStart}`, ...lines]);
  return [...before.split("\n").map((line) => `-${line}`), ...after.split("\n").map((line) => `+${line}`)];
}

/** Users' text must not move the cursor or change colours. */
function withoutControls(line: string): string {
  return line.replace(/(?!\t)\p{Cc}/gu, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
