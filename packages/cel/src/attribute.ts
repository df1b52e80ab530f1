import type { Evaluation } from "./evaluation.ts";
import type { Type } from "./type.ts";
import {
  EvaluationError,
  formatValue,
  goTypeOf,
  isError,
  List,
  Mapping,
  Optional,
  type Result,
  typeOf,
  type Value,
  wholeNumber,
} from "./value.ts";

export type Step = (run: Evaluation) => Result;

/** A field selection or index: `.name`, `[0]`, `.?name`. */
export interface Qualifier {
  readonly key: Step;
  /** From this qualifier on, a missing value yields an empty optional instead of an error. */
  readonly isOptional: boolean;
  /** Whether this is the presence test of `has()`. */
  readonly isTest: boolean;
}

/** A value followed by a chain of qualifiers. */
export interface Attribute {
  readonly base: Step;
  readonly qualifiers: readonly Qualifier[];
  /** The base cost, excluding qualifiers. It is 0 for a conditional. */
  readonly cost: 0 | 1;
}

export function withQualifier(attribute: Attribute, qualifier: Qualifier): Attribute {
  return { ...attribute, qualifiers: [...attribute.qualifiers, qualifier] };
}

/** Each qualifier costs one unit, unless it is optional and finds nothing. */
export function resolve({ base, qualifiers }: Attribute, run: Evaluation): Result {
  let value = base(run);
  if (qualifiers.length === 0 || isError(value)) return value;
  let isOptional = value instanceof Optional;
  if (value instanceof Optional) {
    if (value.value === undefined) return value;
    value = value.value;
  }
  for (const qualifier of qualifiers) {
    isOptional ||= qualifier.isOptional;
    const key = qualifier.key(run);
    const found: Result | undefined = isError(key) ? key : find(value, key);
    if (isOptional && found === undefined) return Optional.none;
    if (!(isOptional && found instanceof EvaluationError)) run.charge(1);
    if (found instanceof EvaluationError) return found;
    if (qualifier.isTest && !isOptional) return found !== undefined;
    if (found === undefined) return missing(value, key as Value);
    value = found;
  }
  return isOptional ? new Optional(value) : value;
}

/** Types that can be map keys or list indexes. */
const keyKinds: ReadonlySet<Type["kind"]> = new Set(["bool", "double", "int", "string", "uint"]);

export function findKeyProblem(key: Value): EvaluationError | undefined {
  return keyKinds.has(typeOf(key).kind) ? undefined : new EvaluationError(`invalid qualifier type: ${goTypeOf(key)}`);
}

/** Returns `undefined` if the key or index is missing. */
function find(value: Value, key: Value): Result | undefined {
  const problem = findKeyProblem(key);
  if (problem !== undefined) return problem;
  if (value instanceof Mapping) return value.find(key);
  if (!(value instanceof List)) return undefined;
  const index = wholeNumber(key);
  if (index !== undefined) return index >= 0n && index < value.size ? value.at(Number(index)) : undefined;
  return typeof key === "number"
    ? new EvaluationError(`unsupported index value ${formatValue(key)} in list`)
    : new EvaluationError(`unsupported index type '${typeOf(key).text}' in list`);
}

function missing(value: Value, key: Value): EvaluationError {
  return new EvaluationError(`${value instanceof List ? "index out of bounds" : "no such key"}: ${formatValue(key)}`);
}
