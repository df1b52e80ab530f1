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
    : interleaveItems(live, applied, list);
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

/** Kubernetes' own algorithm, step by step: where items of both lists alternate, its result is not the obvious one. */
function interleaveItems(live: JsonArray, applied: JsonArray, list: ListType): JsonArray {
  const old = readItems(live, list);
  const next = readItems(applied, list);
  const oldItems = itemsByElement(live, list);
  const nextItems = new Map(next.map(({ element, value }) => [element, value]));
  const shared = next.filter(({ element }) => oldItems.has(element)).map(({ element }) => element);
  const mergeItem = (element: string): JsonValue => {
    const [value, ...duplicates] = oldItems.get(element) ?? [];
    // Duplicates are not merged: the applied item takes their place.
    return mergeApplied(duplicates.length > 0 ? null : value, nextItems.get(element), list.items);
  };

  const merged: JsonValue[] = [];
  const done = new Set<string>();
  let nextShared = shared.shift();
  let oldIndex = 0;
  let nextIndex = 0;
  while (oldIndex < old.length || nextIndex < next.length) {
    const left = old[oldIndex];
    const right = next[nextIndex];
    if (left !== undefined && right !== undefined) {
      if (left.element === right.element) {
        merged.push(mergeItem(left.element));
        done.add(left.element);
        oldIndex += 1;
        nextIndex += 1;
        nextShared = shared.shift();
        continue;
      }
      if (nextItems.has(left.element) && nextShared !== undefined && nextShared !== left.element) {
        // It is in both lists, but others come first.
        oldIndex += 1;
        continue;
      }
    }
    if (left !== undefined) {
      if (!nextItems.has(left.element)) {
        merged.push(left.value);
        oldIndex += 1;
        continue;
      }
      if (done.has(left.element)) oldIndex += 1;
    }
    if (right !== undefined) {
      merged.push(mergeItem(right.element));
      done.add(right.element);
      nextIndex += 1;
      if (nextShared === right.element) nextShared = shared.shift();
    }
  }
  return merged;
}
