import {
  add,
  type CallEstimate,
  type Cost,
  type Estimate,
  exactly,
  LIST_COST,
  multiply,
  noOperand,
  PER_CHARACTER,
  scale,
  UNBOUNDED,
} from "../cost.ts";
import { defineFunction, defineOperator, type FunctionDefinition, type Implementation, lacks } from "../function.ts";
import {
  compare,
  Duration,
  EvaluationError,
  equal,
  ItemList,
  isError,
  List,
  Mapping,
  noSuchOverload,
  type Result,
  sizeOf,
  typeOf,
  Unsigned,
  type Value,
} from "../value.ts";
import { plus } from "./operators.ts";

const comparable = ["int", "uint", "double", "bool", "duration", "timestamp", "string", "bytes"];

/** The cost of one full traversal. */
const visitCost: Cost = {
  actual: ([value = null]) => countVisits(value),
  estimate: ([{ size, item } = noOperand]) => {
    if (item === undefined) return { cost: scale(size, PER_CHARACTER) };
    const isText = item.type.kind === "string" || item.type.kind === "bytes";
    return { cost: multiply(size, add(exactly(1), isText ? scale(item.size, PER_CHARACTER) : exactly(0))) };
  },
};

const utf8 = new TextEncoder();

/** Strings are charged by byte length and rounded down, so short ones are free. */
function countVisits(value: Result): number {
  if (typeof value === "string") return Math.trunc(utf8.encode(value).length * PER_CHARACTER);
  if (value instanceof Uint8Array) return Math.trunc(value.length * PER_CHARACTER);
  let visits = 0;
  if (value instanceof List) {
    for (const item of value) visits += countVisits(item);
    return visits;
  }
  if (!(value instanceof Mapping)) return 1;
  for (const [key, member] of value) visits += countVisits(key) + countVisits(member);
  return visits;
}

/** Builds one overload per supported item type. */
function forItems(
  types: readonly string[],
  signature: (type: string) => string,
  call: (type: string) => Implementation,
): Readonly<Record<string, Implementation>> {
  return Object.fromEntries(types.map((type) => [signature(type), call(type)]));
}

const zeros: Readonly<Record<string, Value>> = {
  int: 0n,
  uint: new Unsigned(0n),
  double: 0,
  duration: new Duration(0n),
};

function sum(list: List, zero: Value): Result {
  let total = zero;
  for (const item of list) {
    const next = isError(item) ? item : (plus(total, item) ?? noSuchOverload);
    if (isError(next)) return next;
    total = next;
  }
  return total;
}

/** Implements `min` and `max`. The first item wins a tie. */
function best(name: string, isBetter: (order: number) => boolean): (list: List) => Result {
  return (list) => {
    let found: Value | undefined;
    for (const item of list) {
      if (isError(item)) return item;
      if (found === undefined || isBetter(orderOf(item, found))) found = item;
    }
    return found ?? new EvaluationError(`${name} called on empty list`);
  };
}

/** Treats incomparable values as equal. */
function orderOf(a: Value, b: Value): number {
  const order = compare(a, b);
  return typeof order === "number" ? order : 0;
}

function isSorted(list: List): Result {
  let before: Value | undefined;
  for (const item of list) {
    if (isError(item)) return item;
    if (before !== undefined && orderOf(before, item) > 0) return false;
    before = item;
  }
  return true;
}

function indexOf(list: List, value: Value): bigint {
  for (let index = 0; index < list.size; index += 1) if (equal(list.at(index), value) === true) return BigInt(index);
  return -1n;
}

function lastIndexOf(list: List, value: Value): bigint {
  for (let index = list.size - 1; index >= 0; index -= 1) {
    if (equal(list.at(index), value) === true) return BigInt(index);
  }
  return -1n;
}

function slice(list: List, start: bigint, end: bigint): Result {
  const refuse = (why: string): EvaluationError => new EvaluationError(`cannot slice(${start}, ${end}), ${why}`);
  if (start < 0n || end < 0n) return refuse("negative indexes not supported");
  if (start > end) return refuse("start index must be less than or equal to end index");
  if (end > list.size) return refuse(`list is length ${list.size}`);
  return new ItemList(Array.from({ length: Number(end - start) }, (_, index) => list.at(Number(start) + index)));
}

