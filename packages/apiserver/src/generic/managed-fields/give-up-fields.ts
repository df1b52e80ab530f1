import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, textAt } from "@slipway/objects";
import { appliedFields } from "./applied-fields.ts";
import type { InVersion } from "./converting-field-manager.ts";
import { type FieldSet, isEmptyFieldSet, isMember, unionFields, unionOfAll } from "./field-set.ts";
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
 */
export function giveUpFields(
  object: JsonObject,
  last: Owned,
  owners: readonly Owned[],
  { typeOf, convert }: Versions,
): JsonObject {
  const type = typeOf(last.apiVersion);
  const whole = convert(object, last.apiVersion);
  const ownedIn = (apiVersion: string): FieldSet =>
    unionOfAll(owners.filter((each) => each.apiVersion === apiVersion).map(({ fields }) => fields));
  // A conversion webhook needs a name.
  const convertPart = (value: JsonValue, apiVersion: string): JsonObject => {
    const part = isJsonObject(value) ? value : {};
    const metadata = isJsonObject(part.metadata) ? part.metadata : { name: textAt(object, "metadata", "name") };
    return convert({ ...part, metadata }, apiVersion);
  };

  let held = ownedIn(last.apiVersion);
  let rest = release(whole, type, last.fields, held);
  for (const apiVersion of new Set(owners.map((each) => each.apiVersion))) {
    if (apiVersion === last.apiVersion || rest === whole) continue;
    // Paths cannot be converted, but an object can: what these owners hold shows in one that has their fields.
    const theirType = typeOf(apiVersion);
    const wanted = unionFields(ownedIn(apiVersion), appliedFields(convertPart(rest, apiVersion), theirType));
    const sample = select(convert(object, apiVersion), theirType, wanted);
    held = unionFields(held, appliedFields(convertPart(sample, last.apiVersion), type));
    rest = release(whole, type, last.fields, held);
  }
  return rest === whole ? object : convertPart(rest, String(object.apiVersion));
}

/** A member of a map, or an item of a list. */
interface Child {
  readonly value: JsonValue;
  readonly element: string;
  readonly type: FieldType;
  readonly isDeclared: boolean;
}

/** A field of the schema belongs to whoever owns anything in it. Items and free keys are owned in their own right. */
function covers(set: FieldSet | undefined, { element, isDeclared }: Child): boolean {
  const node = set?.[element];
  return node !== undefined && (isDeclared || isMember(node));
}

/** `value` without what `given` covers and `held` does not. */
function release(value: JsonValue, type: FieldType, given: FieldSet, held: FieldSet | undefined): JsonValue {
  if (isEmptyFieldSet(given)) return value;
  return mapChildren(value, type, (child) => {
    const inside = given[child.element];
    if (inside === undefined) return child.value;
    if (covers(given, child) && !covers(held, child)) return undefined;
    return release(child.value, child.type, inside, held?.[child.element]);
  });
}

/** The part of `value` that `wanted` covers. */
function select(value: JsonValue, type: FieldType, wanted: FieldSet | undefined): JsonValue {
  return mapChildren(value, type, (child) =>
    covers(wanted, child) ? select(child.value, child.type, wanted?.[child.element]) : undefined,
  );
}

/** Drops the children for which `change` returns `undefined`. Returns `value` itself if no child changes. */
function mapChildren(value: JsonValue, type: FieldType, change: (child: Child) => JsonValue | undefined): JsonValue {
  let isChanged = false;
  const visit = (child: Child): JsonValue[] => {
    const next = change(child);
    isChanged ||= next !== child.value;
    return next === undefined ? [] : [next];
  };
  const [map, list] = [granularMap(type, value), granularList(type, value)];
  if (map !== undefined && isJsonObject(value)) {
    const members = Object.entries(value).flatMap(([name, member]) => {
      if (member === undefined) return [];
      const field = map.field(name);
      return (field === undefined ? [member] : visit({ ...field, value: member })).map((kept) => [name, kept]);
    });
    if (isChanged) return members.length === 0 ? null : Object.fromEntries(members);
  } else if (list !== undefined && isJsonArray(value)) {
    const { elements } = identifyItems(value, list);
    const items = value.flatMap((item, index) =>
      visit({ value: item, element: String(elements[index]), type: list.items, isDeclared: false }),
    );
    if (isChanged) return items.length === 0 ? null : items;
  }
  return value;
}
