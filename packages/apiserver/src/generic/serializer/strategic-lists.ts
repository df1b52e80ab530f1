/** The lists of a strategic merge patch: how items are told apart, what a patch asks of them, and where they end up. */
import {
  ApiStatusError,
  failure,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  shorten,
  unclassified,
} from "@slipway/objects";
import { formatGoValue, goType } from "@slipway/objects/go";

export const directive = "$patch";

/** Limits error messages, which can quote entire lists from the patch. */
const maxMessageLength = 5_000;

/** kube-apiserver reports unclassified errors as internal errors. */
export function failed(message: string): ApiStatusError {
  return unclassified(shorten(message, maxMessageLength));
}

export function wrongType(expected: string, actual: JsonValue): ApiStatusError {
  return failed(`expected a ${expected}, but received a ${goType(actual)}`);
}

export function unknownDirective(item: JsonObject): ApiStatusError {
  const value = directiveOf(item) ?? null;
  const shown = typeof value === "string" ? value : `%!s(${goType(value)}=${formatGoValue(value)})`;
  return failed(`unknown patch type: ${shown} in map: ${formatGoValue(item)}`);
}

export function directiveOf(value: JsonValue): JsonValue | undefined {
  return isJsonObject(value) ? getMember(value, directive) : undefined;
}

/** What tells an item from the others in its list. */
export type Identify = (item: JsonValue) => JsonValue;

/** Without a merge key, an item is its own identity. */
export function identifyBy(mergeKey: string | undefined): Identify {
  if (mergeKey === undefined) return (item) => item;
  return (item) => {
    if (!isJsonObject(item)) throw wrongType("map[string]interface {}", item);
    const value = getMember(item, mergeKey);
    if (value !== undefined) return value;
    throw failed(`map: ${formatGoValue(item)} does not contain declared merge key: ${mergeKey}`);
  };
}

/** Whether the items are objects. They must all have the same type and must not be lists. */
export function areObjects(original: JsonArray, patch: JsonArray): boolean {
  const types = new Set([...original, ...patch].map(goType));
  const [first] = original.length > 0 ? original : patch;
  if (first === undefined) throw failed("no elements in any of the given slices");
  if (isJsonArray(first)) {
    throw new ApiStatusError(failure("Invalid", "the server rejected our request due to an error in our request", {}));
  }
  if (first !== null && types.size === 1) return isJsonObject(first);
  throw failed(`list element types are not identical: ${formatGoValue([original, patch])}`);
}

/** The index at which each identity first occurs. */
export function placesOf(items: JsonArray, identify: Identify): Map<JsonValue, number> {
  const places = new Map<JsonValue, number>();
  for (const [index, id] of items.map(identify).entries()) if (!places.has(id)) places.set(id, index);
  return places;
}

/** The items of a patch that are data, and the identities that it deletes. */
export function readItems(patch: JsonArray, identify: Identify): { data: JsonArray; deleted: Set<JsonValue> } {
  const saying = (what: string | undefined): JsonArray => patch.filter((item) => directiveOf(item) === what);
  return { data: saying(undefined), deleted: new Set(saying("delete").map(identify)) };
}

/**
 * Whether `order` names the patch's items in their order, with any others in between. Deletions need not be named. Other
 * directives need not either, but must not follow the item that is named last.
 */
export function followsOrder(patch: JsonArray, order: JsonArray, mergeKey: string | undefined): boolean {
  if (order.length === 0) return true;
  const items = patch.filter((item) => mergeKey === undefined || directiveOf(item) !== "delete");
  if (items.length === 0) return true;
  const identify = identifyBy(mergeKey);
  const names = order.map(identify);
  let passed = 0;
  return items.every((item) => {
    if (directiveOf(item) !== undefined) return passed < names.length;
    passed = names.indexOf(identify(item), passed) + 1;
    return passed > 0;
  });
}

/**
 * Sorts items so that those in `wanted` have its order. Any other stays ahead of the first of them that it was ahead of in
 * `before`. Items that are in neither list come last, in reverse.
 */
export function arrange(items: JsonArray, wanted: JsonArray, before: JsonArray, identify: Identify): JsonArray {
  const [turns, places] = [placesOf(wanted, identify), placesOf(before, identify)];
  const present = new Set(items.map(identify));
  // A wanted item moves back to the furthest place that it or an earlier wanted item had.
  let furthest = -1;
  for (const id of turns.keys()) {
    if (!present.has(id)) continue;
    furthest = Math.max(furthest, places.get(id) ?? -1);
    places.set(id, furthest);
  }
  return items
    .map((item, index) => {
      const id = identify(item);
      return { item, place: places.get(id) ?? before.length + items.length - index, turn: turns.get(id) ?? 0 };
    })
    .sort((a, b) => a.place - b.place || a.turn - b.turn)
    .map(({ item }) => item);
}
