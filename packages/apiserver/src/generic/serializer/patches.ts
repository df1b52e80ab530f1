import {
  ApiStatusError,
  applyJsonPatch,
  type Budget,
  badRequest,
  byCodeUnit,
  failure,
  getMember,
  invalid,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  JsonPatchError,
  type JsonPatchOperation,
  JsonSyntaxError,
  type JsonValue,
  type KubernetesObject,
  type MutableJsonObject,
  mergePatch,
  nestsDeeperThan,
  readJson,
  readJsonPatch,
  requestTooLarge,
  setMember,
  wireJson,
} from "@slipway/objects";
import { formatGoValue, goKind, goType } from "@slipway/objects/go";
import type { Form, PatchReader, ReadObject, ReadPatch } from "../kinds/kind.ts";
import type { WriteHow } from "../kinds/objects.ts";
import { addedUnknownFields, duplicateField, maxBodyDepth } from "./read-body.ts";
import { remainderOf, strategicMergePatch } from "./strategic-merge-patch.ts";

/** The patch types that every kind supports, by media type. */
export const commonPatches: Readonly<Record<string, PatchReader>> = {
  "application/json-patch+json": readJsonPatchBody,
  "application/merge-patch+json": readMergePatchBody,
};

/** Kubernetes' limit for one JSON patch. */
const maxPatchOperations = 10_000;

/**
 * Applies the patch to `current` and decodes the result as `form`. A result that no longer fits the kind is rejected
 * with a 422 that quotes it.
 *
 * @throws {ApiStatusError}
 */
export function readPatched(patch: ReadPatch, current: KubernetesObject, form: Form, budget: Budget): ReadObject {
  const patched = patch.apply(current, budget);
  if (nestsDeeperThan(patched, maxBodyDepth)) throw requestTooLarge(`it nests deeper than ${maxBodyDepth} levels`);
  const refuse = (why: string): ApiStatusError => invalidPatch(patch.quote(patched, current), why);
  try {
    const read = form.dialect.readPatched(patched, form, patch.source);
    const added = addedUnknownFields(read.object, current, form);
    return { ...read, problems: [...patch.problems, ...read.problems, ...added], refuse };
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 400) throw error;
    throw refuse(error.message);
  }
}

function invalidPatch(value: string, detail: string): ApiStatusError {
  const { status } = invalid({ group: "", kind: "" }, "", [
    { type: "FieldValueInvalid", field: "patch", value, detail },
  ]);
  // The kind is unknown here, and empty fields are omitted.
  return new ApiStatusError({ ...status, details: { causes: status.details?.causes ?? [] } });
}

function parsePatch(
  text: string,
  prefix = "error decoding patch: ",
): { readonly value: JsonValue; readonly duplicates: readonly string[] } {
  try {
    return readJson(text, { maxDepth: maxBodyDepth });
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw badRequest(prefix + error.reason);
  }
}

/** What Go's decoder says about a document of the wrong type. */
function cannotUnmarshal(value: JsonValue, type: string): string {
  return `json: cannot unmarshal ${goKind(value)} into Go value of type ${type}`;
}

export function readJsonPatchBody(text: string): ReadPatch {
  const { value, duplicates } = parsePatch(text);
  const list = value ?? []; // Go reads null as a list without items
  if (!isJsonArray(list)) throw badRequest(`error decoding patch: ${cannotUnmarshal(list, "[]handlers.jsonPatchOp")}`);
  const mismatch = operationMismatch(list);
  if (mismatch !== undefined) throw badRequest(`error decoding patch: ${mismatch}`);
  if (list.length > maxPatchOperations) {
    throw requestTooLarge(
      `The allowed maximum operations in a JSON patch is ${maxPatchOperations}, got ${list.length}`,
    );
  }
  const operations = patchErrors(() => readJsonPatch(list, { lenient: true }));
  return {
    apply: (current, budget) =>
      sortedWhereMerged(
        patchErrors(() => applyJsonPatch(current, operations, { lenient: true, budget })),
        reachOf(operations),
      ),
    source: "body",
    quote: (patched) => wireJson(patched),
    sets: setBy(operations),
    problems: [...duplicates.filter(isKnownInOperation).map(duplicateField), ...unknownInOperations(list)].map(
      (problem) => `json patch ${problem}`,
    ),
  };
}

