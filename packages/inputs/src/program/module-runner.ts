import { readFileSync } from "node:fs";
import { createRequire, isBuiltin, Module } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { constants, runInThisContext, Script, type ScriptOptions } from "node:vm";
import { suggest } from "@slipway/objects/check";
import { CompilerSettingsReader } from "./compiler-settings.ts";
import { findFile, formatOf, hasModuleSyntax, isInstalled, isTypeScript, type ModuleFormat } from "./find-file.ts";
import { namespaceOf, nativeNamespace } from "./interop.ts";
import { findOwnLibrary, hasPackage } from "./libraries.ts";
import { importerOf, type PathAliases } from "./path-aliases.ts";
import { quietly } from "./quietly.ts";
import { placeOf, placeOfImport, SourceProblem } from "./source-problem.ts";
import { type TransformedSource, transformSource } from "./transform.ts";

/** Parts of Node's module loader that its types leave out. */
interface ModuleLoader {
  readonly _cache: Record<string, NodeJS.Module | undefined>;
  readonly _extensions: Record<string, (module: NodeJS.Module, file: string) => void>;
  _nodeModulePaths(folder: string): string[];
}

const loader = Module as unknown as ModuleLoader;

interface UserModule {
  readonly file: string;
  readonly format: ModuleFormat;
  readonly module: NodeJS.Module;
  evaluation: Promise<void> | undefined;
  isEvaluated: boolean;
  /** The module that its evaluation is waiting for. */
  waitsFor: UserModule | undefined;
}

interface ImportMetadata {
  /** `undefined` when all names may be wanted. */
  readonly importedNames?: readonly string[];
}

type Import = (specifier: string, metadata?: ImportMetadata) => unknown;

/** A resolved import. */
type Target =
  | { readonly kind: "user"; readonly file: string }
  | { readonly kind: "commonjs"; readonly file: string }
  | { readonly kind: "native"; readonly specifier: string };

/** The transformer's runtime helpers. They are resolved from Slipway's installation, not from the program's. */
const HELPERS = "@oxc-project/runtime/";

function resolveHelper(specifier: string): string {
  return createRequire(import.meta.resolve("@oxc-project/runtime/package.json")).resolve(specifier);
}

/**
 * Runs a program's TypeScript and local ES modules in memory, transforming each file when it is imported. Node itself
 * loads packages and CommonJS JavaScript.
 *
 * Unless package.json declares ES modules, `import` behaves as if compiled to `require`: `__dirname` is defined,
 * packages resolve as for `require`, and any member can be imported by name.
 */
export class ModuleRunner {
  readonly #settings: CompilerSettingsReader = new CompilerSettingsReader();
  readonly #modules: Map<string, UserModule> = new Map();
  readonly #sources: Map<string, TransformedSource> = new Map();
  readonly #aliases: PathAliases;
  #main: string | undefined;

  constructor(aliases: PathAliases) {
    this.#aliases = aliases;
    for (const extension of [".ts", ".cts", ".mts"]) {
      loader._extensions[extension] = (module, file) => this.#evaluateRequired(this.#adopt(file, module));
    }
  }

  /** Evaluates `file` as the main module (`require.main`, `process.argv[1]`) and returns its exports. */
  async runMain(file: string): Promise<unknown> {
    this.#main = file;
    const main = this.#adopt(file, this.#createModule(file));
    if (main.format === "commonjs") process.mainModule = main.module;
    await this.#evaluate(main);
    return main.module.exports;
  }

  /** Maps a position in transformed code to its source. Returns `undefined` for files that this runner did not load. */
  locate(file: string, line: number, column: number): { readonly line: number; readonly column: number } | undefined {
    return this.#sources.get(file)?.locate(line, column);
  }

