import { isJsonObject, type JsonValue } from "@slipway/objects";
import { FIELD, type FieldSet, isEmptyFieldSet, type MutableFieldSet } from "./field-set.ts";
import { isUnknownElement, normalizeElement } from "./path-element.ts";

/** Reads a FieldsV1 tree; `undefined` when it is malformed. A tree in normal form is the set. */
export function parseFieldSet(tree: JsonValue): FieldSet | undefined {
  const set = parseNode(tree);
  if (set?.["."] === undefined) return set;
  const { ".": _own, ...fields } = set;
  return fields;
}

function parseNode(tree: JsonValue): FieldSet | undefined {
  if (!isJsonObject(tree)) return undefined;
  const set: MutableFieldSet = {};
  let isNormal = true;
  let hasLongerPaths = false;
  for (const element of Object.keys(tree)) {
    const below = tree[element] ?? {};
    if (element === ".") {
      set["."] = FIELD;
      continue;
    }
    const normal = normalizeElement(element);
    const node = parseNode(below);
    if (normal === undefined && isUnknownElement(element)) {
      isNormal = false;
      continue;
    }
    if (normal === undefined || node === undefined) return undefined;
    if (normal !== element || node !== tree[element]) isNormal = false;
    set[normal] = node;
    hasLongerPaths = true;
  }
  if (!hasLongerPaths) return isEmptyFieldSet(tree as FieldSet) ? (tree as FieldSet) : FIELD;
  return isNormal ? (tree as FieldSet) : set;
}
