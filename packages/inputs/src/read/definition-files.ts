import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit } from "@slipway/objects";
import { findKindModules } from "../kind-modules/find-modules.ts";
import { findKindSource } from "../kind-modules/kind-source.ts";
import { isManifest } from "./manifests.ts";

interface DefinitionFiles {
  /** The YAML and JSON files of the folder, and then those of its subfolders. */
  readonly files: readonly string[];
  /** What looks as if it defined a kind, but is not loaded. */
  readonly skipped: readonly { readonly file: string; readonly problem: string }[];
}

/**
 * Finds the files in which a folder may have definitions. Hidden folders and node_modules are left out.
 *
 * @throws if `folder` cannot be read
 */
export function findDefinitionFiles(folder: string, isSubfolder = false): DefinitionFiles {
  const entries = readdirSync(folder, { withFileTypes: true }).sort((a, b) => byCodeUnit(a.name, b.name));
  const below = entries.flatMap((entry): DefinitionFiles[] => {
    const file = join(folder, entry.name);
    const skip = (problem: string): DefinitionFiles[] => [{ files: [], skipped: [{ file, problem }] }];
    if (/^(?:\.|node_modules$)/.test(entry.name) || isManifest(entry.name)) return [];
    try {
      if (entry.isDirectory()) return [findDefinitionFiles(file, true)];
      const isLinkedFolder =
        entry.isSymbolicLink() && statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;
      return isLinkedFolder ? skip("skipped, because links to folders are not followed") : [];
    } catch (error) {
      return skip(`skipped, because it cannot be read (${(error as NodeJS.ErrnoException).code})`);
    }
  });
  const problem =
    "skipped, because kind modules are loaded only from the folder itself. Re-export it from a file there.";
  const loaded = new Set(isSubfolder ? [] : findKindModules(folder).map((module) => findKindSource(module)?.file));
  const skipped = [
    ...(isSubfolder ? findKindModules(folder).map((file) => ({ file, problem })) : []),
    ...below.flatMap((each) => each.skipped),
  ];
  return {
    files: [
      ...entries.filter(({ name }) => isManifest(name)).map(({ name }) => join(folder, name)),
      ...below.flatMap(({ files }) => files),
    ],
    skipped: skipped.filter(({ file }) => !loaded.has(file)),
  };
}
