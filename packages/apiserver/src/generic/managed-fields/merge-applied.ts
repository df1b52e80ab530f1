import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";
import { type FieldType, granularList, granularMap, type ListType, type MapType } from "./field-type.ts";
import { haveSameItems, identifyItems, itemsByElement } from "./list-items.ts";

/**
 * `live` with what `applied` says. Nothing is removed. Parts that stay the same are shared, up to `live` itself.
 *
 * Lists that are not atomic keep the order of `applied`; other items stay where they are among their neighbours.
 */
export function mergeApplied(live: JsonValue | undefined, applied: JsonValue | undefined, type: FieldType): JsonValue {
  if (applied === undefined || live === undefined) return applied ?? live ?? null;
  const map = granularMap(type, applied);
  if (map !== undefined) {
    const old = isJsonObject(live) ? live : {};
    if (isJsonObject(applied) && Object.keys(applied).length > 0) return mergeMembers(old, applied, map);
    // Null and {} leave alone what they do not mention.
    if (Object.keys(old).length > 0) return live;
  }
  const list = granularList(type, applied);
  if (list !== undefined) {
    const old = isJsonArray(live) ? live : [];
    if (isJsonArray(applied) && applied.length > 0) return mergeItems(old, applied, list);
    if (old.length > 0) return live;
  }
  return jsonEquals(live, applied) ? live : applied;
}

function mergeMembers(live: JsonObject, applied: JsonObject, map: MapType): JsonObject {
  let merged: MutableJsonObject | undefined;
  for (const name of Object.keys(applied)) {
    const member = applied[name];
    const old = getMember(live, name);
    const field = member === undefined || member === old ? undefined : map.field(name);
    if (field === undefined) continue;
    const next = mergeApplied(old, member, field.type);
    if (next === old) continue;
    merged ??= { ...live };
    setMember(merged, name, next);
  }
  return merged ?? live;
}

function mergeItems(live: JsonArray, applied: JsonArray, list: ListType): JsonArray {
  const isSame = haveSameItems(applied, live, list);
  const merged = isSame
    ? applied.map((item, index) => mergeApplied(live[index], item, list.items))
    : arrangeItems(live, applied, list);
  const isUnchanged = merged.length === live.length && merged.every((item, index) => item === live[index]);
  return isUnchanged ? live : merged;
}

interface Item {
  readonly element: string;
  readonly value: JsonValue;
}

function readItems(items: JsonArray, list: ListType): Item[] {
  const { elements } = identifyItems(items, list);
  return items.flatMap((value, index) => {
    const element = elements[index];
    return typeof element === "string" ? [{ element, value }] : [];
  });
}

/** Gives every item a position on the scale of the live list, and sorts by it. Items that are not applied keep theirs. */
function arrangeItems(live: JsonArray, applied: JsonArray, list: ListType): JsonArray {
  const [old, next] = [readItems(live, list), readItems(applied, list)];
  const named = new Set(next.map(({ element }) => element));
  const oldValues = itemsByElement(live, list);
  const positions = positionsOf(next, old, named);
  const others = old.flatMap(({ element, value }, position) => (named.has(element) ? [] : [{ value, position }]));
  const own = next.map(({ element, value }, index) => {
    const matches = oldValues.get(element) ?? [];
    // Duplicates are not merged: the applied item takes their place.
    const merged = mergeApplied(matches.length > 1 ? null : matches[0], value, list.items);
    return { value: merged, position: positions[index] ?? old.length };
  });
  return [...others, ...own].sort((a, b) => a.position - b.position).map(({ value }) => value);
}

/**
 * The position of each applied item. Positions never decrease, so the applied order holds:
 *
 * - An item that exists keeps its position. If that would break the order, it goes to the end.
 * - A new item stands directly before the next item that exists.
 * - New items after the last of those fill the places that duplicates leave, and then go to the end.
 */
function positionsOf(applied: readonly Item[], live: readonly Item[], named: ReadonlySet<string>): number[] {
  const elements = live.map(({ element }) => element);
  const existing = new Set(elements);
  const positions: number[] = [];
  let free = 0;
  for (const [index, { element }] of applied.entries()) {
    if (!existing.has(element)) continue;
    const found = elements.indexOf(element, free);
    const position = found === -1 ? live.length : found;
    while (positions.length <= index) positions.push(position);
    free = position + 1;
  }
  const spare = elements.flatMap((element, position) => (position >= free && named.has(element) ? [position] : []));
  return applied.map((_, index) => positions[index] ?? spare[index - positions.length] ?? live.length);
}
