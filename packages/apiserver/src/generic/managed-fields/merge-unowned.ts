import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import type { FieldType } from "./field-type.ts";
import { mergeApplied } from "./merge-applied.ts";
import { formatElement } from "./path-element.ts";
import { describeTypeProblems } from "./type-problems.ts";

/** Why a policy cannot merge something into an object, in Kubernetes' words. */
export class MergeError extends Error {}

/**
 * `live` with what a policy says. Nobody comes to own it, so nothing may be named that has one owner as a whole: what stood
 * there before would be lost.
 *
 * @throws {MergeError}
 */
export function mergeUnowned(live: JsonObject, patch: JsonObject, type: FieldType): JsonObject {
  const problems = describeTypeProblems(withShownNulls(patch), type);
  if (problems !== undefined) throw new MergeError(`failed to convert patch object to typed object: ${problems}`);
  const atomic = findAtomic(patch, type);
  if (atomic.length > 0) {
    const rule = "may not mutate atomic arrays, maps or structs";
    throw new MergeError(`invalid ApplyConfiguration: ${rule}: ${atomic.join(", ")}`);
  }
  return mergeApplied(live, patch, type) as JsonObject;
}

/** A null that an expression makes is a value of its own, which fits no type. */
function withShownNulls(value: JsonValue): JsonValue {
  if (value === null) return "NULL_VALUE";
  if (isJsonArray(value)) return value.map(withShownNulls);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, withShownNulls(member ?? null)]));
}

/** The paths in `value` that have one owner as a whole. */
function findAtomic(value: JsonValue, { list, map }: FieldType, path = ""): readonly string[] {
  if (isJsonObject(value) && map !== undefined) {
    const below = Object.entries(value).flatMap(([name, member]) => {
      const field = map.field(name);
      if (field === undefined || !field.isDeclared) return [];
      return findAtomic(member ?? null, field.type, path + formatElement(field.element));
    });
    return map.isAtomic ? [path, ...below] : below;
  }
  if (!isJsonArray(value) || list === undefined) return [];
  const below = value.flatMap((item, index) => findAtomic(item, list.items, `${path}[${index}]`));
  return list.isAtomic ? [path, ...below] : below;
}
