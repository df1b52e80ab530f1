import { createHash } from "node:crypto";
import { stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { definitionKind } from "@slipway/applications";
import { findDefinitionFiles, findKindModules, isSourceFile, readRegularFile } from "@slipway/inputs";
import {
  ApiStatusError,
  byCodeUnit,
  formatApiVersion,
  formatJson,
  isJsonObject,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  parseApiVersion,
  parseJson,
  SlipwayError,
  sortMembers,
  textAt,
} from "@slipway/objects";
import { readManifests } from "@slipway/objects/yaml";

/** Something in a file that keeps a kind from being served. */
export interface FileProblem {
  readonly file: string | undefined;
  readonly problem: string;
}

/** An ApplicationDefinition or CustomResourceDefinition, which becomes an object of the cluster. */
export interface DefinitionFile {
  readonly file: string;
  readonly object: KubernetesObject;
  /** Of the contents: a file that says the same as before is not loaded again. */
  readonly hash: string;
}

export interface DefinitionFolder {
  /** CustomResourceDefinitions first: their kinds have to be there for the others. */
  readonly definitions: readonly DefinitionFile[];
  readonly problems: readonly FileProblem[];
}

/**
 * The ApplicationDefinitions and CustomResourceDefinitions in a YAML or JSON file, or in those of a folder and its subfolders. A
 * file or document that cannot be used is a problem; the others are read all the same.
 *
 * @throws {SlipwayError} `READ_FAILED` when the folder cannot be read.
 */
export async function readDefinitionFolder(path: string): Promise<DefinitionFolder> {
  const definitions: DefinitionFile[] = [];
  const customKinds: DefinitionFile[] = [];
  const names = new Map<string, string>();
  const { files, skipped } = await filesOf(path);
  const problems: FileProblem[] = [...skipped];
  const hasModules = findKindModules(path).length > 0;
  for (const file of files) {
    // Instances, config files and a project's own JSON lie beside kind modules and in subfolders.
    const skipsOthers = file !== path && (hasModules || dirname(file) !== path || file.endsWith(".json"));
    const name = basename(file);
    try {
      const text = await readRegularFile(file);
      if (skipsOthers && !/(?:Application|CustomResource)Definition\b/.test(text)) continue;
      for (const { object: manifest } of readManifests(text, { source: file })) {
        const object = definitionOf(manifest);
        const reference = `${object.kind}/${object.metadata.name}`;
        const other = names.get(reference);
        if (other !== undefined) throw invalidDefinition(`${reference} is in ${other} too`);
        names.set(reference, name);
        const sameKind = object.kind === customKind.kind ? customKinds : definitions;
        sameKind.push({ file, object, hash: hashOf(object) });
      }
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      problems.push({ file, problem: error.message });
    }
  }
  // The older of two clashing definitions wins, and within one second the first by name. In this order, both are the same one.
  definitions.sort((a, b) => byCodeUnit(a.object.metadata.name ?? "", b.object.metadata.name ?? ""));
  return { definitions: [...customKinds, ...definitions], problems };
}

async function filesOf(path: string): Promise<ReturnType<typeof findDefinitionFiles>> {
  try {
    const isFile = (isSourceFile(path) || /\.(?:ya?ml|json)$/.test(path)) && (await stat(path)).isFile();
    return isFile ? { files: isSourceFile(path) ? [] : [path], skipped: [] } : findDefinitionFiles(path);
  } catch (cause) {
    throw new SlipwayError(`${path}: the file or folder of definitions cannot be read. Check --definitions.`, {
      code: "READ_FAILED",
      cause,
    });
  }
}

function invalidDefinition(message: string): SlipwayError {
  return new SlipwayError(message, { code: "INVALID_DEFINITION" });
}

const customKind = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" } as const;

function definitionOf(value: JsonObject): KubernetesObject {
  const known = [definitionKind, customKind].map(({ group, version, kind }) => [
    formatApiVersion(group, version),
    kind,
  ]);
  if (!known.some(([apiVersion, kind]) => value.kind === kind && value.apiVersion === apiVersion)) {
    const kinds = known.map(([apiVersion, kind]) => `${kind} of ${apiVersion}`).join(" nor ");
    throw invalidDefinition(`the document is neither ${kinds}. Move it elsewhere.`);
  }
  const { metadata } = value;
  if (!isJsonObject(metadata) || typeof metadata.name !== "string") {
    throw invalidDefinition("metadata.name is missing or not a string");
  }
  return value as KubernetesObject;
}

function hashOf(object: KubernetesObject): string {
  return createHash("sha256")
    .update(formatJson(sortMembers(object)))
    .digest("hex");
}

/** Name of an ApplicationDefinition, or kind and name of another one, to the hash of the file it was loaded from last. */
export type LoadedHashes = Readonly<Record<string, string>>;

/** A definition that the cluster did not accept. */
export interface RefusedDefinition extends FileProblem {
  readonly object: KubernetesObject;
}

export interface LoadResult {
  readonly hashes: LoadedHashes;
  readonly problems: readonly RefusedDefinition[];
  /** Definitions whose stored data was damaged, and which their files have replaced. */
  readonly repaired: readonly FileProblem[];
}

/**
 * Brings new and changed files into the cluster. What was loaded before and has not changed in its file is left alone,
 * so that what was changed or deleted with kubectl stays so. A definition whose file is gone stays. One whose stored data is
 * damaged is made anew.
 *
 * @param areExamples an example is only created, and only once: it replaces nothing, and yields to any definition of its kind
 */
export async function loadDefinitions(
  client: KubeClient,
  definitions: readonly DefinitionFile[],
  loaded: LoadedHashes,
  areExamples: boolean,
): Promise<LoadResult> {
  const hashes: Record<string, string> = { ...loaded };
  const problems: RefusedDefinition[] = [];
  const repaired: FileProblem[] = [];
  const takenKinds = new Set(areExamples ? (await client.list(definitionKind)).items.map(applicationKindOf) : []);
  for (const { file, object, hash } of definitions) {
    const { kind, metadata } = object;
    const ref = { ...parseApiVersion(object.apiVersion), kind, namespace: "", name: metadata.name ?? "" };
    const key = kind === definitionKind.kind ? ref.name : `${kind}/${ref.name}`;
    try {
      const isDamaged = await deleteDamaged(client, ref);
      if (isDamaged) repaired.push({ file, problem: `${kind}/${ref.name}: its stored data was damaged` });
      else if (loaded[key] === hash) continue;
      else if (areExamples && (Object.hasOwn(loaded, key) || takenKinds.has(applicationKindOf(object)))) continue;
      if (areExamples) await client.create(withReadableSchema(object), { fieldManager }).catch(ignoreLostRace);
      else await createOrReplace(client, withReadableSchema(object), ref).catch(ignoreLostRace);
      hashes[key] = hash;
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error)) throw error;
      problems.push({ file, object, problem: error.message });
    }
  }
  return { hashes, problems, repaired };
}

