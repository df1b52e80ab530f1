import { add, type Cost, type Estimate, exactly, noOperand, type Operand, PER_CHARACTER, scale } from "../cost.ts";
import { defineOperator, type FunctionDefinition, lacks } from "../function.ts";
import {
  compare,
  Duration,
  EvaluationError,
  equal,
  isError,
  List,
  Mapping,
  noSuchOverload,
  Opaque,
  type Result,
  sizeOf,
  Timestamp,
  Unsigned,
  type Value,
} from "../value.ts";

/** Applies an operator. Returns `undefined` if it does not support the left operand's type. */
type Arithmetic = (left: Value, right: Value) => Result | undefined;

const MIN_SECONDS = -62_135_596_800n;
const MAX_SECONDS = 253_402_300_799n;
const SECOND = 1_000_000_000n;

const overflow = new EvaluationError("integer overflow");

export function int(value: bigint): Result {
  return BigInt.asIntN(64, value) === value ? value : overflow;
}

export function uint(value: bigint): Result {
  return BigInt.asUintN(64, value) === value ? new Unsigned(value) : new EvaluationError("unsigned integer overflow");
}

function duration(nanoseconds: bigint): Result {
  return BigInt.asIntN(64, nanoseconds) === nanoseconds ? new Duration(nanoseconds) : overflow;
}

/** Returns an overflow error outside the years 1 to 9999. */
export function timestamp(nanoseconds: bigint, offsetMinutes?: number): Result {
  const isInRange = nanoseconds >= MIN_SECONDS * SECOND && nanoseconds < (MAX_SECONDS + 1n) * SECOND;
  return isInRange ? new Timestamp(nanoseconds, offsetMinutes) : new EvaluationError("timestamp overflow");
}

interface NumberOperations {
  readonly ints: (left: bigint, right: bigint) => bigint | EvaluationError;
  readonly doubles?: (left: number, right: number) => number;
}

/** Builds the int, uint and double cases of an operator. */
function onNumbers({ ints, doubles }: NumberOperations): Arithmetic {
  return (left, right) => {
    if (typeof left === "bigint") {
      if (typeof right !== "bigint") return noSuchOverload;
      const result = ints(left, right);
      return typeof result === "bigint" ? int(result) : result;
    }
    if (typeof left === "number" && doubles !== undefined) {
      return typeof right === "number" ? doubles(left, right) : noSuchOverload;
    }
    if (!(left instanceof Unsigned)) return undefined;
    if (!(right instanceof Unsigned)) return noSuchOverload;
    const result = ints(left.value, right.value);
    return typeof result === "bigint" ? uint(result) : result;
  };
}

const addNumbers = onNumbers({ ints: (a, b) => a + b, doubles: (a, b) => a + b });
const subtractNumbers = onNumbers({ ints: (a, b) => a - b, doubles: (a, b) => a - b });

export function plus(left: Value, right: Value): Result | undefined {
  if (typeof left === "string") return typeof right === "string" ? left + right : noSuchOverload;
  if (left instanceof List) return right instanceof List ? left.plus(right) : noSuchOverload;
  if (left instanceof Uint8Array) {
    return right instanceof Uint8Array ? new Uint8Array([...left, ...right]) : noSuchOverload;
  }
  if (left instanceof Duration) {
    if (right instanceof Duration) return duration(left.nanoseconds + right.nanoseconds);
    return right instanceof Timestamp ? plus(right, left) : noSuchOverload;
  }
  if (left instanceof Timestamp) {
    return right instanceof Duration
      ? timestamp(left.nanoseconds + right.nanoseconds, left.offsetMinutes)
      : noSuchOverload;
  }
  return addNumbers(left, right);
}

