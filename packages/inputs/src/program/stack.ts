import { fileURLToPath } from "node:url";

/** Maps a position in transformed code to its source. */
export type Locate = (file: string, line: number, column: number) => { line: number; column: number } | undefined;

/** A stack frame with a file position. */
export interface Frame {
  /** `""` for top-level code. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** Makes stack traces point to the user's source lines. Positions are mapped lazily, when a stack is read. */
export function mapStacks(locate: Locate): void {
  Error.prepareStackTrace = (error, sites) => {
    const lines = sites.map((site) => `\n    at ${formatSite(site, locate)}`);
    return `${headOf(error)}${lines.join("")}`;
  };
}

function headOf(error: Error): string {
  try {
    return withoutGeneratedNames(String(error));
  } catch {
    return "Error";
  }
}

function formatSite(site: NodeJS.CallSite, locate: Locate): string {
  const text = String(site);
  const file = site.getFileName();
  const [line, column] = [site.getLineNumber(), site.getColumnNumber()];
  if (typeof file !== "string" || line === null || column === null) return text;
  const place = locate(file, line, column);
  if (place === undefined) return text;
  return text.replace(`${file}:${line}:${column}`, `${file}:${place.line}:${place.column}`);
}

/** `Deployment is not a constructor`, where the transformed code said `__vite_ssr_import_0__.Deployment`. */
export function withoutGeneratedNames(message: string): string {
  return message
    .replace(/\(0 ?, ?__vite_ssr_import_\d+__\.([\p{ID_Continue}$]+)\)/gu, "$1")
    .replace(/__vite_ssr_import_\d+__\./g, "");
}

/** The start of a file's URL or absolute path, which on Windows is a drive or a share. */
export const pathStart: RegExp = /(?:file:\/\/|\/|[A-Za-z]:[\\/]|\\\\)/;

const frameLine = new RegExp(
  String.raw`^\s+at (?!.*\(eval at )(?:(.*?) \(|async )?(${pathStart.source}.*):(\d+):(\d+)\)?$`,
);

/** The frames of a stack that are in files. */
export function parseFrames(stack: string): Frame[] {
  const frames: Frame[] = [];
  for (const text of stack.split("\n")) {
    const match = frameLine.exec(text);
    if (match === null) continue;
    const [, name = "", file = "", line, column] = match;
    frames.push({ name: cleanName(name), file: pathOf(file), line: Number(line), column: Number(column) });
  }
  return frames;
}

function pathOf(file: string): string {
  return file.startsWith("file:") ? fileURLToPath(file) : file;
}

/** Drops the internal function names of top-level frames. */
function cleanName(name: string): string {
  const isTop =
    /^(?:async )?(?:Object\.<anonymous>|Timeout\._onTimeout|ModuleRunner\..*|Module\..*|eval|null\.<anonymous>|undefined)?$/.test(
      name,
    );
  return isTop ? "" : withoutGeneratedNames(name.replace(/^async /, ""));
}