const fieldManager = "slipway-definitions";

function applicationKindOf(definition: KubernetesObject): string {
  return textAt(definition, "spec", "application", "kind");
}

/** Generators write the schema as one long line of JSON, which nobody can work with in `kubectl edit`. */
function withReadableSchema(object: KubernetesObject): KubernetesObject {
  const { spec } = object;
  if (!isJsonObject(spec) || !isJsonObject(spec.application)) return object;
  const text = spec.application.openAPISchema;
  if (typeof text !== "string" || text.trim().includes("\n")) return object;
  try {
    const application = { ...spec.application, openAPISchema: formatJson(parseJson(text), true) };
    return { ...object, spec: { ...spec, application } };
  } catch {
    return object; // the server reports what is wrong with it
  }
}

async function deleteDamaged(client: KubeClient, ref: ObjectRef): Promise<boolean> {
  try {
    await client.get(ref);
    return false;
  } catch (error) {
    if (!isDamaged(error)) throw error;
    await client.delete(ref);
    return true;
  }
}

/** Whether an object cannot be read because its stored data is damaged. */
export function isDamaged(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && error.status.reason === "StorageReadError";
}

/** Servers that start together on a shared storage create the same objects. */
export function ignoreLostRace(error: unknown): void {
  if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== "AlreadyExists") throw error;
}

async function createOrReplace(client: KubeClient, object: KubernetesObject, ref: ObjectRef): Promise<void> {
  const present = await client.get(ref);
  if (present === undefined) {
    await client.create(object, { fieldManager });
    return;
  }
  const metadata = { ...object.metadata, resourceVersion: present.metadata.resourceVersion };
  await client.update({ ...object, metadata }, { fieldManager }).catch((error: unknown) => {
    if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== "Conflict") throw error;
    return createOrReplace(client, object, ref);
  });
}