const minus: Arithmetic = (left, right) => {
  if (left instanceof Duration) {
    return right instanceof Duration ? duration(left.nanoseconds - right.nanoseconds) : noSuchOverload;
  }
  if (left instanceof Timestamp) {
    if (right instanceof Timestamp) return duration(left.nanoseconds - right.nanoseconds);
    return right instanceof Duration
      ? timestamp(left.nanoseconds - right.nanoseconds, left.offsetMinutes)
      : noSuchOverload;
  }
  return subtractNumbers(left, right);
};

const times = onNumbers({ ints: (a, b) => a * b, doubles: (a, b) => a * b });
const dividedBy = onNumbers({
  ints: (a, b) => (b === 0n ? new EvaluationError("division by zero") : a / b),
  doubles: (a, b) => a / b,
});
const modulo = onNumbers({
  ints: (a, b) => {
    if (b === 0n) return new EvaluationError("modulus by zero");
    return b === -1n && a === -(2n ** 63n) ? overflow : a % b;
  },
});

const negate: Arithmetic = (value) => {
  if (typeof value === "bigint") return int(-value);
  if (value instanceof Duration) return duration(-value.nanoseconds);
  return typeof value === "number" ? -value : undefined;
};

function operation(name: string, calculate: Arithmetic): (...operands: readonly Value[]) => Result {
  return (left = null, right = null) => calculate(left, right) ?? lacks(left, name);
}

function comparison(name: string, holds: (order: number) => boolean): FunctionDefinition {
  const numbers = ["int", "uint", "double"];
  const pairs = numbers.flatMap((left) => numbers.map((right) => `(${left}, ${right}) bool`));
  const others = ["timestamp", "duration"].map((type) => `(${type}, ${type}) bool`);
  // Order matters: the first matching signature determines the type of an unbound type parameter.
  const signatures = Object.fromEntries([
    ...["(bool, bool) bool", ...pairs, ...others].map((signature) => [signature, undefined]),
    ["(string, string) bool", comparisonCost],
    ["(bytes, bytes) bool", comparisonCost],
  ]);
  return defineOperator(
    name,
    signatures,
    operation(name, (left, right) => {
      if (left === null || left instanceof List || left instanceof Mapping || left instanceof Opaque) return undefined;
      const order = compare(left, right);
      return isError(order as Result) ? (order as EvaluationError) : holds(order as number);
    }),
  );
}

/** Proportional to the size of the shorter operand. */
const comparisonCost: Cost = {
  actual: ([left = null, right = null]) => Math.ceil(smallerSize(left, right) * PER_CHARACTER),
  estimate: ([left = noOperand, right = noOperand]) => {
    const max = Math.min(left.size.max, right.size.max);
    return { cost: scale({ min: max > 0 ? 1 : 0, max }, PER_CHARACTER) };
  },
};

/** Avoids counting the code points of a string that is clearly the longer one. */
function smallerSize(left: Result, right: Result): number {
  if (typeof left === "string" && typeof right === "string") {
    if (left.length * 2 <= right.length) return sizeOf(left);
    if (right.length * 2 <= left.length) return sizeOf(right);
  }
  return Math.min(sizeOf(left), sizeOf(right));
}

/** The longest name of a format. */
const MAX_FORMAT_SIZE = 64;

/** Comparing Kubernetes library types has a constant runtime cost. */
const equalityCost: Cost = {
  actual: (operands) => (operands[0] instanceof Opaque ? 1 : comparisonCost.actual(operands)),
  estimate: (operands) => {
    const [left = noOperand, right = noOperand] = operands;
    const isOwn = left.type.text === right.type.text && /^(?:kubernetes|net)\./.test(left.type.name);
    return isOwn ? { cost: scale(ownSize(left, right), PER_CHARACTER) } : comparisonCost.estimate(operands);
  },
};

function ownSize(left: Operand, right: Operand): Estimate {
  if (left.type.name === "kubernetes.NamedFormat") return { min: 1, max: MAX_FORMAT_SIZE };
  if (left.type.name !== "kubernetes.URL" || right.knownSize === undefined) return exactly(1);
  return { min: 1, max: right.knownSize.max };
}