function flatten(list: List, depth = 1n): Result {
  if (depth < 0n) return new EvaluationError("level must be non-negative");
  const items: Result[] = [];
  for (const item of list) {
    if (!(item instanceof List) || depth === 0n) items.push(item);
    else for (const inner of flatten(item, depth - 1n) as List) items.push(inner);
  }
  return new ItemList(items);
}

function cannotFlatten(value: Value, depth: Value | undefined): EvaluationError {
  const type = value instanceof Mapping ? "map(dyn, dyn)" : typeOf(value).name;
  return new EvaluationError(`no such overload: ${type}.flatten(${depth === undefined ? "" : typeOf(depth).name})`);
}

/** Sorts `list` by the corresponding items of `keys`. */
function sortByKeys(list: List, keys: List): Result {
  if (list.size !== keys.size) {
    const sizes = `${list.size} and ${keys.size} elements respectively`;
    return new EvaluationError(
      `@sortByAssociatedKeys() expected a list of the same size as the associated keys list, but got ${sizes}`,
    );
  }
  const pairs = Array.from(keys, (key, index) => [key, list.at(index)] as const);
  const first = pairs[0]?.[0] ?? null;
  if (isError(first)) return first;
  if (pairs.length > 0 && !comparable.includes(typeOf(first).kind)) {
    return new EvaluationError("list elements must be comparable");
  }
  if (pairs.some(([key]) => isError(key) || typeOf(key) !== typeOf(first))) {
    return new EvaluationError("list elements must have the same type");
  }
  return new ItemList(pairs.sort(([a], [b]) => orderOf(a as Value, b as Value)).map(([, item]) => item));
}

function distinct(list: List): List {
  const items: Result[] = [];
  for (const item of list) if (!items.some((seen) => equal(item, seen) === true)) items.push(item);
  return new ItemList(items);
}

/** A lazy list of the integers from 0 to `size - 1`. */
class Range extends List {
  readonly size: number;

  constructor(size: number) {
    super();
    this.size = size;
  }

  at(index: number): bigint {
    return BigInt(index);
  }
}

/** The cost of making a list: `size` items with `factor` steps for each. */
function newListCost(size: number, factor = 1): number {
  return Math.trunc(size * factor) + 1 + LIST_COST;
}

function estimateNewList(size: Estimate, factor = 1): CallEstimate {
  return { cost: add(scale(size, factor), exactly(1 + LIST_COST)), size };
}

const sliceCost: Cost = {
  actual: ([list, start, end]) => {
    const isCall = list instanceof List && typeof start === "bigint" && typeof end === "bigint";
    return newListCost(isCall ? sizeOf(slice(list, start, end)) : 1);
  },
  estimate: ([{ size } = noOperand, start, end]) => {
    const length = Math.max(end?.integer ?? size.max, 0) - Math.max(start?.integer ?? 0, 0);
    return estimateNewList(exactly(length < 0 ? UNBOUNDED : length)); // Kubernetes casts to uint64
  },
};

const rangeCost: Cost = {
  actual: ([size]) => newListCost(typeof size === "bigint" ? Math.max(Number(size), 0) : 1),
  estimate: ([size]) => estimateNewList(exactly(Math.max(size?.integer ?? UNBOUNDED, 0))),
};

const reverseCost: Cost = {
  actual: ([list]) => newListCost(list instanceof List ? list.size : 1),
  estimate: ([{ size } = noOperand]) => estimateNewList(size),
};

const flattenCost: Cost = {
  actual: ([list = null, depth = 1n]) => newListCost(sizeOf(list), typeof depth === "bigint" ? Number(depth) : 1),
  estimate: ([{ size } = noOperand, depth]) =>
    estimateNewList(size, depth === undefined ? 1 : Math.max(depth.integer ?? UNBOUNDED, 0)),
};

/** The cost of comparing all pairs of items in the operand at index `operand`. */
function pairsCost(operand: number, estimatedFactor = 2): Cost {
  return {
    actual: (operands) => {
      const list = operands[operand];
      const first = list instanceof List && list.size > 0 ? list.at(0) : null;
      const isText = typeof first === "string" || first instanceof Uint8Array;
      return newListCost(sizeOf(list ?? null) ** 2, isText ? 2 + PER_CHARACTER : 2);
    },
    estimate: (operands) => {
      const { size } = operands[operand] ?? noOperand;
      return estimateNewList(multiply(size, size), estimatedFactor);
    },
  };
}

