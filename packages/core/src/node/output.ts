import { lstatSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { SlipwayError } from "@slipway/objects/compose";
import { makeFolder, outputPath } from "./output-path.ts";
import { writeChunks } from "./write-chunks.ts";

export interface OutputFile {
  /** Below the folder. */
  readonly name: string;
  /** Read once, before the next file is asked for. */
  readonly chunks: Iterable<string>;
}

export interface WriteOptions {
  /** Created even if they stay empty. */
  readonly subfolders: readonly string[];
  /** Called after all files are staged and before any is moved into place. Throw to discard them. */
  readonly beforePlacing: () => void;
}

const DRAFT_PREFIX = ".synth-";

/** In milliseconds. No synthesis takes this long, so older drafts were left by a killed process. */
const MAX_DRAFT_AGE = 3_600_000;

/**
 * Writes files to `folder`, creating it if needed. Files are staged and then moved into place, so a failure leaves
 * existing files intact. If two have the same name, the last wins.
 *
 * @throws {SlipwayError} `STORAGE_FAILED` if a name or link leads outside the folder, or a target is a folder. File
 * system errors pass through.
 */
export function writeFiles(folder: string, files: Iterable<OutputFile>, options: WriteOptions): void {
  makeFolder(folder);
  removeOldDrafts(folder);
  const draft = mkdtempSync(join(folder, DRAFT_PREFIX));
  const names: string[] = [];
  const draftOf = (index: number): string => join(draft, String(index));
  try {
    for (const { name, chunks } of files) {
      writeChunks(draftOf(names.length), chunks);
      names.push(name);
    }
    options.beforePlacing();
    for (const name of options.subfolders) makeFolder(outputPath(folder, name));
    const targets = names.map((name) => targetOf(folder, name));
    for (const [index, target] of targets.entries()) renameSync(draftOf(index), target);
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

function removeOldDrafts(folder: string): void {
  for (const name of readdirSync(folder)) {
    if (!name.startsWith(DRAFT_PREFIX)) continue;
    const draft = join(folder, name);
    try {
      if (Date.now() - lstatSync(draft).mtimeMs > MAX_DRAFT_AGE) rmSync(draft, { recursive: true, force: true });
    } catch {
      // The draft is already gone or belongs to another user. Either is harmless.
    }
  }
}

/** A symbolic link is kept, and its target is replaced. */
function targetOf(folder: string, name: string): string {
  const target = outputPath(folder, name);
  if (lstatSync(target, { throwIfNoEntry: false })?.isDirectory() !== true) return target;
  throw new SlipwayError(`${join(folder, name)}: cannot write this file because a folder has its name. Move it away.`, {
    code: "STORAGE_FAILED",
  });
}
