import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";

export interface Block {
  readonly title: string;
  readonly text: string;
  /** `sh refused`: the last command is meant to fail. */
  readonly isRefused: boolean;
  /** A `text` block that follows. */
  readonly printed: string | undefined;
}

export interface FencedBlock {
  readonly language: string;
  /** The word after the language: a file's name, or `refused` for commands that must fail. */
  readonly argument: string;
  readonly text: string;
  /** A `text` block that follows. */
  readonly printed: string | undefined;
}

export function fencedBlocksOf(markdown: string): FencedBlock[] {
  return [...markdown.matchAll(/^```(\w*) ?(\S*)\n(.*?)^```$(?:\n\n```text\n(.*?)^```$)?/gms)].map(
    ([, language = "", argument = "", text = "", printed]) => ({ language, argument, text, printed }),
  );
}

/** The commands of a guide. `sh` blocks run anywhere; `bash` blocks need more, such as real pods or a packed Slipway. */
export function blocksOf(markdown: string, language: "sh" | "bash" = "sh"): Block[] {
  return fencedBlocksOf(markdown)
    .filter((block) => block.language === language)
    .map(({ argument, text, printed }, index) => ({
      title: `${index + 1}: ${text.split("\n")[0]}`,
      text,
      isRefused: argument === "refused",
      printed,
    }));
}

/** The text of the first block in a language. */
export function firstBlockOf(markdown: string, language: string): string {
  const block = fencedBlocksOf(markdown).find((each) => each.language === language);
  if (block === undefined) throw new Error(`The page has no block of ${language}.`);
  return block.text;
}

export function readGuide(name: string): string {
  return readFileSync(resolve(import.meta.dirname, "../../docs/guide", name), "utf8");
}

/** The `sh` blocks of a guide, with those that set up the clone if it refers to them. Its own `npm start` replaces theirs. */
export function blocksInClone(name: string): Block[] {
  const guide = readGuide(name);
  const own = blocksOf(guide);
  if (!guide.includes("set-up.md#in-the-clone")) return own;
  const setUp = blocksOf(readGuide("set-up.md"));
  const start = own.findIndex(({ text }) => text.startsWith("npm start"));
  return [...own.slice(0, start + 1), ...setUp.slice(start < 0 ? 0 : 1), ...own.slice(start + 1)];
}

/** The line with which a block extends the PATH of its terminal. */
export function pathExportOf(text: string): string | undefined {
  return /^export .*\bPATH=.*$/m.exec(text)?.[0];
}

/** Columns are as wide as their content, ages pass, generated names vary, and each cluster has its own address. */
function comparable(line: string): string {
  return line
    .trim()
    .replaceAll(/\s+/g, " ")
    .replace(/^Cluster: https:\S+ \(context \S+\)$/, "CLUSTER")
    .replace(/\b((?:ReplicaSet|Pod|EndpointSlice)\/\S+?)(?:-[b-df-hj-np-tv-xz2-9]{5,10})+ /, "$1 ")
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

/** Variables that a block exports are passed on to the next one. */
export function runBlock(
  text: string,
  cwd: string,
  path = process.env.PATH,
): Promise<{ readonly isRefused: boolean; readonly output: string }> {
  const script = `exec 2>&1; [ -f .state ] && . ./.state; set -e; trap 'export -p > .state' EXIT\n${text}`;
  const options = { cwd, env: { PATH: path, HOME: cwd }, timeout: 200_000 };
  return new Promise((done) => {
    execFile("bash", ["-c", script], options, (error, output) => done({ isRefused: error !== null, output }));
  });
}
