import { isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";
import { appliedFields } from "./applied-fields.ts";
import { FIELD, type FieldSet, intersectFields, isEmptyFieldSet, isMember, type MutableFieldSet, subtractFields, unionFields, unionOfAll } from "./field-set.ts";
import { type FieldType, granularList, granularMap } from "./field-type.ts";
import { identifyItems } from "./list-items.ts";

/**
 * Removes the fields that a manager applied last time and that nobody owns now. Defaults and other managers' fields inside a
 * list item are removed with the item. A map or list that loses everything becomes null.
 *
 * @param owners the current fields of every manager, including the one that applies
 * @see Kubernetes, prune in structured-merge-diff's merge/update.go
 */
export function giveUpFields(value: JsonValue, last: FieldSet, owners: readonly FieldSet[], type: FieldType): JsonValue {
  const fieldsOf = (object: JsonValue): FieldSet => withParents(appliedFields(object, type), type);
  const fieldsWithout = (removed: FieldSet): FieldSet => fieldsOf(without(value, removed, type));
  const [all, previous, owned] = [fieldsOf(value), withParents(last, type), withParents(unionOfAll(owners), type)];
  const unowned = subtractFields(all, unionFields(fieldsWithout(previous), owned));
  // A parent that has no field left without the unowned ones is lost too.
  const lost = subtractFields(all, fieldsWithout(unowned));
  return without(value, intersectFields(lost, previous), type);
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