function sortCosts(signature: (type: string) => string, operand: number): Readonly<Record<string, Cost>> {
  return Object.fromEntries(
    comparable.map((type) => {
      const isText = type === "string" || type === "bytes";
      return [signature(type), pairsCost(operand, isText ? 2 + PER_CHARACTER : 2)];
    }),
  );
}

function setCost(factor: number): Cost {
  return {
    actual: ([a = null, b = null]) => 1 + Math.trunc(sizeOf(a) * sizeOf(b) * factor),
    estimate: ([a = noOperand, b = noOperand]) => ({
      cost: add(scale(multiply(a.size, b.size), factor), exactly(1)),
    }),
  };
}

/** Whether every item of `part` is in `whole`. */
function containsAll(whole: List, part: List): boolean {
  for (const item of part) if (isError(item) || whole.contains(item) !== true) return false;
  return true;
}

function intersects(a: List, b: List): boolean {
  for (const item of a) if (!isError(item) && b.contains(item) === true) return true;
  return false;
}

function sorting(name: string, call: (...lists: readonly List[]) => Result): (...operands: readonly Value[]) => Result {
  return (...operands) =>
    operands.every((each) => each instanceof List) ? call(...operands) : lacks(operands[0] ?? null, name);
}

export const lists: readonly FunctionDefinition[] = [
  defineFunction(
    "isSorted",
    forItems(
      comparable,
      (type) => `list(${type}).() bool`,
      () => isSorted,
    ),
    visitCost,
  ),
  defineFunction(
    "sum",
    forItems(
      Object.keys(zeros),
      (type) => `list(${type}).() ${type}`,
      (type) => (list: List) => sum(list, zeros[type] ?? 0n),
    ),
    visitCost,
  ),
  defineFunction(
    "max",
    forItems(
      comparable,
      (type) => `list(${type}).() ${type}`,
      () => best("max", (order) => order > 0),
    ),
    visitCost,
  ),
  defineFunction(
    "min",
    forItems(
      comparable,
      (type) => `list(${type}).() ${type}`,
      () => best("min", (order) => order < 0),
    ),
    visitCost,
  ),
  defineFunction("indexOf", { "list(A).(A) int": indexOf }, visitCost),
  defineFunction("lastIndexOf", { "list(A).(A) int": lastIndexOf }, visitCost),
  defineFunction("slice", { "list(T).(int, int) list(T)": { call: slice, cost: sliceCost } }),
  defineOperator(
    "flatten",
    { "list(list(T)).() list(T)": flattenCost, "list(dyn).(int) list(dyn)": flattenCost },
    (list = null, depth) =>
      list instanceof List && (depth === undefined || typeof depth === "bigint")
        ? flatten(list, depth)
        : cannotFlatten(list, depth),
  ),
  defineOperator(
    "sort",
    sortCosts((type) => `list(${type}).() list(${type})`, 0),
    sorting("sort", (list) => sortByKeys(list as List, list as List)),
  ),
  defineOperator(
    "@sortByAssociatedKeys",
    sortCosts((type) => `list(T).(list(${type})) list(T)`, 1),
    sorting("@sortByAssociatedKeys", (list, keys) => sortByKeys(list as List, keys as List)),
  ),
  defineFunction("lists.range", {
    "(int) list(int)": { call: (size: bigint) => new Range(Math.max(Number(size), 0)), cost: rangeCost },
  }),
  defineFunction("reverse", {
    "list(T).() list(T)": { call: (list: List) => new ItemList([...list].reverse()), cost: reverseCost },
  }),
  defineFunction("distinct", { "list(T).() list(T)": { call: distinct, cost: pairsCost(0) } }),
  defineFunction("sets.contains", { "(list(T), list(T)) bool": { call: containsAll, cost: setCost(1) } }),
  defineFunction("sets.equivalent", {
    "(list(T), list(T)) bool": {
      call: (a: List, b: List) => containsAll(a, b) && containsAll(b, a),
      cost: setCost(2),
    },
  }),
  defineFunction("sets.intersects", { "(list(T), list(T)) bool": { call: intersects, cost: setCost(1) } }),
];
