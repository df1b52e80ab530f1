import {
  byCodeUnit,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from "@slipway/objects";
import type { IdentifiedItems, ItemProblem, ListType } from "./field-type.ts";
import { keyElement, valueElement } from "./path-element.ts";

/** What identifies the items of a list that is not atomic. */
export function identifyItems(items: JsonArray, list: ListType): IdentifiedItems {
  const known = list.identified.get(items);
  if (known !== undefined) return known;
  const elements = items.map((item) => identifyItem(item, list));
  // Problems are objects, each different from all others.
  const hasProblem = elements.some((element) => typeof element !== "string");
  const identified = { elements, isUnique: !hasProblem && new Set(elements).size === items.length };
  list.identified.set(items, identified);
  return identified;
}

/**
 * Whether both lists have the same keys in the same order, each of them once. If so, `other` shares the path elements of
 * `items`, which are expensive to build.
 */
export function haveSameItems(items: JsonArray, other: JsonArray, list: ListType): boolean {
  const identified = identifyItems(items, list);
  if (!identified.isUnique || items.length !== other.length) return false;
  if (!items.every((item, index) => hasSameKeys(item, other[index], list))) return false;
  list.identified.set(other, identified);
  return true;
}

function hasSameKeys(item: JsonValue, other: JsonValue | undefined, list: ListType): boolean {
  if (item === other) return true;
  if (!isJsonObject(item) || !isJsonObject(other)) return false;
  return list.keys.every((name) => jsonEquals(keyOf(item, name, list), keyOf(other, name, list)));
}

function keyOf(item: JsonObject, name: string, list: ListType): JsonValue | undefined {
  const own = getMember(item, name);
  return own === undefined ? list.defaultOf(name) : own;
}

/** The path element of one item. */
export function identifyItem(item: JsonValue, list: ListType): string | ItemProblem {
  return list.keys.length > 0 ? identifyByKeys(item, list) : identifyByValue(item);
}

function identifyByKeys(item: JsonValue, list: ListType): string | ItemProblem {
  if (item === null) return { problem: "associative list with keys may not have a null element" };
  if (!isJsonObject(item)) return { problem: "associative list with keys may not have non-map elements" };
  const keys: [string, JsonValue][] = [];
  for (const name of list.keys) {
    const value = keyOf(item, name, list);
    if (value !== undefined) keys.push([name, value]);
  }
  if (keys.length === 0) {
    const names = list.keys.map((key) => JSON.stringify(key)).join(" ");
    return {
      problem:
        `associative list with keys has an element that omits all key fields [${names}] ` +
        "(and doesn't have default values for any key fields)",
    };
  }
  if (keys.length > 1) keys.sort(([a], [b]) => byCodeUnit(a, b));
  return keyElement(keys);
}

function identifyByValue(item: JsonValue): string | ItemProblem {
  if (item === null) return { problem: "associative list without keys has an element that's an explicit null" };
  if (isJsonArray(item)) return { problem: "not supported: associative list with lists as elements" };
  if (isJsonObject(item)) return { problem: "associative list without keys has an element that's a map type" };
  return valueElement(item);
}

/** Items by their path elements, in the order of the list. Those with the same element stand together. */
export function itemsByElement(items: JsonArray, list: ListType): ReadonlyMap<string, JsonArray> {
  const { elements } = identifyItems(items, list);
  const found = new Map<string, JsonValue[]>();
  for (const [index, item] of items.entries()) {
    const element = elements[index];
    if (typeof element !== "string") continue;
    const others = found.get(element);
    if (others === undefined) found.set(element, [item]);
    else others.push(item);
  }
  return found;
}
