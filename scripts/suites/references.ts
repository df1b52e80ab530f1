/** Which files of the repository a module imports, and which it names in order to read them. Both err on the side of too many. */
import { posix } from "node:path";
import { testFile } from "./suite.ts";

export const isPage = (path: string): boolean =>
  path.startsWith("docs/") || (path.endsWith(".md") && !path.includes("/golden/"));
const isModule = (path: string): boolean => /\.(?:tsx?|[mc][jt]s)$/.test(path);
const isData = (path: string): boolean => !isModule(path) && !isPage(path);
const withoutEnding = (path: string): string => path.replace(/\.\w+$/, "");

const importPattern = /\b(?:from|import|import\(|require\()\s*"((?:\.|@slipway\/|slipway\/)[^"]*)"/g;
/** What a quoted text begins with, or a template goes on with after a value, as far as it looks like a path; and a fixture in a command. */
const wordPattern = /(?<=["'`]|\}\/)[\w@./-]+|(?<= )tests\/[\w./-]+\.\w+/g;
/** A line with one of these builds a path from a place in the repository, and not from a temporary folder. */
const anchor = /import\.meta|\b(?:repository|root|thisCheckout)\b/;
const listsFolder = /\b(?:readdir|glob|cp)(?:Sync)?\(/;

interface Mentions {
  readonly words: ReadonlySet<string>;
  readonly files: readonly string[];
  /** A page in one of these folders counts once any module of the test has its name. */
  readonly folders: readonly string[];
}

export class References {
  readonly #paths: ReadonlySet<string>;
  readonly #read: (path: string) => string;
  /** The files below each folder, at any depth. */
  readonly #below = new Map<string, string[]>();
  /** The paths that end in each file name. */
  readonly #named = new Map<string, string[]>();
  readonly #imports = new Map<string, string[]>();
  readonly #mentions = new Map<string, Mentions>();

  constructor(paths: readonly string[], read: (path: string) => string) {
    [this.#paths, this.#read] = [new Set(paths), read];
    for (const path of paths) {
      for (const folder of foldersOf(path).slice(0, -1)) add(this.#below, folder, path);
      add(this.#named, posix.basename(path), path);
    }
  }

  /** A package of the workspace resolves to its sources. */
  importsOf(path: string): readonly string[] {
    if (!this.#paths.has(path) || !isModule(path)) return [];
    return remember(this.#imports, path, () =>
      [...this.#read(path).matchAll(importPattern)]
        .map(([, name = ""]) => (name.startsWith(".") ? posix.join(path, "..", name) : this.#resolvePackage(name)))
        .flatMap((target) => target ?? []),
    );
  }

  /** Whether one of a module's quoted texts begins with this word. */
  quotes(module: string, word: string): boolean {
    return remember(this.#mentions, module, () => this.#findMentions(module)).words.has(word);
  }

  /** Returns the files whose paths a module has in full. */
  spelledOutIn(module: string): string[] {
    return [...this.#read(module).matchAll(wordPattern)].map(([word]) => word).filter((word) => this.#paths.has(word));
  }

  /** Returns the entries with all that they import or name, directly or not. The search enters only files that `follows` accepts. */
  reachedFrom(entries: readonly string[], follows: (path: string) => boolean): Set<string> {
    const modules = new Set(entries.filter((path) => this.#paths.has(path)));
    const all: Mentions[] = [];
    // Snapshots and paths that are computed have no name in the code, so the data in a test's folder always counts.
    const own = new Set(entries.flatMap((path) => /^tests\/[^/]+(?=\/)/.exec(path) ?? []));
    const reached = new Set([...own].flatMap((folder) => this.#below.get(folder) ?? []).filter(isData));
    for (const module of modules) {
      if (!isModule(module)) continue;
      const mentions = remember(this.#mentions, module, () => this.#findMentions(module));
      all.push(mentions);
      for (const path of this.importsOf(module)) if (this.#paths.has(path) && follows(path)) modules.add(path);
      // A test that another names is only read, and not run.
      for (const path of mentions.files) (follows(path) && !testFile.test(path) ? modules : reached).add(path);
    }
    for (const folder of new Set(all.flatMap(({ folders }) => folders)))
      for (const page of (this.#below.get(folder) ?? []).filter(isPage)) {
        const name = withoutEnding(posix.basename(page));
        if (all.some(({ words }) => words.has(name))) reached.add(page);
      }
    return new Set([...reached, ...modules]);
  }

  #findMentions(module: string): Mentions {
    const text = this.#read(module).replace(importPattern, "");
    const lists = listsFolder.test(text);
    const [words, files, folders] = [new Set<string>(), new Set<string>(), new Set<string>()];
    for (const line of text.split("\n")) {
      if (/\bcwd: (?!repository|root)\w+ /.test(line) && !anchor.test(line)) continue; // its paths are in another folder
      if (listsFolder.test(line) && /import\.meta\.dirname[,)]|"\.\/?"/.test(line)) folders.add(posix.dirname(module));
      for (const [word] of line.matchAll(wordPattern)) {
        words.add(withoutEnding(posix.basename(word)));
        for (const path of placesOf(word, module, anchor.test(line))) {
          if (this.#below.has(path)) folders.add(path);
          else if (this.#paths.has(path)) files.add(path);
        }
        // Another module may know the folder of a fixture that this one names.
        for (const path of this.#named.get(posix.basename(word)) ?? [])
          if (path.endsWith(`/${word}`) && !testFile.test(path) && !isPage(path)) files.add(path);
      }
    }
    const contents = [...folders].flatMap((folder) => this.#below.get(folder) ?? []);
    const read = contents.filter((path) => lists || !(isPage(path) || testFile.test(path)));
    return { words, files: [...files, ...read], folders: [...folders] };
  }

  #resolvePackage(specifier: string): string | undefined {
    const [, name, entry = ""] = /^(?:@slipway\/([^/]+)|slipway)(\/.*)?$/.exec(specifier) ?? [];
    const manifest = name === undefined ? "package.json" : `packages/${name}/package.json`;
    const source = JSON.parse(this.#read(manifest) || "{}").exports?.[`.${entry}`]?.["slipway-source"];
    return typeof source === "string" ? posix.join(manifest, "..", source) : undefined;
  }
}

/** Returns the paths that a word may mean. Dots alone would mean the whole repository, and a bare word is mostly no path. */
function placesOf(word: string, module: string, isAnchored: boolean): string[] {
  if (!/\w/.test(word)) return [];
  const fromRoot = /[./]/.test(word) ? ["."] : [];
  const starts = word.startsWith(".") ? [posix.dirname(module)] : isAnchored ? foldersOf(module) : fromRoot;
  return starts.map((start) => posix.join(start, word).replace(/\/$/, ""));
}

/** Returns the folders that hold a path, from its own up to ".". */
function foldersOf(path: string): string[] {
  const folder = posix.dirname(path);
  return folder === "." ? [folder] : [folder, ...foldersOf(folder)];
}

function add(lists: Map<string, string[]>, key: string, value: string): void {
  remember(lists, key, () => []).push(value);
}

function remember<Value>(values: Map<string, Value>, key: string, make: () => Value): Value {
  const value = values.get(key) ?? make();
  values.set(key, value);
  return value;
}
