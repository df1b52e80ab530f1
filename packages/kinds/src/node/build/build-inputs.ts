/**
 * The bundler tells which files it loads, but not where it has looked in vain, nor which settings it has read. So this
 * file notes every place that could decide an import. One place too many costs at most a needless build.
 */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, resolve, sep } from "node:path";
import { isJsonObject, type JsonObject, type JsonValue, objectAt } from "@slipway/objects";
import type { Plugin } from "rolldown";
import { computeOnce, FileFacts, type RecordedFileFacts } from "./file-facts.ts";

/** A package.json or a tsconfig.json. */
interface Settings {
  readonly folder: string;
  readonly json: JsonObject;
}

/** The settings that may apply to the files of a folder. */
interface Scope {
  readonly manifests: readonly Settings[];
  readonly tsconfigs: readonly Settings[];
}

/** What one build depends on. */
export class BuildInputs {
  readonly #files: FileFacts;
  readonly #facts: RecordedFileFacts = { content: {}, candidates: {} };
  readonly #startedAt = Date.now();
  readonly #settings = new Map<string, Settings | undefined>();
  readonly #scopes = new Map<string, Scope>();
  readonly #imports = new Set<string>();
  #isComplete = process.versions.pnp === undefined;

  constructor(files: FileFacts) {
    this.#files = files;
  }

  /** The plugin that notes each file and import. It must be the first, to see them before the bundler does. */
  plugin(cwd: string): Plugin {
    return {
      name: "inputs",
      resolveId: (specifier, id = "") => {
        if (specifier[0] !== "\0") this.#try(() => this.#addImport(specifier, isAbsolute(id) ? dirname(id) : cwd));
      },
      load: (id) => {
        if (id[0] !== "\0") this.#try(() => this.#addFile(id));
      },
    };
  }

  /**
   * The facts that the build depends on, or `undefined` if an input is unknown, or has changed during the build, even
   * if it was changed back.
   */
  finish(): RecordedFileFacts | undefined {
    this.#try(() => {
      const read = Object.entries(this.#facts.content).filter(([, digest]) => digest !== "");
      if (read.some(([file]) => Math.floor(statSync(file).ctimeMs) > this.#startedAt)) this.#isComplete = false;
    });
    return this.#isComplete && new FileFacts().confirms(this.#facts) ? this.#facts : undefined;
  }

  #try(note: () => void): void {
    try {
      if (this.#isComplete) note();
    } catch {
      this.#isComplete = false;
    }
  }

  #addFile(file: string): void {
    if (!this.#addContent(file)) this.#isComplete = false;
    this.#addPath(file);
    this.#scopeOf(dirname(file));
  }

  #addImport(specifier: string, folder: string): void {
    const key = `${folder}\0${specifier}`;
    if (this.#imports.has(key)) return;
    this.#imports.add(key);
    const { manifests, tsconfigs } = this.#scopeOf(folder);
    for (const path of this.#placesOf(specifier, folder)) this.#addPath(path);
    if (isPath(specifier)) return;
    for (const path of aliasesOf(specifier, tsconfigs)) this.#addPath(path);
    for (const { folder, json } of manifests) {
      for (const target of targetsIn(json.imports, specifier)) this.#addImport(target, folder);
    }
  }

  /** Where a specifier may lead, apart from aliases and extensions. */
  #placesOf(specifier: string, folder: string): readonly string[] {
    if (isPath(specifier)) return [resolve(folder, specifier)];
    const [, name = "", rest = ""] = /^((?:@[^/]+\/)?[^/]*)(.*)/.exec(specifier) ?? [];
    const roots = [
      ...ancestorsOf(folder).map((each) => join(each, "node_modules", name)),
      ...(process.env.NODE_PATH?.split(delimiter).map((each) => resolve(each, name)) ?? []),
      ...ancestorsOf(folder).filter((each) => this.#read(join(each, "package.json"))?.json.name === name),
    ];
    return roots.flatMap((root) => {
      if (!this.#addPath(root)) return [];
      const exports = this.#read(join(root, "package.json"))?.json.exports;
      const hasSubpaths = isJsonObject(exports) && Object.keys(exports).some((key) => key.startsWith("."));
      const targets = hasSubpaths ? targetsIn(exports, `.${rest}`) : textsIn(exports);
      return [`.${rest}`, ...targets].map((target) => resolve(root, target));
    });
  }

  /** Notes what an import of a path may mean, and returns whether anything is there. */
  #addPath(path: string): boolean {
    const isNew = this.#facts.candidates[path] === undefined;
    const found = this.#files.candidates(path);
    this.#facts.candidates[path] = found;
    const mayBeFolder = found !== "" && found !== path;
    if (isNew && mayBeFolder) {
      const { browser, module, main } = this.#read(join(path, "package.json"))?.json ?? {};
      for (const entry of [browser, module, main, "index"].flatMap(textsIn)) this.#addPath(resolve(path, entry));
    }
    return found !== "";
  }

  #scopeOf(folder: string): Scope {
    const known = this.#scopes.get(folder);
    if (known !== undefined) return known;
    const above = dirname(folder) === folder ? undefined : this.#scopeOf(dirname(folder));
    const manifest = this.#read(join(folder, "package.json"));
    const scope = {
      manifests: [manifest ?? [], above?.manifests ?? []].flat(),
      tsconfigs: [...this.#addTsconfig(join(folder, "tsconfig.json"), new Set(above?.tsconfigs))],
    };
    this.#scopes.set(folder, scope);
    for (const replacement of textsIn(manifest?.json.browser)) this.#addImport(replacement, folder);
    return scope;
  }

  /** Adds a file to `found`, with those that it extends or refers to. */
  #addTsconfig(file: string, found: Set<Settings>): Set<Settings> {
    const tsconfig = this.#read(file);
    if (tsconfig === undefined || found.has(tsconfig)) return found;
    found.add(tsconfig);
    this.#addPath(file);
    const { folder, json } = tsconfig;
    // Where these two lead is not followed.
    const isBeyondReach =
      objectAt(json, "compilerOptions").rootDirs || textsIn(json.extends).some((each) => each[0] === "#");
    if (isBeyondReach && !folder.includes(`${sep}node_modules${sep}`)) this.#isComplete = false;
    const others = [
      ...textsIn(json.extends).flatMap((each) => this.#placesOf(each, folder)),
      ...textsIn(json.references).map((each) => resolve(folder, each)),
    ].flatMap((path) => [path, `${path}.json`, join(path, "tsconfig.json")]);
    for (const other of [realpathSync.native(file), ...others]) this.#addTsconfig(other, found);
    return found;
  }

  #read(file: string): Settings | undefined {
    return computeOnce(this.#settings, file, () =>
      this.#addContent(file)
        ? { folder: dirname(file), json: parseWithComments(readFileSync(file, "utf8")) }
        : undefined,
    );
  }

  /** Notes the digest of a file, and returns whether the file exists. */
  #addContent(file: string): boolean {
    this.#facts.content[file] = this.#files.content(file);
    return this.#facts.content[file] !== "";
  }
}

