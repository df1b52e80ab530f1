import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { appliedFields } from "./applied-fields.ts";
import type { InVersion } from "./converting-field-manager.ts";
import {
  FIELD,
  type FieldSet,
  intersectFields,
  isEmptyFieldSet,
  isMember,
  type MutableFieldSet,
  subtractFields,
  unionFields,
  unionOfAll,
} from "./field-set.ts";
import { type FieldType, granularList, granularMap } from "./field-type.ts";
import { identifyItems } from "./list-items.ts";
import type { Manager } from "./managed-fields.ts";

type Owned = Pick<Manager, "apiVersion" | "fields">;

interface Versions {
  readonly typeOf: (apiVersion: string) => FieldType;
  readonly convert: InVersion;
}

/**
 * Removes the fields that a manager applied last time and that nobody owns now. Defaults and other managers' fields inside a
 * list item are removed with the item. A map or list that loses everything becomes null.
 *
 * @param owners the current fields of every manager, including the one that applies
 * @see Kubernetes, prune in structured-merge-diff's merge/update.go
 */
export function giveUpFields(
  object: JsonObject,
  last: Owned,
  owners: readonly Owned[],
  { typeOf, convert }: Versions,
): JsonObject {
  const type = typeOf(last.apiVersion);
  const merged = convert(object, last.apiVersion);
  const previous = withParents(last.fields, type);
  // A conversion webhook needs a name.
  const named = (value: JsonValue): JsonObject => {
    const rest = isJsonObject(value) ? value : {};
    return isJsonObject(rest.metadata) ? rest : { ...rest, metadata: { name: nameOf(object) } };
  };
  let pruned = without(merged, previous, type);
  // Put back what somebody owns, in the version in which they own it.
  for (const apiVersion of new Set([last, ...owners].map((each) => each.apiVersion))) {
    const [whole, ownType] = [convert(object, apiVersion), typeOf(apiVersion)];
    const owned = unionOfAll(owners.filter((each) => each.apiVersion === apiVersion).map(({ fields }) => fields));
    const kept = unionFields(fieldsOf(convert(named(pruned), apiVersion), ownType), withParents(owned, ownType));
    pruned = without(whole, subtractFields(fieldsOf(whole, ownType), kept), ownType);
  }
  // A parent that has no field left is lost too.
  const lost = subtractFields(fieldsOf(merged, type), fieldsOf(convert(named(pruned), last.apiVersion), type));
  const removed = intersectFields(lost, previous);
  return isEmptyFieldSet(removed) ? object : convert(named(without(merged, removed, type)), String(object.apiVersion));
}

function nameOf({ metadata }: JsonObject): JsonValue | undefined {
  return isJsonObject(metadata) ? metadata.name : undefined;
}

function fieldsOf(value: JsonValue, type: FieldType): FieldSet {
  return withParents(appliedFields(value, type), type);
}

/** Adds each field that the schema declares and that has a descendant in the set. */
function withParents(set: FieldSet, type: FieldType): FieldSet {
  const result: MutableFieldSet = { ...set };
  for (const [element, node = FIELD] of Object.entries(set)) {
    if (isEmptyFieldSet(node)) continue;
    const field = element.startsWith("f:") ? type.map?.field(element.slice(2)) : undefined;
    const inner = withParents(node, field?.type ?? type.list?.items ?? {});
    result[element] = field?.isDeclared ? { ".": FIELD, ...inner } : inner;
  }
  return result;
}

function without(value: JsonValue, removed: FieldSet, type: FieldType): JsonValue {
  if (isEmptyFieldSet(removed)) return value;
  const rest = (child: JsonValue, node: FieldSet | undefined, childType: FieldType = {}): JsonValue[] => {
    if (node === undefined) return [child];
    return isMember(node) ? [] : [without(child, node, childType)];
  };
  const map = granularMap(type, value);
  if (map !== undefined && isJsonObject(value)) {
    const members = Object.entries(value).flatMap(([name, member]) =>
      member === undefined ? [] : rest(member, removed[`f:${name}`], map.field(name)?.type).map((kept) => [name, kept]),
    );
    return members.length === 0 ? null : Object.fromEntries(members);
  }
  const list = granularList(type, value);
  if (list === undefined || !isJsonArray(value)) return value;
  const { elements } = identifyItems(value, list);
  const items = value.flatMap((item, index) => rest(item, removed[String(elements[index])], list.items));
  return items.length === 0 ? null : items;
}
