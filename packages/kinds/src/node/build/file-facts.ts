import { hash } from "node:crypto";
import { type Dirent, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { byCodeUnit } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";

/** Answers of {@link FileFacts}, by path. */
export type RecordedFileFacts = Readonly<Record<"content" | "candidates", Record<string, string>>>;

interface Folder {
  readonly realPath: string;
  readonly byStem: ReadonlyMap<string, readonly Dirent[]>;
}

/**
 * Describes files, each as it was when it was first asked for, so that kinds which share libraries read them once. What is
 * absent has the answer `""`, and any other error is thrown.
 */
export class FileFacts {
  readonly #contents = new Map<string, string>();
  readonly #candidates = new Map<string, string>();
  readonly #folders = new Map<string, Folder | undefined>();

  /** A digest of the file's bytes. */
  content(path: string): string {
    return computeOnce(
      this.#contents,
      path,
      () => unlessAbsent(() => hash("sha256", readFileSync(path), "base64")) ?? "",
    );
  }

  /** The real paths of the files and folders that an import of `path` may mean, with any extension of code. */
  candidates(path: string): string {
    return computeOnce(this.#candidates, path, () => {
      const folder = computeOnce(this.#folders, dirname(path), () => unlessAbsent(() => readFolder(dirname(path))));
      const found = folder?.byStem.get(stemOf(basename(path)))?.map((entry) => {
        const file = join(folder.realPath, entry.name);
        if (entry.isSymbolicLink()) return `${file} -> ${unlessAbsent(() => realpathSync.native(file))}`;
        return entry.isDirectory() ? `${file}/` : file;
      });
      return found?.sort(byCodeUnit).join("\n") ?? "";
    });
  }

  confirms(facts: RecordedFileFacts): boolean {
    try {
      return (["content", "candidates"] as const).every((sort) =>
        Object.entries(facts[sort]).every(([path, answer]) => this[sort](path) === answer),
      );
    } catch {
      return false; // a build reports what cannot be read
    }
  }
}

function readFolder(path: string): Folder {
  const byStem = groupBy(readdirSync(path, { withFileTypes: true }), ({ name }) => stemOf(name));
  return { realPath: realpathSync.native(path), byStem };
}

/** A file's name without the extensions of code, and in one case and Unicode form, which some file systems ignore. */
function stemOf(name: string): string {
  return name
    .normalize()
    .toLowerCase()
    .replace(/(?:\.(?:[cm]?[jt]sx?|json))+$/, "");
}

function unlessAbsent<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (["ENOENT", "ENOTDIR", "EISDIR"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

export function computeOnce<Value>(known: Map<string, Value>, key: string, compute: () => Value): Value {
  if (!known.has(key)) known.set(key, compute());
  return known.get(key) as Value;
}
