import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { SlipwayError } from "@slipway/objects";
import { andMore } from "@slipway/objects/internal";
import { shortPath } from "../short-path.ts";
import { isInstalled } from "./find-file.ts";
import { type Place, SourceProblem } from "./source-problem.ts";
import { type Frame, parseFrames, pathStart, withoutGeneratedNames } from "./stack.ts";

/** Further frames are usually just recursion. */
const MAX_FRAMES = 10;

/**
 * Formats a program's error for its author: location, message, source line, and the stack frames in their own files.
 * Paths are relative to `cwd`.
 *
 * @param callerFolder holds the code that runs the program, whose frames are not the author's either
 */
export function describeFailure(error: unknown, cwd: string, callerFolder: string): string {
  if (error instanceof SourceProblem) return describe(error, error.place, cwd).join("\n");
  const chain = chainOf(error);
  const frames = ownFrames(chain, callerFolder);
  const lines = describe(error, placeOfSyntaxError(error) ?? frames[0], cwd);
  lines.splice(1, 0, ...newCauses(chain).map((message) => `  because: ${message}`));
  for (const frame of frames.slice(0, MAX_FRAMES)) lines.push(`    at ${formatFrame(frame, cwd)}`);
  for (const line of andMore(frames.length - MAX_FRAMES)) lines.push(`    … ${line}`);
  return lines.join("\n");
}

function describe(error: unknown, place: Place | undefined, cwd: string): string[] {
  if (place === undefined) return [`error: ${describeError(error)}`];
  return [`error: ${formatPlace(place, cwd)}: ${describeError(error)}`, ...quoteLine(place)];
}

function describeError(error: unknown): string {
  if (!(error instanceof Error)) return `${formatThrown(error)} was thrown. Throw an Error to get a stack trace.`;
  const message = withoutGeneratedNames(error.message).replace(/\nRequire stack:[\s\S]*/, "");
  // For these errors, the class name adds nothing to the message.
  if (error instanceof SourceProblem || SlipwayError.isSlipwayError(error) || error.name === "Error") return message;
  return `${error.name}: ${message}`;
}

function formatThrown(value: unknown): string {
  try {
    return typeof value === "string" ? JSON.stringify(value) : String(value);
  } catch {
    return "something";
  }
}

/** Returns an error followed by its chain of causes. */
function chainOf(error: unknown): unknown[] {
  const chain: unknown[] = [];
  for (
    let each = error;
    each !== undefined && !chain.includes(each);
    each = each instanceof Error ? each.cause : undefined
  ) {
    chain.push(each);
  }
  return chain;
}

/** Returns only the causes that add information, since libraries often repeat the message they wrap. */
function newCauses([first, ...causes]: readonly unknown[]): string[] {
  const messages = [describeError(first)];
  for (const cause of causes) {
    const message = describeError(cause);
    if (!messages.some((known) => known.includes(message))) messages.push(message);
  }
  return messages.slice(1);
}

/** Returns the frames of the first error in the chain that came from user code, which a library may have wrapped. */
function ownFrames(chain: readonly unknown[], callerFolder: string): Frame[] {
  const stacks = chain.map((error) => (error instanceof Error ? parseFrames(String(error.stack)) : []));
  const isOwn = ({ file }: Frame): boolean => !isOfLibrary(file) && !isBelow(file, callerFolder);
  const stack = stacks.find(([top]) => top !== undefined && isOwn(top)) ?? stacks.find((frames) => frames.some(isOwn));
  return (stack ?? []).filter(isOwn);
}

/** Node prepends `file:line`, the source line and carets to a syntax error's stack. */
function placeOfSyntaxError(error: unknown): Place | undefined {
  const stack = error instanceof Error ? String(error.stack) : "";
  const match = new RegExp(String.raw`^(${pathStart.source}[^\n]*):(\d+)\n[^\n]*\n( *)\^`).exec(stack);
  if (match === null) return undefined;
  const [, file = "", line, blanks = ""] = match;
  return { file: file.startsWith("file:") ? fileURLToPath(file) : file, line: Number(line), column: blanks.length + 1 };
}

const require = createRequire(import.meta.url);

/** Folders of the packages that a program calls into, where they are not below a `node_modules`. */
const libraries = [require.resolve("@slipway/objects"), require.resolve("@slipway/core")].map(dirname);

function isOfLibrary(file: string): boolean {
  if (isInstalled(file)) return true;
  return [dirname(import.meta.dirname), ...libraries].some((folder) => isBelow(file, folder));
}

function isBelow(file: string, folder: string): boolean {
  return ["/", "\\"].some((separator) => file.startsWith(folder + separator));
}

function formatPlace({ file, line, column }: Place, cwd: string): string {
  return `${shortPath(file, cwd)}:${line}:${column}`;
}

function formatFrame(frame: Frame, cwd: string): string {
  const place = formatPlace(frame, cwd);
  return frame.name === "" ? place : `${frame.name} (${place})`;
}

function quoteLine({ file, line, column }: Place): string[] {
  const text = readLine(file, line);
  if (text === undefined || text.length > 200) return [];
  const number = `${line} | `;
  const indent = text.slice(0, column - 1).replace(/[^\t]/g, " ");
  return [`  ${number}${text}`, `  ${" ".repeat(number.length - 2)}| ${indent}^`];
}

function readLine(file: string, line: number): string | undefined {
  try {
    return readFileSync(file, "utf8").split(/\r?\n/)[line - 1];
  } catch {
    return undefined;
  }
}
