import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  formatQuantity,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  parseJson,
} from "@slipway/objects";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import { CompileError, compile, type Program } from "../../packages/cel/src/compile.ts";
import { asResource, type DeclaredType, declareType, structsIn } from "../../packages/cel/src/declared-type.ts";
import type { Environment } from "../../packages/cel/src/environment.ts";
import { Cidr, formatCidr, Ip } from "../../packages/cel/src/functions/addresses.ts";
import { QuantityValue } from "../../packages/cel/src/functions/quantities.ts";
import { UrlValue } from "../../packages/cel/src/functions/urls.ts";
import { Semver } from "../../packages/cel/src/functions/versions.ts";
import { jsonValue } from "../../packages/cel/src/json-value.ts";
import { kubernetesEnvironment } from "../../packages/cel/src/kubernetes.ts";
import { mutationEnvironment, StructValue } from "../../packages/cel/src/mutation.ts";
import { formatTimestamp, parseDuration } from "../../packages/cel/src/time.ts";
import { Type, types } from "../../packages/cel/src/type.ts";
import { typedValue } from "../../packages/cel/src/typed-value.ts";
import {
  Duration,
  isError,
  List,
  Mapping,
  Opaque,
  Optional,
  type Result,
  Timestamp,
  Unsigned,
} from "../../packages/cel/src/value.ts";
import { formatIpAddress } from "../../packages/objects/src/go/ip-address.ts";

/** An expression with its answer, see packages/cel/recordings/README.md. */
export interface Recorded {
  readonly id: string;
  readonly expression: string;
  readonly bindings?: JsonObject;
  readonly env?: string;
  readonly schema?: JsonObject;
  readonly value?: JsonValue;
  readonly error?: string;
  readonly compileError?: string;
  readonly type?: string;
  readonly cost?: number | readonly [number, number];
  readonly estimate?: readonly [number | null, number | null];
}

/** @param file in packages/cel/recordings, or an absolute path */
export function readRecorded(file: string): readonly Recorded[] {
  const path = resolve(import.meta.dirname, "../../packages/cel/recordings", file);
  const lines = readFileSync(path, "utf8").split("\n").slice(0, -1);
  return lines.map((line) => parseJson(line) as unknown as Recorded);
}

const schemas = new Map(
  readRecorded("functions.jsonl").flatMap(({ id, schema }): [string, StructuralSchema][] => {
    const parsed = schema && parseStructuralSchema(schema, { rules: "lenient" }).schema;
    return parsed === undefined ? [] : [[id, parsed]];
  }),
);

interface Setting {
  readonly environment: Environment;
  readonly variables: ReadonlyMap<string, Result>;
  readonly self?: DeclaredType | undefined;
}

function settingOf({ env = "", bindings = {} }: Recorded): Setting {
  const schema = schemas.get(env);
  const self = schema && declareType(schema, "selfType", true);
  if (schema !== undefined && self !== undefined) {
    const variables = new Map(["self", "oldSelf"].map((name) => [name, self.type]));
    return {
      environment: { ...kubernetesEnvironment, structs: structsIn(self), variables },
      variables: valuesOf(bindings, (json) => typedValue(json, asResource(schema))),
      self,
    };
  }
  const variables = new Map(Object.keys(bindings).map((name) => [name, types.dyn]));
  const base = env === "mutation" ? mutationEnvironment : kubernetesEnvironment;
  return { environment: { ...base, variables }, variables: valuesOf(bindings, jsonValue) };
}

function valuesOf(bindings: JsonObject, read: (json: JsonValue) => Result): ReadonlyMap<string, Result> {
  return new Map(Object.entries(bindings).map(([name, json]) => [name, read(json ?? null)]));
}

type Answer = Pick<Recorded, "value" | "error" | "compileError" | "type" | "cost" | "estimate">;

function answerTo(line: Recorded): Answer {
  const { environment, variables, self } = settingOf(line);
  let program: Program;
  try {
    program = compile(line.expression, environment);
  } catch (error) {
    if (!(error instanceof CompileError)) throw error;
    return { compileError: error.message.replace("compilation failed: ", "") };
  }
  const { result, cost } = program.evaluate(variables);
  const { min, max } = program.estimate(self);
  return {
    ...(isError(result) ? { error: result.message } : { value: inOrder(asRecorded(result)) }),
    type: program.type.text,
    cost: isWithin(cost, line.cost) ? line.cost : cost,
    estimate: [countable(min), countable(max)],
  };
}

