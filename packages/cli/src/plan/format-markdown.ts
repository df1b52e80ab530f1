import type { Plan } from "@slipway/deploy";
import { escapeControls } from "@slipway/objects/compose";
import { shortenAroundRemedies } from "@slipway/objects/facts";
import { type FormatPlanOptions, formatSums, printPlan } from "./format-plan.ts";

/** GitHub takes comments of up to 65,536 characters. The rest is for the heading, and for text of the pipeline's own. */
const MAX_BYTES = 58_000;
const MAX_LINE_LENGTH = 1_000;

/** Formats a plan as a pull request comment. The names in the heading are DNS labels. */
export function formatMarkdown(plan: Plan, options: FormatPlanOptions): string {
  const [sums, summary] = [formatSums(plan), new Set(options.section?.summary)];
  const lines = printPlan(plan, "text", { ...options, hasColors: false })
    .trimEnd()
    .split("\n")
    .slice(1) // the heading
    .filter((text) => text !== sums)
    .map((text) => ({ text, shown: text, isImportant: summary.has(text) }));
  const ofSet = `Plan for set \`${plan.set.name}\` in namespace \`${plan.set.namespace}\``;
  // The name of a sync comes from the cluster, so it stays within the code block.
  return formatComment(options.section?.heading === undefined ? ofSet : "Plan for a sync from Git", sums, lines);
}

interface CommentLine {
  readonly text: string;
  /** The text with what comes before it. */
  readonly shown: string;
  readonly isImportant: boolean;
}

/** All text from the input or the cluster is inside one code block, where neither Markdown, HTML nor mentions have any effect. */
export function formatComment(heading: string, sums: string, lines: readonly CommentLine[]): string {
  const shown = fit(
    lines.map((line) => ({ ...line, shown: shortenAroundRemedies(escapeControls(line.shown), MAX_LINE_LENGTH) })),
  );
  const text = shown.join("\n");
  const fence = "`".repeat((text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length), 2) + 1);
  const omitted = lines.length - shown.length;
  const paragraphs = [
    `### ${heading}`,
    `**${sums}**`,
    `${fence}diff\n${text}\n${fence}`,
    ...(omitted === 0
      ? []
      : [`This comment leaves out ${omitted} of ${lines.length} lines. \`slipway diff\` shows all.`]),
  ];
  return `${paragraphs.join("\n\n")}\n`;
}

/** What a reviewer must not miss comes first: the cluster and the summary, what is blocked, what is lost, notes, and other objects. */
const priorities = [
  /^(?:Cluster: |Warning: |You may not |The server was not |Do not commit )/,
  /^!/,
  /^[-±]/,
  /^ {2}(?:note|warning): /,
  /^\S/,
  /^/,
];

/** Returns the most important lines that fit into a comment, in their order. */
function fit(lines: readonly CommentLine[]): string[] {
  const ranked = lines
    .map(({ text, shown, isImportant }, index) => ({
      shown,
      index,
      rank: isImportant ? 0 : priorities.findIndex((pattern) => pattern.test(text)),
    }))
    .sort((a, b) => a.rank - b.rank);
  let bytes = 0;
  return ranked
    .filter(({ shown }) => {
      bytes += Buffer.byteLength(shown) + 1;
      return bytes <= MAX_BYTES;
    })
    .sort((a, b) => a.index - b.index)
    .map(({ shown }) => shown);
}