const joinTextCost: Cost = {
  actual: ([left = null, right = null]) => Math.ceil((sizeOf(left) + sizeOf(right)) * PER_CHARACTER),
  estimate: ([left = noOperand, right = noOperand]) => {
    const size = add(left.size, right.size);
    return { cost: scale(size, PER_CHARACTER), size };
  },
};

const joinListsCost: Cost = {
  actual: () => 1,
  estimate: ([left = noOperand, right = noOperand]) => ({ cost: exactly(1), size: add(left.size, right.size) }),
};

const searchCost: Cost = {
  actual: ([, list = null]) => sizeOf(list),
  estimate: ([, list = noOperand]) => ({ cost: list.size }),
};

const numeric = ["(double, double) double", "(int, int) int", "(uint, uint) uint"];

/** Short-circuiting operators only declare their signatures here. The planner implements them. */
export const operators: readonly FunctionDefinition[] = [
  defineOperator("_?_:_", ["(bool, A, A) A"], () => noSuchOverload),
  defineOperator("_&&_", ["(bool, bool) bool"], () => noSuchOverload),
  defineOperator("_||_", ["(bool, bool) bool"], () => noSuchOverload),
  defineOperator("@not_strictly_false", ["(bool) bool"], () => noSuchOverload),
  defineOperator("!_", ["(bool) bool"], (value) => (typeof value === "boolean" ? !value : noSuchOverload)),
  defineOperator("_==_", ["(A, A) bool"], (left = null, right = null) => equal(left, right), equalityCost),
  defineOperator("_!=_", ["(A, A) bool"], (left = null, right = null) => equal(left, right) !== true, comparisonCost),
  defineOperator(
    "_+_",
    {
      "(bytes, bytes) bytes": joinTextCost,
      "(double, double) double": undefined,
      "(duration, duration) duration": undefined,
      "(duration, timestamp) timestamp": undefined,
      "(timestamp, duration) timestamp": undefined,
      "(int, int) int": undefined,
      "(list(A), list(A)) list(A)": joinListsCost,
      "(string, string) string": joinTextCost,
      "(uint, uint) uint": undefined,
    },
    operation("_+_", plus),
  ),
  defineOperator("_/_", numeric, operation("_/_", dividedBy)),
  defineOperator("_%_", ["(int, int) int", "(uint, uint) uint"], operation("_%_", modulo)),
  defineOperator("_*_", numeric, operation("_*_", times)),
  defineOperator("-_", ["(double) double", "(int) int"], operation("-_", negate)),
  defineOperator(
    "_-_",
    [
      "(double, double) double",
      "(duration, duration) duration",
      "(int, int) int",
      "(timestamp, duration) timestamp",
      "(timestamp, timestamp) duration",
      "(uint, uint) uint",
    ],
    operation("_-_", minus),
  ),
  comparison("_<_", (order) => order < 0),
  comparison("_<=_", (order) => order <= 0),
  comparison("_>_", (order) => order > 0),
  comparison("_>=_", (order) => order >= 0),
  defineOperator(
    "_[_]",
    [
      "(list(A), int) A",
      "(map(A, B), A) B",
      "(optional(list(V)), int) optional(V)",
      "(optional(map(K, V)), K) optional(V)",
    ],
    () => noSuchOverload,
  ),
  defineOperator(
    "@in",
    { "(A, list(A)) bool": searchCost, "(A, map(A, B)) bool": undefined },
    (value = null, container = null) => {
      if (container instanceof List) return container.contains(value);
      return container instanceof Mapping ? container.find(value) !== undefined : noSuchOverload;
    },
  ),
  defineOperator(
    "size",
    ["bytes", "list(A)", "map(A, B)", "string"].flatMap((type) => [`(${type}) int`, `${type}.() int`]),
    operation("size", (value) =>
      typeof value === "string" || value instanceof Uint8Array || value instanceof List || value instanceof Mapping
        ? BigInt(sizeOf(value))
        : undefined,
    ),
  ),
];