function isWithin(cost: number, range: Recorded["cost"]): range is readonly [number, number] {
  return typeof range === "object" && cost >= range[0] && cost <= range[1];
}

function countable(cost: number | null): number | null {
  return cost !== null && Number(cost) <= Number.MAX_SAFE_INTEGER ? cost : null;
}

function expectedOf({ id: _, expression: _e, bindings: _b, env: _v, ...answer }: Recorded): Answer {
  return {
    ...answer,
    ...(answer.value === undefined ? {} : { value: inOrder(answer.value) }),
    ...(answer.estimate === undefined
      ? {}
      : { estimate: [countable(answer.estimate[0]), countable(answer.estimate[1])] }),
  };
}

function asRecorded(value: Result): JsonValue {
  if (value === null || typeof value === "boolean" || typeof value === "string") return value;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : { $int: `${value}` };
  if (typeof value === "number") return { $double: `${value}` };
  if (value instanceof Unsigned) return { $uint: `${value.value}` };
  if (value instanceof Uint8Array) return { $bytes: Buffer.from(value).toString("base64") };
  if (value instanceof Duration) return { $duration: `${value.nanoseconds}` };
  if (value instanceof Timestamp) return { $timestamp: formatTimestamp(value) };
  if (value instanceof Optional)
    return value.value === undefined ? { $none: true } : { $optional: asRecorded(value.value) };
  if (value instanceof List) return Array.from(value, asRecorded);
  if (value instanceof StructValue) return { [`$${value.typeName}`]: mapAsRecorded(value) };
  if (value instanceof Mapping) return mapAsRecorded(value);
  if (value instanceof Type) return { $type: value.text };
  return value instanceof Opaque ? { [`$${value.type.name}`]: textOf(value) } : value.message;
}

function mapAsRecorded(map: Mapping): JsonValue {
  const entries = Array.from(map, ([key, value]) => [asRecorded(key), asRecorded(value)] as const);
  const hasNames = entries.every(([key]) => typeof key === "string");
  return hasNames ? Object.fromEntries(entries) : { $map: entries.map((entry) => [...entry]) };
}

/** `true` for what has no text. */
function textOf(value: Opaque): string | true {
  if (value instanceof Ip) return formatIpAddress(value.address);
  if (value instanceof Cidr) return formatCidr(value);
  if (value instanceof UrlValue) return value.url.text;
  if (value instanceof QuantityValue) return formatQuantity(value.quantity);
  return value instanceof Semver ? String(value) : true;
}

/** Keys in one order, numbers and durations in one spelling; values made inside others do not tell their type. */
function inOrder(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(inOrder);
  if (!isJsonObject(value)) return value;
  const [[name, member = null] = ["", null]] = Object.entries(value);
  if (name === "$double") return { $double: `${Number(member)}` };
  if (name === "$duration") {
    const text = String(member);
    return { $duration: /^-?\d+$/.test(text) ? text : `${parseDuration(text)?.nanoseconds}` };
  }
  if (name === "$map" && isJsonArray(member)) return { $map: member.map(inOrder).sort(byText) };
  return Object.fromEntries(Object.entries(value).map(([key, each = null]) => [key, inOrder(withoutType(each))]));
}

function withoutType(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(withoutType);
  const [[name, member = null] = ["", null]] = isJsonObject(value) ? Object.entries(value) : [];
  return name.startsWith("$Object") ? member : value;
}

function byText(a: JsonValue, b: JsonValue): number {
  return JSON.stringify(a) < JSON.stringify(b) ? -1 : 1;
}

export interface Difference {
  readonly recorded: Recorded;
  readonly answer: Answer;
  readonly expected: Answer;
}

/** What the server's own evaluator answers otherwise. */
export function findDifferences(lines: readonly Recorded[]): Difference[] {
  return lines
    .map((recorded) => ({ recorded, answer: answerTo(recorded), expected: expectedOf(recorded) }))
    .filter(({ answer, expected }) => !isDeepStrictEqual(answer, expected));
}
