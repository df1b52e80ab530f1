import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";

/** A value from a flattened List (or a non-List value itself), with its path. */
export interface ListedValue {
  readonly value: JsonValue;
  /** Relative to the flattened value, such as `["items", 0]`. */
  readonly path: readonly (string | number)[];
}

/**
 * Recursively flattens a List into its items. Any other value is returned as the only item. As in kubectl, a List has a
 * kind ending in `List` and an `items` field; null `items` means empty.
 */
export function openList(value: JsonValue): JsonValue[] {
  return openListAt(value).map((each) => each.value);
}

/** Like {@link openList}, but includes each item's path. `start` is the path of `value`. */
export function openListAt(value: JsonValue, start: ListedValue["path"] = []): ListedValue[] {
  const opened: ListedValue[] = [];
  const open = (each: ListedValue): void => {
    const items = isJsonObject(each.value) ? itemsOf(each.value) : undefined;
    if (items === undefined) opened.push(each);
    else for (const [index, item] of items.entries()) open({ value: item, path: [...each.path, "items", index] });
  };
  open({ value, path: start });
  return opened;
}

/** Returns `undefined` if the object is not a List. */
function itemsOf(object: JsonObject): readonly JsonValue[] | undefined {
  const kind = getMember(object, "kind");
  const items = getMember(object, "items");
  if (typeof kind !== "string" || !kind.endsWith("List")) return undefined;
  if (items === null) return [];
  return isJsonArray(items) ? items : undefined;
}
