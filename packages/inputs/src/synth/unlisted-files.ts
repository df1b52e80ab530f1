/** Warnings about the files of a real output folder that no run of `slipway synth` has written. */
import { existsSync } from "node:fs";
import { extname, join, posix } from "node:path";
import { listFirst } from "@slipway/objects/internal";
import { shortPath } from "../short-path.ts";
import { isKustomizationName, isManifestFile } from "./added-files.ts";
import type { PlannedFile } from "./output-files.ts";
import { type FolderChange, LIST_FILE, readList } from "./output-folder.ts";
import { listRealFiles } from "./real-folders.ts";

/** A program that lists `app.outdir` to make a kustomization does not see hand-written manifests. */
export function describeLeftOut(folder: string, files: readonly PlannedFile[], cwd: string): string | undefined {
  const indexes = files.filter(({ name }) => isKustomizationName(name));
  if (indexes.length === 0) return undefined;
  const known = new Set([...readList(folder).keys(), ...files.map(({ name }) => name)]);
  const named = indexes.flatMap(({ name, text }) =>
    (text.match(/[^\s"',=[\]{}]+/g) ?? []).map((word) => posix.join(posix.dirname(name), word, "/")),
  );
  const isLeftOut = (name: string): boolean =>
    !known.has(name) &&
    indexes.some((index) => name.startsWith(index.name.replace(/[^/]+$/, ""))) &&
    !named.some((path) => `${name}/`.startsWith(path)) &&
    isManifestFile(folder, name);
  const names = listRealFiles(folder, cwd).filter(isLeftOut);
  if (names.length === 0) return undefined;
  return (
    `${listPaths(folder, names, cwd)}: not in the kustomization that the program has written, because app.outdir has only ` +
    "the files of this run. Keep such a manifest in another folder and copy it into app.outdir, or name it in the kustomization."
  );
}

/** Call it before the changes are made. */
export function describeOverwritten(folder: string, changes: readonly FolderChange[], cwd: string): string | undefined {
  const updated = changes.filter(({ action }) => action === "update").map(({ name }) => name);
  if (updated.length === 0) return undefined;
  const listed = readList(folder);
  const names = updated.filter((name) => !listed.has(name));
  if (names.length === 0) return undefined;
  return (
    `${listPaths(folder, names, cwd)}: overwritten, although not listed in ${LIST_FILE}. ` +
    "If that was written by hand, restore it under another name."
  );
}

/**
 * cdk8s empties its folder on each run, and keeps no list. So the first run after it cannot tell a dropped chart's file
 * from a hand-written one, and only names it. Call it before the changes are made.
 */
export function describeLeftovers(folder: string, files: readonly PlannedFile[], cwd: string): string | undefined {
  if (existsSync(join(folder, LIST_FILE))) return undefined;
  const made = new Set(files.map(({ name }) => name));
  const hasUsualEnding = (name: string): boolean => /\.k8s\.\w+$/.test(name);
  // An App can set another `outputFileExtension`.
  const ownEndings = new Set([...made].some(hasUsualEnding) ? [] : Array.from(made, (name) => extname(name)));
  const names = listRealFiles(folder, cwd).filter(
    (name) =>
      !made.has(name) && (hasUsualEnding(name) || ownEndings.has(extname(name))) && isManifestFile(folder, name),
  );
  if (names.length === 0) return undefined;
  return (
    `${listPaths(folder, names, cwd, names.length)}: not made by this program. slipway synth removes only files that it has ` +
    "written itself. If cdk8s has left such a manifest behind, delete it, or it is still deployed with the folder."
  );
}

function listPaths(folder: string, names: readonly string[], cwd: string, limit = 3): string {
  const paths = names.map((name) => shortPath(join(folder, name), cwd));
  return listFirst(paths, limit);
}