/** Returns the tree of objects that the operations traverse. */
function reachOf(operations: readonly JsonPatchOperation[]): JsonObject {
  const reach: MutableJsonObject = {};
  for (const operation of operations) {
    for (const pointer of [operation.path, "from" in operation ? operation.from : ""]) {
      let at = reach;
      for (const name of membersOf(pointer).slice(0, -1)) {
        const below = (getMember(at, name) ?? {}) as MutableJsonObject;
        setMember(at, name, below);
        at = below;
      }
    }
  }
  return reach;
}

function membersOf(pointer: string): string[] {
  const segments = pointer.split("/").slice(1);
  return segments.map((segment) => segment.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** Returns the fields that the operations set, in the format of {@link WriteHow.sets}. */
function setBy(operations: readonly JsonPatchOperation[]): JsonObject {
  const sets: MutableJsonObject = {};
  for (const { op, path } of operations) {
    if (op === "test" || op === "remove") continue;
    const names = membersOf(path);
    let at = sets;
    for (const [index, name] of names.entries()) {
      const isLast = index === names.length - 1;
      const below = isLast ? true : (getMember(at, name) ?? {});
      setMember(at, name, below);
      if (!isJsonObject(below)) break; // set as a whole, perhaps by an operation before
      at = below;
    }
  }
  return sets;
}

const operationMembers: ReadonlySet<string> = new Set(["op", "path", "from", "value"]);

/** Go does not report duplicates of unknown fields. */
function isKnownInOperation(path: string): boolean {
  const [, name] = /^\[\d+\]\.([^.[]*)/.exec(path) ?? [];
  return name === undefined || operationMembers.has(name);
}

function unknownInOperations(operations: JsonArray): string[] {
  return operations.flatMap((operation, index) =>
    Object.keys(isJsonObject(operation) ? operation : {})
      .filter((name) => !operationMembers.has(name))
      .map((name) => `unknown field "[${index}].${name}"`),
  );
}

/** Returns Go's decoding error for the first field with the wrong type. */
function operationMismatch(operations: JsonArray): string | undefined {
  for (const operation of operations) {
    if (operation === null) continue;
    if (!isJsonObject(operation)) return cannotUnmarshal(operation, "handlers.jsonPatchOp");
    for (const name of Object.keys(operation)) {
      const member = getMember(operation, name) ?? null;
      if (name === "value" || !operationMembers.has(name) || member === null || typeof member === "string") continue;
      return `json: cannot unmarshal ${goKind(member)} into Go struct field jsonPatchOp.${name} of type string`;
    }
  }
  return undefined;
}

/** Maps patch errors to 400 if the patch is malformed, or to Kubernetes' terse 422 if it cannot be applied. */
function patchErrors<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    if (error.kind === "malformed") throw badRequest(`error decoding patch: ${error.message}`);
    throw new ApiStatusError(failure("Invalid", "the server rejected our request due to an error in our request", {}), {
      cause: error,
    });
  }
}

function readMergePatchBody(text: string): ReadPatch {
  const { value, duplicates } = parsePatch(text);
  if (value === null) throw badRequest("Invalid JSON Patch");
  if (!isJsonObject(value)) throw badRequest(`error decoding patch: ${cannotUnmarshal(value, goType({}))}`);
  return {
    apply: (current) => sortedWhereMerged(mergePatch(current, value, { lenient: true }), value),
    source: "body",
    quote: (patched) => wireJson(patched),
    sets: value,
    problems: duplicates.map(duplicateField),
  };
}

/** Go decodes the objects that a merge patch touches into maps, which sorts their keys. Others keep their order. */
function sortedWhereMerged(patched: JsonValue, patch: JsonValue): JsonValue {
  if (!isJsonObject(patched) || !isJsonObject(patch)) return patched;
  const sorted: MutableJsonObject = {};
  for (const name of Object.keys(patched).sort(byCodeUnit)) {
    setMember(sorted, name, sortedWhereMerged(getMember(patched, name) ?? null, getMember(patch, name) ?? null));
  }
  return sorted;
}

/** Parses a strategic merge patch for a built-in type, or for `untypedKind`. */
export function readStrategicMergePatch(text: string, message: string): ReadPatch {
  const { value, duplicates } = parsePatch(text, "");
  if (value !== null && !isJsonObject(value)) {
    throw badRequest(cannotUnmarshal(value, goType({})));
  }
  const patch = value ?? {};
  return {
    apply: (current, budget) => strategicMergePatch(current, patch, message, budget),
    source: "patch",
    quote: (_patched, before) => formatGoValue(remainderOf(patch, before)),
    sets: patch,
    problems: duplicates.map(duplicateField),
  };
}
