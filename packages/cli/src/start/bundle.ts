/**
 * Loads the command from the one file that `scripts/bundle-command.mjs` makes, instead of from hundreds of modules. Only
 * the chunks that a command imports are read. V8's compiled code is kept beside the file, because Node's own compile cache
 * needs Node 22, and stores only the code that loading runs.
 */
import type { Script } from "node:vm";
import { quietly } from "@slipway/inputs/quietly";
import { CodeCache, readRange } from "./code-cache.ts";

// Importing a built-in module evaluates all of its lazy exports, which for these loads streams and promises too.
const fs = process.getBuiltinModule("node:fs");
const { dirname, join } = process.getBuiltinModule("node:path");
const { pathToFileURL } = process.getBuiltinModule("node:url");
const vm = process.getBuiltinModule("node:vm");
const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);

const folder = join(import.meta.dirname, "..", "bundle");

interface Manifest {
  readonly script: string;
  readonly builtFrom: string;
  /** Where each chunk is in the script. The first is the entry, and they require each other by their index. */
  readonly chunks: readonly (readonly [position: number, length: number, line: number])[];
}

const opened = openBundle();

/** Whether there is a bundle, and it was made from the compiled files that are there now. */
export const hasBundle: boolean = opened !== undefined;

export interface Bundle {
  readonly program: typeof import("./program.ts");
  /** Whether a chunk had to be compiled, and its code can be saved. */
  hasUnsavedCode(): boolean;
  /** Saves the code that V8 has compiled so far, for the chunks that were loaded under its current flags. */
  saveCode(): void;
}

/**
 * Changes whenever the compiler writes a package of a checkout. An installation has no notes of the compiler.
 *
 * @public The script that makes the bundle imports it from the compiled file.
 */
export function describeBuild(): string {
  const packages = join(folder, "..", "..", "..");
  const notes = fs.readdirSync(packages, { withFileTypes: true }).flatMap((entry) => {
    const file = `${packages}/${entry.name}/.tsbuildinfo`;
    const stats = entry.isDirectory() ? fs.statSync(file, { throwIfNoEntry: false }) : undefined;
    return stats === undefined ? [] : [`${entry.name} ${stats.size} ${stats.mtimeMs}`];
  });
  return notes.sort().join(", ");
}

/** Returns `undefined` unless {@link hasBundle}. */
export function loadBundle(command: string): Bundle | undefined {
  if (opened === undefined) return undefined;
  const { file, filename, chunks } = opened;
  // V8 compares only the length of the source, so the script's name has its hash.
  const cache = new CodeCache(
    `${filename}.${encodeURIComponent(command)}.${process.version}-${process.arch}.cache`,
    chunks.length,
  );
  const { cachedDataVersionTag } = process.getBuiltinModule("node:v8");
  const canSave = isWritable();
  const loaded = new Map<number, object>();
  const unsaved = new Map<number, { readonly script: Script; readonly flags: number }>();

  function load(id: number | string): unknown {
    if (typeof id === "number") return loaded.get(id) ?? runChunk(id);
    return quietly(() => process.getBuiltinModule(id) ?? require(id));
  }

  function runChunk(chunk: number): object {
    const [position, length, lineOffset] = chunks[chunk] ?? [0, 0, 0];
    const source = readRange(file, position, length).toString("latin1");
    const cachedData = cache.read(chunk);
    const script = new vm.Script(source, { filename, lineOffset, ...(cachedData && { cachedData }) });
    if (canSave && script.cachedDataRejected !== false) unsaved.set(chunk, { script, flags: cachedDataVersionTag() });
    const exports = {};
    script.runInThisContext()(exports, load, importMetaOf);
    loaded.set(chunk, exports);
    return exports;
  }

  function saveCode(): void {
    // V8 accepts code only under the flags under which it was saved.
    for (const [chunk, { flags }] of unsaved) if (flags !== cachedDataVersionTag()) unsaved.delete(chunk);
    if (unsaved.size === 0) return;
    cache.update((chunk) => unsaved.get(chunk)?.script.createCachedData());
    unsaved.clear();
  }

  return { program: load(0) as Bundle["program"], hasUnsavedCode: () => unsaved.size > 0, saveCode };
}

/** The file stays open, so that a running server still finds its chunks after an upgrade or a build has replaced it. */
function openBundle(): (Pick<Manifest, "chunks"> & { readonly file: number; readonly filename: string }) | undefined {
  try {
    const { script, builtFrom, chunks } = JSON.parse(fs.readFileSync(join(folder, "bundle.json"), "utf8")) as Manifest;
    const filename = join(folder, script);
    return builtFrom === describeBuild() ? { file: fs.openSync(filename, "r"), filename, chunks } : undefined;
  } catch {
    return undefined;
  }
}

function importMetaOf(path: string): Pick<ImportMeta, "url" | "filename" | "dirname"> {
  const filename = join(folder, path);
  return { url: pathToFileURL(filename).href, filename, dirname: dirname(filename) };
}

function isWritable(): boolean {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
