import { compareQuantities, formatQuantity, parseQuantity, type Quantity, SlipwayError } from "@slipway/objects";
import { PER_CHARACTER, traversalCost } from "../cost.ts";
import { defineFunction, type FunctionDefinition } from "../function.ts";
import { structType, type Type } from "../type.ts";
import { EvaluationError, Opaque, type Result } from "../value.ts";

const quantityType = structType("kubernetes.Quantity");

/** An amount of a resource, such as `1.5Gi`. */
export class QuantityValue extends Opaque {
  readonly type: Type = quantityType;
  readonly quantity: Quantity;

  constructor(quantity: Quantity) {
    super();
    this.quantity = quantity;
  }

  equals({ quantity }: QuantityValue): boolean {
    return compareQuantities(this.quantity, quantity) === 0;
  }

  override toString(): string {
    return formatQuantity(this.quantity);
  }
}

function read(text: string): QuantityValue | EvaluationError {
  try {
    return new QuantityValue(parseQuantity(text));
  } catch (error) {
    if (error instanceof SlipwayError) return new EvaluationError(error.message);
    throw error;
  }
}

/** Kubernetes uses int64 arithmetic for quantities of up to this many digits. */
const MAX_DIGITS = 18;

/** Returns `undefined` on int64 overflow or for a fractional scale, even if the value is whole, as in `1000m`. */
function integerOf({ quantity: { unscaled, exponent } }: QuantityValue): bigint | undefined {
  if (exponent < 0 || exponent > MAX_DIGITS || unscaled.toString().replace("-", "").length > MAX_DIGITS)
    return undefined;
  const value = unscaled * 10n ** BigInt(exponent);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

/** Maximum difference between the exponents of two operands. Larger ones would be too slow to compute. */
const MAX_DISTANCE = 1000;

function add(a: Quantity, b: Quantity, sign: 1n | -1n): Result {
  const exponent = Math.min(a.exponent, b.exponent);
  if (Math.max(a.exponent, b.exponent) - exponent > MAX_DISTANCE) {
    return new EvaluationError("quantities are too far apart to be added");
  }
  const [left, right] = [a, b].map((each) => each.unscaled * 10n ** BigInt(each.exponent - exponent)) as [
    bigint,
    bigint,
  ];
  const format = a.unscaled === 0n ? b.format : a.format;
  return new QuantityValue({ unscaled: left + sign * right, exponent, format });
}

function fromInteger(integer: bigint): Quantity {
  return { unscaled: integer, exponent: 0, format: "DecimalExponent" };
}

function compare(a: QuantityValue, b: QuantityValue): number {
  return compareQuantities(a.quantity, b.quantity);
}

const readCost = traversalCost(PER_CHARACTER);
const quantity = "kubernetes.Quantity";

export const quantities: readonly FunctionDefinition[] = [
  defineFunction("quantity", { [`(string) ${quantity}`]: read }, readCost),
  defineFunction("isQuantity", { "(string) bool": (text: string) => read(text) instanceof QuantityValue }, readCost),
  defineFunction("sign", {
    [`(${quantity}) int`]: ({ quantity: { unscaled } }: QuantityValue) =>
      unscaled > 0n ? 1n : unscaled < 0n ? -1n : 0n,
  }),
  defineFunction("isGreaterThan", {
    [`${quantity}.(${quantity}) bool`]: (a: QuantityValue, b: QuantityValue) => compare(a, b) > 0,
  }),
  defineFunction("isLessThan", {
    [`${quantity}.(${quantity}) bool`]: (a: QuantityValue, b: QuantityValue) => compare(a, b) < 0,
  }),
  defineFunction("compareTo", {
    [`${quantity}.(${quantity}) int`]: (a: QuantityValue, b: QuantityValue) => BigInt(compare(a, b)),
  }),
  defineFunction("asApproximateFloat", {
    [`${quantity}.() double`]: ({ quantity: { unscaled, exponent } }: QuantityValue) =>
      Number(unscaled) * 10 ** exponent,
  }),
  defineFunction("asInteger", {
    [`${quantity}.() int`]: (value: QuantityValue) =>
      integerOf(value) ?? new EvaluationError("cannot convert value to integer"),
  }),
  defineFunction("isInteger", { [`${quantity}.() bool`]: (value: QuantityValue) => integerOf(value) !== undefined }),
  defineFunction("add", {
    [`${quantity}.(${quantity}) ${quantity}`]: (a: QuantityValue, b: QuantityValue) => add(a.quantity, b.quantity, 1n),
    [`${quantity}.(int) ${quantity}`]: (a: QuantityValue, b: bigint) => add(a.quantity, fromInteger(b), 1n),
  }),
  defineFunction("sub", {
    [`${quantity}.(${quantity}) ${quantity}`]: (a: QuantityValue, b: QuantityValue) => add(a.quantity, b.quantity, -1n),
    [`${quantity}.(int) ${quantity}`]: (a: QuantityValue, b: bigint) => add(a.quantity, fromInteger(b), -1n),
  }),
];
