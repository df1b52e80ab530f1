import { existsSync, readdirSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { byCodeUnit, type JsonObject, SlipwayError } from "@slipway/objects";
import { readKindDefinition } from "@slipway/objects/check";
import { readTextFileSync } from "@slipway/objects/node";

export interface DefinitionPlaces {
  /** Files and folders that have to be readable. */
  readonly named: readonly string[];
  /** There may be definitions in this folder and under its `crds` subfolder. */
  readonly programFolder?: string;
  /** Whether to warn of objects whose definition is in none of these places. @default false */
  readonly tellsUnvalidated?: boolean;
}

interface Reader {
  readonly readManifests: typeof import("@slipway/objects/yaml").readManifests;
  warn(message: string): void;
  /** Whether a named path is of use without definitions, and so needs no warning. @default false */
  readonly mayBeEmpty?: (path: string) => boolean;
  /** Returns the CRD that serves a KindDefinition's instances, unless it is malformed. @default KindDefinitions are passed over */
  readonly crdOfKind?: ((definition: JsonObject) => JsonObject | undefined) | undefined;
}

/**
 * The definitions of custom kinds in files, in order of precedence.
 *
 * @throws {SlipwayError} `READ_FAILED` or `INVALID_YAML` for a named file or a file directly in a named folder. Other
 * files may be unrelated, such as Helm templates, so they only cause warnings.
 */
export function* findDefinitions({ named, programFolder }: DefinitionPlaces, reader: Reader): Generator<JsonObject> {
  // A KindDefinition that merely lies beside a program may be the output of any earlier run.
  const readerOf = (file: string): Reader =>
    named.some((path) => `${file}${sep}`.startsWith(join(path, sep))) ? reader : { ...reader, crdOfKind: undefined };
  const read = (file: string): JsonObject[] => definitionsIn(readTextFileSync(file), file, readerOf(file));
  const search = (path: string, isRecursive = true): JsonObject[] =>
    orWarn(reader, () => {
      const { files, folders } = list(path);
      const found = files.flatMap((file) => orWarn(reader, () => read(file)));
      return isRecursive ? [...found, ...folders.flatMap((folder) => search(folder))] : found;
    });
  for (const path of named) {
    const { files, folders } = list(path);
    const found = [...files.flatMap(read), ...folders.flatMap((folder) => search(folder))];
    if (found.length === 0 && reader.mayBeEmpty?.(path) !== true) reader.warn(describeNoDefinitions(path, reader));
    yield* found;
  }
  if (programFolder === undefined) return;
  yield* search(programFolder, false);
  const crds = join(programFolder, "crds");
  if (existsSync(crds) && !named.includes(crds)) yield* search(crds);
}

export function describeNoDefinitions(source: string, { crdOfKind }: Reader): string {
  const fact = `${source}: no CustomResourceDefinition or ApplicationDefinition found.`;
  if (crdOfKind === undefined) return fact;
  return `${fact} For kinds in TypeScript, pass the whole folder that slipway kinds schemas or slipway synth writes.`;
}

/** The texts in which {@link findDefinitions} would look for a program's definitions. None of them is parsed. */
export function textsWithDefinitions(programFolder: string): readonly string[] {
  const texts: string[] = [];
  const readManifests = (text: string): never[] => {
    texts.push(text);
    return [];
  };
  Array.from(findDefinitions({ named: [], programFolder }, { readManifests, warn() {} }));
  return texts;
}

/** Definitions are read only when an object needs one, so a wrong path could go unnoticed. */
export function assertReadable(path: string): void {
  list(path);
}

function orWarn({ warn }: Reader, read: () => JsonObject[]): JsonObject[] {
  try {
    return read();
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    warn(`skipped the definitions in ${error.message}`);
    return [];
  }
}

/** Omits hidden folders, node_modules and links to folders, which may form cycles. */
function list(path: string): { readonly files: readonly string[]; readonly folders: readonly string[] } {
  try {
    if (!statSync(path).isDirectory()) return { files: [path], folders: [] };
    const entries = readdirSync(path, { withFileTypes: true }).sort((a, b) => byCodeUnit(a.name, b.name));
    const files = entries.filter((entry) => !entry.isDirectory() && /\.(?:ya?ml|json)$/.test(entry.name));
    const folders = entries.filter((entry) => entry.isDirectory() && !/^(?:\.|node_modules$)/.test(entry.name));
    return { files: files.map(({ name }) => join(path, name)), folders: folders.map(({ name }) => join(path, name)) };
  } catch (cause) {
    throw unreadable(path, cause);
  }
}

const neededFields: ReadonlyMap<string, string> = new Map([
  ["CustomResourceDefinition", "spec.group, spec.names.kind and spec.versions"],
  ["ApplicationDefinition", "spec.application.kind and spec.application.openAPISchema"],
  ["KindDefinition", "spec.group, spec.version, spec.kind and spec.schema.spec"],
]);

export function definitionsIn(text: string, file: string, { readManifests, warn, crdOfKind }: Reader): JsonObject[] {
  // Most nearby files contain no definitions, and parsing them as YAML is slow.
  const mayHaveKinds = crdOfKind !== undefined && /\bkind["']?\s*:\s*["']?KindDefinition\b/.test(text);
  if (!mayHaveKinds && !/\b(?:CustomResource|Application)Definition\b/.test(text)) return [];
  if (isHelmTemplate(file, text) || isJsonSchema(text)) return [];
  return readManifests(text, { source: file, skipEmpty: true }).flatMap(({ object, line }) => {
    const isKind = object.kind === "KindDefinition";
    if (isKind && crdOfKind === undefined) return [];
    const definition = isKind ? crdOfKind?.(object) : object;
    if (definition !== undefined && readKindDefinition(definition) !== undefined) return [definition];
    const needed = neededFields.get(String(object.kind));
    if (needed !== undefined) warn(`${file}:${line}: skipped this ${object.kind}, because it needs ${needed}.`);
    return [];
  });
}

/** A JSON Schema is no manifest, although its descriptions may speak of definitions. */
function isJsonSchema(text: string): boolean {
  return /^\s*\{\s*"\$schema"\s*:\s*"https?:\/\/json-schema\.org\//.test(text);
}

/** A template with an action on a line of its own is no YAML, and each of its lines would be reported. */
function isHelmTemplate(file: string, text: string): boolean {
  const chart = /^(.*)\btemplates[/\\]/.exec(file)?.[1];
  return chart !== undefined && /^\{\{/m.test(text) && existsSync(join(chart, "Chart.yaml"));
}

function unreadable(path: string, cause: unknown): SlipwayError {
  return new SlipwayError(`${path}: cannot be read. Check the path.`, { code: "READ_FAILED", cause });
}