  #createModule(file: string): NodeJS.Module {
    const module = new Module(file) as NodeJS.Module;
    module.filename = file;
    module.paths = loader._nodeModulePaths(dirname(file));
    loader._cache[file] = module; // so that `require` of the same file gives the same module
    return module;
  }

  #adopt(file: string, module: NodeJS.Module): UserModule {
    const format = formatOf(file);
    const adopted = { file, format, module, evaluation: undefined, isEvaluated: false, waitsFor: undefined };
    this.#modules.set(file, adopted);
    return adopted;
  }

  async #import(specifier: string, from: UserModule, metadata: ImportMetadata = {}): Promise<unknown> {
    return this.#load(this.#resolve(specifier, from), from, metadata);
  }

  async #load(target: Target, from: UserModule, metadata: ImportMetadata): Promise<unknown> {
    switch (target.kind) {
      case "user":
        return this.#importUser(target.file, from, metadata);
      case "commonjs":
        return namespaceOf(from.module.require(target.file), metadata.importedNames);
      case "native":
        return this.#importNatively(target.specifier, from, metadata);
    }
  }

  /**
   * Uses Node's own import, resolving relative to `from`.
   * @throws {SourceProblem} if the module is not found.
   */
  async #importNatively(specifier: string, from: UserModule, metadata: ImportMetadata): Promise<unknown> {
    const importFrom = createImport(from.file);
    try {
      return nativeNamespace(await quietly(() => importFrom(specifier)), metadata.importedNames);
    } catch (cause) {
      if (importerOf(cause) !== from.file) throw cause;
      const file = this.#aliases.find(specifier, from.file);
      if (file !== undefined) return this.#load(targetOf(file), from, metadata);
      const ofAliases = this.#aliases.explain(specifier, from.file);
      if (ofAliases === undefined && (cause as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw cause;
      const message =
        ofAliases === undefined
          ? `the package of "${specifier}" is not installed. Install it, or correct the import.`
          : `"${specifier}" is in no installed package. ${ofAliases} Install it, or correct the import.`;
      throw new SourceProblem(message, { place: placeOfImport(from.file, specifier), cause });
    }
  }

  async #importUser(file: string, from: UserModule | undefined, { importedNames }: ImportMetadata): Promise<unknown> {
    const target = this.#modules.get(file) ?? this.#adopt(file, this.#createModule(file));
    if (!target.isEvaluated && !(from !== undefined && waitsFor(target, from))) {
      if (from !== undefined) from.waitsFor = target;
      try {
        await this.#evaluate(target);
      } finally {
        if (from !== undefined) from.waitsFor = undefined;
      }
    }
    return namespaceOf(target.module.exports, importedNames);
  }

  #evaluate(target: UserModule): Promise<void> {
    target.evaluation ??= this.#start(target);
    return target.evaluation;
  }

  async #start(target: UserModule): Promise<void> {
    await this.#compile(
      target,
      true,
    )(async (specifier, metadata) => {
      const namespace = await this.#import(specifier, target, metadata);
      this.#checkNames(namespace, metadata?.importedNames ?? [], specifier, target);
      return namespace;
    });
    target.isEvaluated = true;
    target.module.loaded = true;
  }

  /** Evaluates synchronously, for `require`. */
  #evaluateRequired(target: UserModule): void {
    this.#compile(
      target,
      false,
    )((specifier, metadata) => {
      const resolved = this.#resolve(specifier, target);
      const name = resolved.kind === "native" ? resolved.specifier : resolved.file;
      const exports = target.module.require(name.startsWith("file:") ? fileURLToPath(name) : name);
      return namespaceOf(exports, metadata?.importedNames);
    });
    target.evaluation = Promise.resolve();
    target.isEvaluated = true;
  }

  #compile(target: UserModule, isAsync: boolean): (load: Import) => unknown {
    const source = this.#read(target.file);
    const { module, file } = target;
    const exports: unknown = module.exports;
    if (source.isModule) Object.defineProperty(exports, "__esModule", { value: true });
    const parameters = {
      __vite_ssr_exports__: exports,
      __vite_ssr_exportAll__: (from: object) => exportAll(exports as object, from),
      __vite_ssr_import_meta__: importMeta(target, target.file === this.#main),
      __vite_ssr_dynamic_import__: (specifier: unknown) => this.#importDynamically(String(specifier), target),
      ...(target.format === "commonjs"
        ? { exports, require: createUserRequire(file), module, __filename: file, __dirname: dirname(file) }
        : {}),
    };
    const names = ["__vite_ssr_import__", ...Object.keys(parameters)];
    // The extra block lets the file shadow the wrapper's parameters.
    const start = `(${isAsync ? "async " : ""}function (${names.join(", ")}) { "use strict"; {`;
    const code = isAsync ? source.code : source.code.replace(/^(const __vite_ssr_import_\d+__ = )await /gm, "$1");
    const script = compileScript(`${start}${code}\n}})`, { filename: file, columnOffset: -start.length }, isAsync);
    const self = target.format === "commonjs" ? exports : undefined;
    return (load) => script.runInThisContext().call(self, load, ...Object.values(parameters));
  }

  /** @throws {SourceProblem} for a name that the module does not export, which would otherwise be `undefined`. */
  #checkNames(namespace: unknown, names: readonly string[], specifier: string, { file }: UserModule): void {
    const missing = names.filter((name) => !(name in Object(namespace)));
    if (missing.length === 0) return;
    const isInCycle = [...this.#modules.values()].some(
      (each) => each.module.exports === namespace && !each.isEvaluated,
    );
    // Names of types are left in the code by decorator metadata and by re-exports.
    if (isInCycle || this.#settings.settingsFor(dirname(file)).emitsDecoratorMetadata) return;
    const exported = readFileSync(file, "utf8")
      .match(/\bexport\s*(?:\{[^}]*|default\s+\w+)/g)
      ?.join(" ")
      .split(/[^\w$]+/);
    const name = missing.find((each) => exported?.includes(each) !== true);
    if (name === undefined) return;
    const meant = suggest(name, Object.keys(Object(namespace)));
    const message = `"${specifier}" has no export named ${name}.${meant === undefined ? "" : ` Did you mean ${meant}?`}`;
    throw new SourceProblem(message, { place: placeOfImport(file, specifier) });
  }

  #read(file: string): TransformedSource {
    const text = readFileSync(file, "utf8")
      .replace(/^\ufeff/, "")
      .replace(/^#!/, "//");
    const source = transformSource(file, text, this.#settings.settingsFor(dirname(file)));
    this.#sources.set(file, source);
    return source;
  }

  #importDynamically(specifier: string, from: UserModule): Promise<unknown> {
    // A dynamic import does not block `from`, which may have finished evaluating long ago.
    return this.#import(specifier, { ...from, waitsFor: undefined });
  }

  /** @throws {SourceProblem} when there is no such file. */
  #resolve(specifier: string, from: UserModule): Target {
    if (isBuiltin(specifier)) return { kind: "native", specifier };
    if (specifier.startsWith(HELPERS)) return { kind: "commonjs", file: resolveHelper(specifier) };
    if (/^(?:\.{0,2}\/|\.{1,2}$|file:)/.test(specifier)) {
      const file = findFile(specifier, dirname(from.file));
      if (file === undefined) throw missingFile(specifier, from);
      return targetOf(file);
    }
    return resolvePackage(specifier, from, this.#aliases);
  }
}

