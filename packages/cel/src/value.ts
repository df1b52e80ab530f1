import { goFloat } from "@slipway/objects";
import { checkTime } from "./limits.ts";
import { Type, types } from "./type.ts";

/**
 * A value of the Common Expression Language. An int is a `bigint` and a double a `number`, so that both keep their own
 * arithmetic.
 */
export type Value =
  | null
  | boolean
  | bigint
  | number
  | string
  | Uint8Array
  | Unsigned
  | Duration
  | Timestamp
  | Optional
  | List
  | Mapping
  | Opaque
  | Type;

/** The result of an expression. Errors are values, because `true || error` is true. */
export type Result = Value | EvaluationError;

/** An evaluation error with cel-go's message. It is returned, never thrown. */
export class EvaluationError {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

export function isError(result: Result): result is EvaluationError {
  return result instanceof EvaluationError;
}

export const noSuchOverload: EvaluationError = new EvaluationError("no such overload");

/** A uint. */
export class Unsigned {
  readonly value: bigint;

  constructor(value: bigint) {
    this.value = value;
  }
}

export class Duration {
  readonly nanoseconds: bigint;

  constructor(nanoseconds: bigint) {
    this.nanoseconds = nanoseconds;
  }
}

export class Timestamp {
  /** Since the Unix epoch. */
  readonly nanoseconds: bigint;
  /** The original UTC offset, used for formatting. */
  readonly offsetMinutes: number;

  constructor(nanoseconds: bigint, offsetMinutes = 0) {
    this.nanoseconds = nanoseconds;
    this.offsetMinutes = offsetMinutes;
  }
}

export class Optional {
  static readonly none: Optional = new Optional(undefined);
  readonly value: Value | undefined;

  constructor(value: Value | undefined) {
    this.value = value;
  }
}

/** A value of a library's own type, such as a URL or a quantity. */
export abstract class Opaque {
  abstract readonly type: Type;
  /** The size used in cost calculations. */
  readonly size: number = 1;
  /** `other` is a value of the same class. */
  abstract equals(other: this): boolean;
}

/** The runtime types of containers, which have no type parameters. */
const bareTypes = {
  list: new Type("list", "list"),
  map: new Type("map", "map"),
  optional: new Type("opaque", "optional_type"),
} as const;

export abstract class List {
  abstract readonly size: number;
  /** `index` must be in range. */
  abstract at(index: number): Result;

  *[Symbol.iterator](): Generator<Result> {
    checkTime();
    for (let index = 0; index < this.size; index += 1) yield this.at(index);
  }

  equals(other: Value): Result {
    checkTime();
    if (!(other instanceof List) || other.size !== this.size) return false;
    for (let index = 0; index < this.size; index += 1) {
      if (equal(this.at(index), other.at(index)) === false) return false;
    }
    return true;
  }

  contains(value: Value): Result {
    for (const item of this) if (equal(value, item) === true) return true;
    return false;
  }

  plus(other: List): Result {
    if (this.size === 0) return other;
    if (this.size + other.size > MAX_ITEMS) return new EvaluationError(`list has more than ${MAX_ITEMS} items`);
    return other.size === 0 ? this : new JoinedList(this, other);
  }
}

/** Concatenation costs one unit regardless of length, so a short expression could otherwise build a huge list. */
const MAX_ITEMS = 10_000_000;

/** A view of two concatenated lists, without copying. */
class JoinedList extends List {
  readonly size: number;
  readonly #first: List;
  readonly #second: List;

  constructor(first: List, second: List) {
    super();
    this.#first = first;
    this.#second = second;
    this.size = first.size + second.size;
  }

  at(index: number): Result {
    return index < this.#first.size ? this.#first.at(index) : this.#second.at(index - this.#first.size);
  }
}

/** A list backed by an array. */
export class ItemList extends List {
  readonly items: readonly Result[];

  constructor(items: readonly Result[]) {
    super();
    this.items = items;
  }

  get size(): number {
    return this.items.length;
  }

  at(index: number): Result {
    return this.items[index] ?? null;
  }
}

/** A comprehension's accumulator. `plus` appends in place to avoid quadratic copying. */
export class GrowingList extends ItemList {
  readonly #items: Result[];

  constructor() {
    const items: Result[] = [];
    super(items);
    this.#items = items;
  }

