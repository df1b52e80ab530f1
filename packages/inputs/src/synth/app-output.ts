/** Writes an App's files to the private folder, and notes what they were, so that later changes can be told. */
import { closeSync, mkdirSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { StringDecoder } from "node:string_decoder";
import type { Checks } from "@slipway/core";
import { SlipwayError } from "@slipway/objects";
import { appOf, synthesisOf, type WantedParts } from "./from-run.ts";
import { isWithin, type PrivateFolder } from "./private-folder.ts";
import { listRealFiles } from "./real-folders.ts";
import type { OutputFile, Synthesis, SynthRun } from "./synthesis.ts";

export interface WrittenFile {
  readonly name: string;
  readonly text: string;
  readonly hasObjects: boolean;
  /** `refused`: no file can have this name, which is reported only if files are wanted. */
  readonly how: "created" | "replaced" | "refused";
  /** What the file held until then, unless an App of this process is known to have written just that. */
  readonly replacedText?: string;
}

/** What one call of `app.synth()` has left. */
export interface AppOutput {
  /** The real folder, as an absolute path. */
  readonly outdir: string;
  /** The files that the real folder had at that time. */
  readonly realFiles: readonly string[];
  /** In the order of the files of `synthesis`. */
  readonly files: readonly WrittenFile[];
  readonly checks?: Checks | undefined;
  /** An App of the original cdk8s was given a private path, so its files are part of the output folder around it. */
  readonly isInner?: boolean;
  /** Absent for an App of the original cdk8s, which writes its files itself. */
  readonly synthesis?: Synthesis | undefined;
  /** Those about its objects, if they have been checked already. */
  readonly warnings?: readonly string[];
}

/** Holds the latest output of each App of a process. */
export class AppOutputs {
  readonly #folder: PrivateFolder;
  readonly #wanted: WantedParts;
  readonly #outputs: Map<object, AppOutput> = new Map();

  constructor(folder: PrivateFolder, wanted: WantedParts) {
    this.#folder = folder;
    this.#wanted = wanted;
  }

  /** In the order in which they were written. */
  get byApp(): ReadonlyMap<object, AppOutput> {
    return this.#outputs;
  }

  /** Writes a run, in place of an earlier one of its App, and makes `app.outdir` name the folder. */
  write(run: SynthRun): AppOutput & { readonly synthesis: Synthesis } {
    const outdir = this.#folder.realPath(run.outdir);
    const synthesis = synthesisOf(run, outdir, this.#wanted);
    const app: { outdir: string; readonly checks?: Checks } = appOf(run);
    const earlier = this.#outputs.get(app);
    const folder = this.#folder.privatePath(outdir);
    if (earlier?.outdir === outdir) removeStale(folder, earlier.files, synthesis.files);
    for (const name of ["", ...synthesis.folders]) mkdirSync(join(folder, name), { recursive: true });
    const isKnown = (text: string): boolean =>
      earlier !== undefined ||
      [...this.#outputs.values()].some(({ files }) => files.some((file) => file.text === text));
    const files = synthesis.files.map((file) => writeFile(folder, file, isKnown));
    this.#folder.redirect(app);
    return this.#keep(app, { outdir, realFiles: this.#realFiles(outdir), files, checks: app.checks, synthesis });
  }

  /** Lets an App of the original cdk8s write to the private folder. */
  redirect(app: { outdir: string }): AppOutput {
    const isPrivate = this.#folder.holds(app.outdir);
    const outdir = this.#folder.realPath(app.outdir);
    this.#folder.redirect(app);
    const earlier = this.#outputs.get(app);
    if (isPrivate && earlier !== undefined) return earlier;
    return this.#keep(app, { outdir, realFiles: this.#realFiles(outdir), files: [], isInner: isPrivate });
  }

  #realFiles(outdir: string): readonly string[] {
    const other = [...this.#outputs.values()].find((output) => output.outdir === outdir);
    return other?.realFiles ?? listRealFiles(outdir, this.#folder.cwd);
  }

  #keep<Output extends AppOutput>(app: object, output: Output): Output {
    this.#outputs.delete(app);
    this.#outputs.set(app, output);
    return output;
  }
}

function writeFile(folder: string, file: OutputFile, isKnown: (text: string) => boolean): WrittenFile {
  const { name } = file;
  const text = textOf(file);
  const path = join(folder, name);
  const { how, before }: Put = isWithin(path, folder) ? put(path, text) : { how: "refused" };
  const written = { name, text, hasObjects: file.documents !== undefined, how };
  return before === undefined || isKnown(before) ? written : { ...written, replacedText: before };
}

/** A value that cannot be written is among the run's problems, which say more than the error would. */
function textOf(file: OutputFile): string {
  try {
    return file.text();
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return "";
  }
}

interface Put extends Pick<WrittenFile, "how"> {
  readonly before?: string;
}

function put(path: string, text: string): Put {
  try {
    writeFileSync(path, text, { flag: "wx", encoding: "utf8" });
    return { how: "created" };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENAMETOOLONG") return { how: "refused" };
    if (code !== "EEXIST" && code !== "ENOENT") throw error;
    mkdirSync(dirname(path), { recursive: true });
    const result: Put =
      code === "EEXIST" ? { how: "replaced", before: readFileSync(path, "utf8") } : { how: "created" };
    writeFileSync(path, text);
    return result;
  }
}

function removeStale(folder: string, earlier: readonly WrittenFile[], current: readonly OutputFile[]): void {
  const names = new Set(current.map(({ name }) => name));
  for (const { name, text, how } of earlier) {
    if (how !== "refused" && !names.has(name) && hasText(join(folder, name), text)) rmSync(join(folder, name));
  }
}

/** Files are compared in parts, because fresh memory for a whole file costs more than reading it. */
const part = Buffer.allocUnsafe(32 * 2 ** 10);

/** Whether the file exists and has this content. */
export function hasText(path: string, text: string): boolean {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    const decoder = new StringDecoder();
    let rest = text.toWellFormed();
    for (let size = readSync(file, part); size > 0; size = readSync(file, part)) {
      const found = decoder.write(part.subarray(0, size));
      if (rest.slice(0, found.length) !== found) return false;
      rest = rest.slice(found.length);
    }
    return rest === decoder.end();
  } catch {
    return false;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