/** If the transformer accepts code that Node rejects, the cause is a top-level await in a synchronous module. */
function compileScript(code: string, options: ScriptOptions & { readonly filename: string }, isAsync: boolean): Script {
  try {
    return new Script(code, options);
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    const file = options.filename;
    const text = readFileSync(file, "utf8");
    const offset = isAsync ? 0 : Math.max(0, text.search(/\bawait\b/));
    const message = isAsync ? cause.message : "a file with a top-level await cannot be required. Import it.";
    throw new SourceProblem(message, { place: placeOf(file, text, offset), cause });
  }
}

/** Whether `target` is waiting for `other`, directly or indirectly. */
function waitsFor(target: UserModule, other: UserModule): boolean {
  for (let module: UserModule | undefined = target; module !== undefined; module = module.waitsFor) {
    if (module.file === other.file) return true;
  }
  return false;
}

function resolvePackage(specifier: string, from: UserModule, aliases: PathAliases): Target {
  const own = hasPackage(dirname(from.file), specifier) ? undefined : findOwnLibrary(specifier);
  if (own !== undefined) return { kind: "native", specifier: pathToFileURL(own).href };
  let file: string;
  try {
    file = createRequire(from.file).resolve(specifier);
  } catch {
    return { kind: "native", specifier }; // an ES module only, or not there: Node says which
  }
  if (isTypeScript(file) || aliases.hasFound(file)) return targetOf(file);
  if (file.endsWith(".json")) return { kind: "commonjs", file };
  return from.format === "module" || isModule(file) ? { kind: "native", specifier } : { kind: "commonjs", file };
}

/** Decides how to load a local file. */
function targetOf(file: string): Target {
  if (isTypeScript(file)) return { kind: "user", file };
  if (file.endsWith(".json") || file.endsWith(".node")) return { kind: "commonjs", file };
  if (!isModule(file)) return { kind: "commonjs", file };
  return isInstalled(file) ? { kind: "native", specifier: pathToFileURL(file).href } : { kind: "user", file };
}

/** Node detects a `.js` file's format from its syntax if no package.json declares it. */
function isModule(file: string): boolean {
  if (!/\.[cm]?js$/.test(file)) return false;
  if (formatOf(file) === "module") return true;
  return file.endsWith(".js") && !isInstalled(file) && hasModuleSyntax(file);
}

function missingFile(specifier: string, from: UserModule): SourceProblem {
  return new SourceProblem(`there is no file "${specifier}". Correct the import.`, {
    place: placeOfImport(from.file, specifier),
  });
}

function createImport(file: string): (specifier: string) => Promise<object> {
  return runInThisContext("(specifier) => import(specifier)", {
    filename: file,
    importModuleDynamically: constants.USE_MAIN_CONTEXT_DEFAULT_LOADER,
  });
}

/** Creates a `require` for the file that also resolves `./x.js` to `./x.ts`. */
function createUserRequire(file: string): NodeJS.Require {
  const require = createRequire(file);
  const requireFile = (specifier: string): unknown => {
    const found = /^\.{1,2}\//.test(specifier) ? findFile(specifier, dirname(file)) : undefined;
    return require(found ?? specifier);
  };
  return Object.assign(requireFile, require);
}

function importMeta({ file }: UserModule, main: boolean): object {
  return {
    main,
    url: pathToFileURL(file).href,
    filename: file,
    dirname: dirname(file),
    resolve: (specifier: string) => {
      const path = /^\.{1,2}\//.test(specifier) ? findFile(specifier, dirname(file)) : undefined;
      return pathToFileURL(path ?? createRequire(file).resolve(specifier)).href;
    },
  };
}

/** Implements `export *`. As in ES modules, existing exports are not overwritten. */
function exportAll(exports: object, from: object): void {
  for (const name of Object.keys(from)) {
    if (name === "default" || Object.hasOwn(exports, name)) continue;
    Object.defineProperty(exports, name, { get: () => Reflect.get(from, name), enumerable: true, configurable: true });
  }
}
