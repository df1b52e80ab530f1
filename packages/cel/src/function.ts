import type { Cost } from "./cost.ts";
import { listOf, mapOf, opaqueType, optionalOf, structType, Type, typeOfType, types } from "./type.ts";
import {
  Duration,
  EvaluationError,
  isError,
  List,
  Mapping,
  noSuchOverload,
  type Result,
  Timestamp,
  typeOf,
  type Value,
} from "./value.ts";

/** Receives operands that match its signature, starting with the receiver. */
export type Implementation = (...operands: never[]) => Result;

export interface Overload {
  readonly isMember: boolean;
  /** For a member function, the receiver comes first. */
  readonly parameters: readonly Type[];
  readonly result: Type;
  /** Absent if the function has one implementation for all overloads. */
  readonly call: Implementation | undefined;
  /** @default the function's cost */
  readonly cost: Cost | undefined;
}

export interface FunctionDefinition {
  readonly name: string;
  readonly overloads: readonly Overload[];
  /** An implementation shared by all overloads. It must check operand types and return an error on a mismatch. */
  readonly call?: ((...operands: readonly Value[]) => Result) | undefined;
  /** @default 1 */
  readonly cost?: Cost | undefined;
}

interface CostlyOverload {
  readonly call?: Implementation;
  readonly cost: Cost;
}

/**
 * A function with its overloads by signature: `(string) int`, or `list(A).(A) int` with a receiver. Capital letters are
 * type parameters.
 */
export function defineFunction(
  name: string,
  overloads: Readonly<Record<string, Implementation | CostlyOverload>>,
  cost?: Cost,
): FunctionDefinition {
  return {
    name,
    cost,
    overloads: Object.entries(overloads).map(([signature, overload]) => ({
      ...parseSignature(signature),
      ...(typeof overload === "function" ? { call: overload, cost: undefined } : { call: undefined, ...overload }),
    })),
  };
}

/** A function whose implementation is the same for all overloads and looks at the types of its operands itself. */
export function defineOperator(
  name: string,
  signatures: Readonly<Record<string, Cost | undefined>> | readonly string[],
  call: (...operands: readonly Value[]) => Result,
  cost?: Cost,
): FunctionDefinition {
  const costs = Array.isArray(signatures) ? signatures.map((each) => [each, undefined]) : Object.entries(signatures);
  return {
    name,
    call,
    cost,
    overloads: costs.map(([signature, own]) => ({ ...parseSignature(signature), call: undefined, cost: own })),
  };
}

/** Several libraries may add overloads to one function. */
export function mergeFunctions(definitions: Iterable<FunctionDefinition>): ReadonlyMap<string, FunctionDefinition> {
  const functions = new Map<string, FunctionDefinition>();
  for (const definition of definitions) {
    const before = functions.get(definition.name);
    const merged =
      before === undefined
        ? definition
        : {
            name: definition.name,
            overloads: [...before.overloads, ...definition.overloads],
            call: before.call ?? definition.call,
            cost: before.cost ?? definition.cost,
          };
    functions.set(definition.name, merged);
  }
  return functions;
}

function parseSignature(signature: string): Pick<Overload, "isMember" | "parameters" | "result"> {
  const [, receiver, parameters = "", result = ""] = /^(?:(.+)\.)?\((.*)\) (\S.*)$/.exec(signature) ?? [];
  return {
    isMember: receiver !== undefined,
    parameters: [...(receiver === undefined ? [] : [receiver]), ...splitTypes(parameters)].map(parseType),
    result: parseType(result),
  };
}

/** Splits at the commas that are not inside parentheses. */
function splitTypes(text: string): string[] {
  return text === "" ? [] : text.split(/, (?![^()]*\))/);
}

const namedTypes: ReadonlyMap<string, Type> = new Map([
  ...Object.values(types).map((type): [string, Type] => [type.name, type]),
  ["duration", types.duration],
  ["timestamp", types.timestamp],
]);

function parseType(text: string): Type {
  const [, name = "", inner] = /^([^(]+)(?:\((.*)\))?$/.exec(text) ?? [];
  const [first = types.dyn, second = types.dyn] = inner === undefined ? [] : splitTypes(inner).map(parseType);
  if (name === "list") return listOf(first);
  if (name === "map") return mapOf(first, second);
  if (name === "optional") return optionalOf(first);
  if (name === "type") return typeOfType(first);
  if (/^[A-Z]$/.test(name)) return new Type("param", name);
  return namedTypes.get(name) ?? (name.startsWith("net.") ? opaqueType(name) : structType(name));
}

/** Whether a value matches a parameter type. For lists and maps, only the first element is checked. */
export function accepts(type: Type, value: Result): boolean {
  if (isError(value)) return false;
  if (type.kind === "dyn" || type.kind === "param") return true;
  if (type.name !== typeOf(value).name) return false;
  const [first, second] = type.parameters;
  if (value instanceof List && first !== undefined) return value.size === 0 || accepts(first, value.at(0));
  if (!(value instanceof Mapping) || first === undefined || second === undefined) return true;
  for (const [key, member] of value) return accepts(first, key) && accepts(second, member);
  return true;
}

/** Returns the error for an unsupported operation. cel-go omits the name for strings, durations and timestamps. */
export function lacks(value: Value, name: string): EvaluationError {
  const isReceiver = typeof value === "string" || value instanceof Duration || value instanceof Timestamp;
  return isReceiver ? noSuchOverload : new EvaluationError(`no such overload: ${name}`);
}

export function noOverloadFor(name: string, operands: readonly Result[]): EvaluationError {
  const names = operands.map((operand) => (isError(operand) ? "error" : typeOf(operand).name));
  return new EvaluationError(`no such overload: ${name}(${names.join(", ")})`);
}
