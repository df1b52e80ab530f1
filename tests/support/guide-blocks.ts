export interface Block {
  readonly title: string;
  readonly text: string;
  /** `sh refused`: the last command is meant to fail. */
  readonly isRefused: boolean;
  /** A `text` block that follows. */
  readonly printed: string | undefined;
}

/** The commands of a guide. `sh` blocks run anywhere; `bash` blocks need a real cluster. */
export function blocksOf(markdown: string, language: "sh" | "bash" = "sh"): Block[] {
  const pattern = /^```(sh|bash)( refused)?\n(.*?)^```$(?:\n\n```text\n(.*?)^```$)?/gms;
  return [...markdown.matchAll(pattern)]
    .filter((match) => match[1] === language)
    .map(([, , refused, text = "", printed], index) => ({
      title: `${index + 1}: ${text.split("\n")[0]}`,
      text,
      isRefused: refused !== undefined,
      printed,
    }));
}

/** Columns are as wide as their content, ages pass, and each cluster has its own address. */
function comparable(line: string): string {
  return line
    .trim()
    .replaceAll(/\s+/g, " ")
    .replace(/^Cluster: https:\S+ \(context \S+\)$/, "CLUSTER")
    .replaceAll(/\b\d+s\b/g, "AGE");
}

function linesOf(text: string): string[] {
  return text
    .split("\n")
    .map(comparable)
    .filter((line) => line !== "");
}

/** `...` on a line stands for any number of lines. */
export function isPrinted(printed: string, output: string): boolean {
  const parts = linesOf(printed).map((line) => (line === "..." ? "(?:.*\\n)*" : `${literal(line)}\\n`));
  return new RegExp(`^${parts.join("")}$`).test(`${linesOf(output).join("\n")}\n`);
}

function literal(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
}
