/** Which items of two lists without keys are compared with each other. */
import { type JsonArray, type JsonValue, jsonEquals } from "../json/json.ts";

export interface ItemPair {
  readonly before: JsonValue | undefined;
  readonly after: JsonValue | undefined;
  /** In the later list, or in the earlier one for a removed item. */
  readonly index: number;
}

/** The search for equal items is quadratic. */
const maxComparisons = 250_000;

/** `left` and `right` are the indexes of the first items. */
export function pairByPosition(before: JsonArray, after: JsonArray, left = 0, right = 0): readonly ItemPair[] {
  return Array.from({ length: Math.max(before.length, after.length) }, (_, index) => ({
    before: before[index],
    after: after[index],
    index: index + (index < after.length ? right : left),
  }));
}

/** Skips the items that have only shifted, and pairs those between them by position, if that leaves fewer pairs. */
export function pairAroundEqualItems(before: JsonArray, after: JsonArray): readonly ItemPair[] {
  const plain = pairByPosition(before, after).filter((pair) => !jsonEquals(pair.before, pair.after));
  if (plain.length < 2 || before.length * after.length > maxComparisons) return plain;
  const pairs: ItemPair[] = [];
  let [left, right] = [0, 0];
  while (left < before.length || right < after.length) {
    const [gone, added] = nearestEqual(before.slice(left), after.slice(right));
    pairs.push(...pairByPosition(before.slice(left, left + gone), after.slice(right, right + added), left, right));
    [left, right] = [left + gone + 1, right + added + 1];
  }
  return pairs.length < plain.length ? pairs : plain;
}

/** The indexes of the two equal items that are nearest to the start, or else the lengths. */
function nearestEqual(before: JsonArray, after: JsonArray): readonly [number, number] {
  for (let sum = 0; sum < before.length + after.length; sum += 1) {
    for (let left = Math.max(0, sum - after.length + 1); left <= sum && left < before.length; left += 1) {
      if (jsonEquals(before[left], after[sum - left])) return [left, sum - left];
    }
  }
  return [before.length, after.length];
}