function isPath(specifier: string): boolean {
  return /^\.\.?(?:[\\/]|$)/.test(specifier) || isAbsolute(specifier);
}

function ancestorsOf(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}

/** Where `baseUrl` and `paths` may lead, whichever of the files inherits from which. */
function aliasesOf(specifier: string, tsconfigs: readonly Settings[]): readonly string[] {
  const locate = (path: string, bases: readonly string[]): readonly string[] => {
    const [, below] = /^\$\{configDir\}(.*)/.exec(path) ?? [];
    return below === undefined
      ? bases.map((base) => resolve(base, path))
      : tsconfigs.map(({ folder }) => resolve(folder, `./${below}`));
  };
  const bases = tsconfigs.flatMap(({ folder, json }) =>
    textsIn(objectAt(json, "compilerOptions").baseUrl).flatMap((path) => locate(path, [folder])),
  );
  const mapped = tsconfigs.flatMap(({ folder, json }) =>
    targetsIn(objectAt(json, "compilerOptions").paths, specifier).flatMap((path) => locate(path, [folder, ...bases])),
  );
  return [...locate(specifier, bases), ...mapped];
}

/** What `exports`, `imports` or `paths` give for a name, by any pattern and under any condition. */
function targetsIn(map: JsonValue | undefined, name: string): readonly string[] {
  return Object.entries(isJsonObject(map) ? map : {}).flatMap(([pattern, targets]) => {
    const [before = "", after] = pattern.split("*");
    if (after === undefined) return pattern === name ? textsIn(targets) : [];
    if (!name.startsWith(before) || !name.endsWith(after)) return [];
    return textsIn(targets).map((each) => each.split("*").join(name.slice(before.length, name.length - after.length)));
  });
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function parseWithComments(text: string): JsonObject {
  const plain = text
    .replace(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[\s\S]*?\*\//g, "$1")
    .replace(/("(?:[^"\\]|\\.)*")|,(?=\s*[\]}])/g, "$1");
  return JSON.parse(plain.trim() || "{}");
}