  override plus(other: List): Result {
    for (const item of other) this.#items.push(item);
    return this;
  }
}

export abstract class Mapping {
  /** The result of `type(value)`. */
  readonly type: Type = bareTypes.map;
  abstract readonly size: number;
  abstract keys(): Iterable<Value>;
  /** `undefined` when there is no such key. Numbers of different types are the same key when they are equal. */
  abstract find(key: Value): Result | undefined;

  *[Symbol.iterator](): Generator<readonly [key: Value, value: Result]> {
    checkTime();
    for (const key of this.keys()) yield [key, this.find(key) ?? null];
  }

  equals(other: Value): Result {
    if (!(other instanceof Mapping) || other.size !== this.size) return false;
    for (const [key, value] of this) {
      const theirs = other.find(key);
      if (theirs === undefined || equal(value, theirs) === false) return false;
    }
    return true;
  }
}

/** A map that stores its entries directly. */
export class EntryMap extends Mapping {
  readonly #entries = new Map<string, readonly [key: Value, value: Result]>();

  constructor(entries: Iterable<readonly [key: Value, value: Result]> = []) {
    super();
    for (const [key, value] of entries) this.set(key, value);
  }

  get size(): number {
    return this.#entries.size;
  }

  *keys(): Generator<Value> {
    for (const [key] of this.#entries.values()) yield key;
  }

  find(key: Value): Result | undefined {
    for (const text of keyTexts(key)) {
      const entry = this.#entries.get(text);
      if (entry !== undefined) return entry[1];
    }
    return undefined;
  }

  /** Call this only while building the map, before an expression can see it. */
  set(key: Value, value: Result): void {
    this.#entries.set(keyText(key), [key, value]);
  }

  delete(key: Value): void {
    this.#entries.delete(keyText(key));
  }
}

function keyText(key: Value): string {
  // 0 and -0 are the same key but format differently.
  return `${typeOf(key).name} ${key === 0 ? "0" : formatValue(key)}`;
}

/** Returns the internal keys to try. Equal whole numbers match across numeric types. */
function keyTexts(key: Value): readonly string[] {
  const whole = wholeNumber(key);
  if (whole === undefined) return [keyText(key)];
  const [int, uint] = [`int ${whole}`, `uint ${whole}`];
  return typeof key === "number" ? [keyText(key), int, uint] : typeof key === "bigint" ? [int, uint] : [uint, int];
}

/** The integer that a number of any type is equal to, if there is one. */
export function wholeNumber(value: Value): bigint | undefined {
  if (typeof value === "bigint") return value;
  if (value instanceof Unsigned) return value.value;
  return typeof value === "number" && Number.isInteger(value) ? BigInt(value) : undefined;
}

/** Returns the runtime type, which has no type parameters. */
export function typeOf(value: Value): Type {
  switch (typeof value) {
    case "boolean":
      return types.bool;
    case "bigint":
      return types.int;
    case "number":
      return types.double;
    case "string":
      return types.string;
    default:
      return typeOfObject(value);
  }
}

function typeOfObject(value: Exclude<Value, boolean | bigint | number | string>): Type {
  if (value === null) return types.null;
  if (value instanceof Mapping || value instanceof Opaque) return value.type;
  if (value instanceof List) return bareTypes.list;
  if (value instanceof Uint8Array) return types.bytes;
  if (value instanceof Unsigned) return types.uint;
  if (value instanceof Duration) return types.duration;
  if (value instanceof Timestamp) return types.timestamp;
  return value instanceof Optional ? bareTypes.optional : types.type;
}

/** Returns the Go type name that cel-go uses in errors. */
export function goTypeOf(value: Value): string {
  const { kind } = typeOf(value);
  const name = `${kind.charAt(0).toUpperCase()}${kind.slice(1)}`;
  if (kind === "type") return "*types.Type";
  return kind === "list" || kind === "map" ? `*types.base${name}` : `types.${name}`;
}

/** Implements `==`, returning an error for incomparable values. Numbers compare across types. */
export function equal(a: Result, b: Result): Result {
  if (isError(a)) return a;
  if (isError(b)) return b;
  if (a === null || b === null) return a === b;
  if (isNumber(a)) return isNumber(b) && compareNumbers(a, b) === 0;
  if (typeof a !== "object") return a === b;
  if (a instanceof List || a instanceof Mapping) return a.equals(b);
  if (a instanceof Opaque) return b instanceof Opaque && a.type === b.type ? a.equals(b) : noSuchOverload;
  if (a instanceof Optional) {
    if (!(b instanceof Optional) || a.value === undefined || b.value === undefined) {
      return b instanceof Optional && a.value === b.value;
    }
    return equal(a.value, b.value);
  }
  if (a instanceof Uint8Array) return b instanceof Uint8Array && compareBytes(a, b) === 0;
  if (a instanceof Duration) return b instanceof Duration && a.nanoseconds === b.nanoseconds;
  if (a instanceof Timestamp) return b instanceof Timestamp && a.nanoseconds === b.nanoseconds;
  return typeOf(b) === types.type && a.name === (b as Type).name;
}

type NumberValue = bigint | number | Unsigned;

function isNumber(value: Value): value is NumberValue {
  return typeof value === "bigint" || typeof value === "number" || value instanceof Unsigned;
}

/** Returns NaN if either operand is NaN. */
function compareNumbers(a: NumberValue, b: NumberValue): number {
  const [left, right] = [a instanceof Unsigned ? a.value : a, b instanceof Unsigned ? b.value : b];
  if (typeof left === typeof right) return left < right ? -1 : left > right ? 1 : left === right ? 0 : Number.NaN;
  // To compare an integer with a double, convert it to the nearest double.
  const difference = Number(left) - Number(right);
  return difference === 0 || Number.isNaN(difference) ? difference : Math.sign(difference);
}

/** Returns a negative number, zero or a positive number; an error if the values cannot be ordered. */
export function compare(a: Value, b: Value): number | EvaluationError {
  const order = isNumber(a) && isNumber(b) ? compareNumbers(a, b) : undefined;
  if (Number.isNaN(a) || Number.isNaN(order)) return new EvaluationError("NaN values cannot be ordered");
  if (order !== undefined) return order;
  if (typeof a === "string" && typeof b === "string") return compareStrings(a, b);
  if (typeof a === "boolean" && typeof b === "boolean") return Number(a) - Number(b);
  if (a instanceof Uint8Array && b instanceof Uint8Array) return compareBytes(a, b);
  if ((a instanceof Duration && b instanceof Duration) || (a instanceof Timestamp && b instanceof Timestamp)) {
    return a.nanoseconds < b.nanoseconds ? -1 : a.nanoseconds > b.nanoseconds ? 1 : 0;
  }
  return noSuchOverload;
}

/** Compares by code point, which matches UTF-8 byte order. */
function compareStrings(a: string, b: string): number {
  if (a === b) return 0;
  const length = Math.min(a.length, b.length);
  for (let index = 0; index < length; index += 1) {
    const [left, right] = [a.charCodeAt(index), b.charCodeAt(index)];
    if (left !== right) return rank(left) - rank(right);
  }
  return a.length - b.length;
}

/** Surrogates encode the highest code points, so they sort last. */
function rank(unit: number): number {
  return unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit;
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let index = 0; index < length; index += 1) {
    const difference = (a[index] ?? 0) - (b[index] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** Formats a value for error messages. */
export function formatValue(value: Result): string {
  if (isError(value)) return value.message;
  if (typeof value === "number") return goFloat(value);
  if (value instanceof Unsigned) return value.value.toString();
  if (value instanceof Duration || value instanceof Timestamp) return value.nanoseconds.toString();
  if (value instanceof List) return `[${[...value].map(formatValue).join(", ")}]`;
  if (value instanceof Mapping) {
    return `{${Array.from(value, ([key, member]) => `${formatValue(key)}: ${formatValue(member)}`).join(", ")}}`;
  }
  if (value instanceof Type) return value.text;
  return value instanceof Opaque || value instanceof Optional ? typeOf(value).text : String(value);
}

/** Returns the size used for costs: the number of code points, bytes or items, or 1 for other values. */
export function sizeOf(value: Result): number {
  if (typeof value === "string") return countCodePoints(value);
  if (value instanceof Uint8Array) return value.length;
  if (value instanceof List || value instanceof Mapping || value instanceof Opaque) return value.size;
  return value instanceof Optional && value.value !== undefined ? sizeOf(value.value) : 1;
}

function countCodePoints(text: string): number {
  let count = text.length;
  for (let index = 0; index < text.length - 1; index += 1) {
    if ((text.charCodeAt(index) & 0xfc00) === 0xd800 && (text.charCodeAt(index + 1) & 0xfc00) === 0xdc00) count -= 1;
  }
  return count;
}
