import { lstatSync, mkdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, sep, resolve as toAbsolute } from "node:path";
import { SlipwayError } from "@slipway/objects/compose";

/**
 * Resolves `name` within the output folder, following symbolic links.
 *
 * @throws {SlipwayError} `STORAGE_FAILED` if the name or a link leads outside the folder.
 */
export function outputPath(folder: string, name: string): string {
  const path = join(folder, name);
  const target = realPath(path);
  if (isBelow(target, realPath(folder))) return target;
  const fact = isBelow(toAbsolute(path), toAbsolute(folder))
    ? `a link leads to ${target}, out of the output folder. Remove the link, or have the files written there.`
    : "the name leads out of the output folder. Correct outputFileExtension.";
  throw new SlipwayError(`${path}: ${fact}`, { code: "STORAGE_FAILED" });
}

function isBelow(path: string, folder: string): boolean {
  return path.startsWith(folder.endsWith(sep) ? folder : folder + sep);
}

/** Like `realpathSync`, but also handles missing paths and dangling links. */
function realPath(path: string): string {
  try {
    // Output files are often new, and an exception for each would cost more than writing it.
    if (statSync(path, { throwIfNoEntry: false }) !== undefined) return realpathSync.native(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if ((code !== "ENOENT" && code !== "ENOTDIR") || dirname(path) === path) {
      const fact =
        code === "ELOOP" ? "links lead in a circle. Remove them." : "cannot be reached. Check its permissions.";
      throw new SlipwayError(`${path}: ${fact}`, { code: "STORAGE_FAILED", cause: error });
    }
  }
  const above = realPath(dirname(path));
  const own = join(above, basename(path));
  const target = linkTarget(own);
  return target === undefined ? own : realPath(toAbsolute(above, target));
}

function linkTarget(path: string): string | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true ? readlinkSync(path) : undefined;
  } catch {
    return undefined; // a parent is not a folder
  }
}

/**
 * Creates a folder and its parents. Avoids Node's `recursive` option, which hangs where mkdir keeps failing with
 * ENOENT, as in `/proc`.
 */
export function makeFolder(path: string): void {
  try {
    makeOne(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT" || dirname(path) === path) throw error;
    makeFolder(dirname(path));
    makeOne(path);
  }
}

function makeOne(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    // An existing folder can cause several error codes, for example if it is read-only or the root.
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw error;
  }
}
