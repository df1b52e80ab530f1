import { type Type, types } from "./type.ts";
import { type Result, sizeOf } from "./value.ts";

/** An inclusive range, capped at {@link UNBOUNDED}. */
export interface Estimate {
  readonly min: number;
  readonly max: number;
}

/** Kubernetes counts costs in 64 bits. */
export const UNBOUNDED: number = 2 ** 64;

export const unknown: Estimate = { min: 0, max: UNBOUNDED };

export function exactly(value: number): Estimate {
  return { min: value, max: value };
}

export function add(...estimates: readonly Estimate[]): Estimate {
  return estimates.reduce((sum, { min, max }) => bounded(sum.min + min, sum.max + max), exactly(0));
}

export function multiply(a: Estimate, b: Estimate): Estimate {
  return bounded(a.min * b.min, a.max * b.max);
}

/** Multiplies both bounds by `factor`, rounding up. */
export function scale({ min, max }: Estimate, factor: number): Estimate {
  return bounded(Math.ceil(min * factor), Math.ceil(max * factor));
}

export function union(a: Estimate, b: Estimate): Estimate {
  return { min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) };
}

function bounded(min: number, max: number): Estimate {
  return { min: Math.min(min, UNBOUNDED), max: Math.min(max, UNBOUNDED) };
}

/** Static information about the receiver or an argument of a call. */
export interface Operand {
  readonly type: Type;
  readonly knownSize: Estimate | undefined;
  /** {@link knownSize}, or an unbounded range if the size is unknown. */
  readonly size: Estimate;
  /** The value of an integer literal. */
  readonly integer: number | undefined;
  /** An item of a list; `undefined` for other types. */
  readonly item: Operand | undefined;
}

export interface CallEstimate {
  readonly cost: Estimate;
  /** The size of the result, if known. */
  readonly size?: Estimate | undefined;
}

/** The cost of a call, excluding the cost of its operands. The receiver is the first operand. */
export interface Cost {
  /** The runtime cost, computed before the call is made. */
  readonly actual: (operands: readonly Result[]) => number;
  readonly estimate: (operands: readonly Operand[]) => CallEstimate;
}

/** A placeholder for a missing operand. The type checker rejects such calls. */
export const noOperand: Operand = {
  type: types.dyn,
  knownSize: undefined,
  size: unknown,
  integer: undefined,
  item: undefined,
};

export function constantCost(value: number): Cost {
  return { actual: () => value, estimate: () => ({ cost: exactly(value) }) };
}

export const unitCost: Cost = constantCost(1);

/** The cost of traversing one character. */
export const PER_CHARACTER = 0.1;

/** A cost proportional to the size of the first operand. With `sameSize`, the result has that size too. */
export function traversalCost(factor: number, sameSize = false): Cost {
  return {
    actual: ([text = null]) => Math.ceil(sizeOf(text) * factor),
    estimate: ([{ size } = noOperand]) => ({ cost: scale(size, factor), size: sameSize ? size : undefined }),
  };
}

/** The cost of one pattern character per ten characters of input. */
const PER_PATTERN_CHARACTER = 0.25;

/** The cost of matching a text with a regular expression of `patternSize` characters. */
export function patternCost(textSize: number, patternSize: number): number {
  return Math.ceil((textSize + 1) * PER_CHARACTER) * Math.ceil(patternSize * PER_PATTERN_CHARACTER);
}

/** The cost of matching the first operand against the regular expression in the second. */
export const matchCost: Cost = {
  actual: ([text = null, pattern = null]) => patternCost(sizeOf(text), sizeOf(pattern)),
  estimate: ([text = noOperand, pattern = noOperand]) => ({
    cost: multiply(scale(add(text.size, exactly(1)), PER_CHARACTER), scale(pattern.size, PER_PATTERN_CHARACTER)),
  }),
};

export const LIST_COST = 10;
export const MAP_COST = 30;
export const STRUCT_COST = 40;
