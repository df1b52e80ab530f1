import { defineFunction, type FunctionDefinition } from "../function.ts";
import {
  Duration,
  type EntryMap,
  EvaluationError,
  formatValue,
  ItemList,
  List,
  Mapping,
  Optional,
  type Result,
  Unsigned,
  type Value,
} from "../value.ts";

/** Whether `value` is its type's zero value. */
function isZero(value: Value): boolean {
  if (value instanceof Unsigned) return value.value === 0n;
  if (value instanceof Duration) return value.nanoseconds === 0n;
  if (value instanceof List || value instanceof Mapping) return value.size === 0;
  if (value instanceof Uint8Array) return value.length === 0;
  return value === null || value === false || value === 0n || value === 0 || value === "";
}

function unwrap(list: List): Result {
  const values: Value[] = [];
  for (const item of list) {
    if (!(item instanceof Optional)) return new EvaluationError(`value ${formatValue(item)} is not optional`);
    if (item.value !== undefined) values.push(item.value);
  }
  return new ItemList(values);
}

function itemAt(list: List, index: number): Result {
  if (list.size === 0) return Optional.none;
  const item = list.at(index);
  return item instanceof EvaluationError ? item : new Optional(item);
}

/** `or` and `orValue` short-circuit, so they only declare their signatures here. The planner implements them. */
export const optionals: readonly FunctionDefinition[] = [
  defineFunction("optional.of", { "(V) optional(V)": (value: Value) => new Optional(value) }),
  defineFunction("optional.ofNonZeroValue", {
    "(V) optional(V)": (value: Value) => (isZero(value) ? Optional.none : new Optional(value)),
  }),
  defineFunction("optional.none", { "() optional(V)": () => Optional.none }),
  defineFunction("value", {
    "optional(V).() V": ({ value }: Optional) => value ?? new EvaluationError("optional.none() dereference"),
  }),
  defineFunction("hasValue", { "optional(V).() bool": ({ value }: Optional) => value !== undefined }),
  defineFunction("or", { "optional(V).(optional(V)) optional(V)": (value: Value) => value }),
  defineFunction("orValue", { "optional(V).(V) V": (value: Value) => value }),
  defineFunction("_?._", { "(dyn, string) optional(V)": (value: Value) => value }),
  defineFunction("_[?_]", {
    "(list(V), int) optional(V)": (value: Value) => value,
    "(optional(list(V)), int) optional(V)": (value: Value) => value,
    "(map(K, V), K) optional(V)": (value: Value) => value,
    "(optional(map(K, V)), K) optional(V)": (value: Value) => value,
  }),
  defineFunction("first", { "list(V).() optional(V)": (list: List) => itemAt(list, 0) }),
  defineFunction("last", { "list(V).() optional(V)": (list: List) => itemAt(list, list.size - 1) }),
  defineFunction("optional.unwrap", { "(list(optional(V))) list(V)": unwrap }),
  defineFunction("unwrapOpt", { "list(optional(V)).() list(V)": unwrap }),
];

/** Internal functions used by `transformMap` and `transformMapEntry`. */
export const mapBuilders: readonly FunctionDefinition[] = [
  defineFunction("cel.@mapInsert", {
    "(map(K, V), K, V) map(K, V)": (map: EntryMap, key: Value, value: Value) => insert(map, [[key, value]]),
    "(map(K, V), map(K, V)) map(K, V)": (map: EntryMap, added: Mapping) => insert(map, added),
  }),
];

/** Mutates `map`, which is safe because it is the macro's private accumulator. */
function insert(map: EntryMap, entries: Iterable<readonly [Value, Result]>): Result {
  for (const [key, value] of entries) {
    if (map.find(key) !== undefined)
      return new EvaluationError(`insert failed: key ${formatValue(key)} already exists`);
    map.set(key, value);
  }
  return map;
}
