import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from "@slipway/objects";
import { FIELD, type FieldSet, type MutableFieldSet, NO_FIELDS, unionNodes } from "./field-set.ts";
import { type FieldType, granularList, granularMap, type ListType, type MapType, shapeOf } from "./field-type.ts";
import { haveSameItems, identifyItems, itemsByElement } from "./list-items.ts";

/** How two versions of an object differ. */
export interface FieldChanges {
  /** Fields that are new or have another value. */
  readonly written: FieldSet;
  readonly removed: FieldSet;
}

/** Nodes for one path; absent where nothing changed. */
interface Difference {
  readonly written?: FieldSet | undefined;
  readonly removed?: FieldSet | undefined;
}

/** What changed from `before` to `after`, by the fields that can have owners of their own. */
export function compareFields(before: JsonValue, after: JsonValue, type: FieldType): FieldChanges {
  const { written = NO_FIELDS, removed = NO_FIELDS } = compare(before, after, type) ?? {};
  return { written, removed };
}

function compare(before: JsonValue | undefined, after: JsonValue | undefined, type: FieldType): Difference | undefined {
  if (before === after) return undefined;
  if (before === undefined) return after === undefined ? undefined : { written: allFields(after, type) };
  if (after === undefined) return { removed: allFields(before, type) };
  const difference = compareAs(after, before, after, type);
  if (shapeOf(type, before) === shapeOf(type, after)) return difference;
  // A list that became an object, say: what it had is gone, and the object is new.
  const former = compareAs(before, before, after, type);
  return {
    written: unionNodes(former?.written, difference?.written),
    removed: unionNodes(former?.removed, difference?.removed),
  };
}

/** @param model the value whose shape decides how both are compared */
function compareAs(model: JsonValue, before: JsonValue, after: JsonValue, type: FieldType): Difference | undefined {
  const map = granularMap(type, model);
  if (map !== undefined) {
    const old = isJsonObject(before) ? before : {};
    const next = isJsonObject(after) ? after : {};
    if (Object.keys(old).length > 0 || Object.keys(next).length > 0) return compareMembers(old, next, map);
  }
  const list = granularList(type, model);
  if (list !== undefined) {
    const old = isJsonArray(before) ? before : [];
    const next = isJsonArray(after) ? after : [];
    if (old.length > 0 || next.length > 0) return compareItems(old, next, list);
  }
  return jsonEquals(before, after) ? undefined : { written: FIELD };
}

/** Collects the differences below one node. */
class Differences implements Difference {
  written: MutableFieldSet | undefined;
  removed: MutableFieldSet | undefined;

  add(element: string, { written, removed }: Difference): void {
    if (written !== undefined) {
      this.written ??= {};
      this.written[element] = written;
    }
    if (removed !== undefined) {
      this.removed ??= {};
      this.removed[element] = removed;
    }
  }
}

function compareMembers(before: JsonObject, after: JsonObject, map: MapType): Difference | undefined {
  let differences: Differences | undefined;
  const add = (name: string, old: JsonValue | undefined, next: JsonValue | undefined): void => {
    const field = old === next ? undefined : map.field(name);
    const difference = field === undefined ? undefined : compare(old, next, field.type);
    if (field === undefined || difference === undefined) return;
    differences ??= new Differences();
    differences.add(field.element, difference);
  };
  for (const name of Object.keys(after)) add(name, getMember(before, name), after[name]);
  for (const name of Object.keys(before)) {
    if (getMember(after, name) === undefined) add(name, before[name], undefined);
  }
  return differences;
}

function compareItems(before: JsonArray, after: JsonArray, list: ListType): Difference | undefined {
  let differences: Differences | undefined;
  const add = (element: string, difference: Difference | undefined): void => {
    if (difference === undefined) return;
    differences ??= new Differences();
    differences.add(element, difference);
  };
  if (haveSameItems(before, after, list)) {
    for (const [index, element] of identifyItems(after, list).elements.entries()) {
      if (typeof element === "string") add(element, compare(before[index], after[index], list.items));
    }
    return differences;
  }
  const old = itemsByElement(before, list);
  const next = itemsByElement(after, list);
  for (const element of new Set([...next.keys(), ...old.keys()])) {
    add(element, compareItem(old.get(element) ?? [], next.get(element) ?? [], list.items));
  }
  return differences;
}

/** Several items with the same path element count as a whole that has no fields. */
function compareItem(before: JsonArray, after: JsonArray, type: FieldType): Difference | undefined {
  if (before.length <= 1 && after.length <= 1) return compare(before[0], after[0], type);
  if (before.length > 1 && after.length > 1) return jsonEquals(before, after) ? undefined : { written: FIELD };
  if (before.length > 1) return { ...compare(undefined, after[0], type), removed: FIELD };
  return { ...compare(before[0], undefined, type), written: FIELD };
}

/** The path that leads to `value` and all below: what changes when it comes or goes. */
function allFields(value: JsonValue, type: FieldType): FieldSet {
  const map = granularMap(type, value);
  const list = granularList(type, value);
  const node: MutableFieldSet = { ".": FIELD };
  let isEmpty = true;
  if (map !== undefined && isJsonObject(value)) {
    for (const name of Object.keys(value)) {
      const member = value[name];
      const field = member === undefined ? undefined : map.field(name);
      if (member === undefined || field === undefined) continue;
      node[field.element] = allFields(member, field.type);
      isEmpty = false;
    }
  }
  if (list !== undefined && isJsonArray(value)) {
    const { elements, isUnique } = identifyItems(value, list);
    if (isUnique) {
      for (const [index, element] of elements.entries()) {
        if (typeof element === "string") node[element] = allFields(value[index] ?? null, list.items);
      }
      isEmpty = value.length === 0;
    } else {
      for (const [element, [item = null, ...duplicates]] of itemsByElement(value, list)) {
        node[element] = duplicates.length > 0 ? FIELD : allFields(item, list.items);
        isEmpty = false;
      }
    }
  }
  return isEmpty ? FIELD : node;
}
