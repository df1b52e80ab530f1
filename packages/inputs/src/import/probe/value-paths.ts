/** The single values of a chart, each of which can be tried with another content. */
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, memberAt } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import type { ChartValues } from "../chart-values.ts";

type Steps = readonly (string | number)[];

export interface Leaf {
  readonly steps: Steps;
  /** Such as `users[0].password`. */
  readonly path: string;
  /** `undefined` if only a template names it. */
  readonly value: JsonValue | undefined;
}

/** A value with the content to try. */
export interface Setting {
  readonly leaf: Leaf;
  readonly content: JsonValue;
  readonly mark?: string | undefined;
}

/** The values that are declared, given or named by a template. A list counts as one value. */
export function leavesOf(chart: ChartValues, given: JsonObject): Leaf[] {
  const values = mergeValues(chart.defaults, given);
  const withMentioned = (map: JsonObject, steps: Steps, mentioned: readonly string[][]): Leaf[] =>
    [...new Set([...Object.keys(map), ...mentioned.flatMap(([key]) => key ?? [])])].flatMap((key) => {
      const value = memberAt(map, key);
      const below = mentioned.filter((each) => each.length > 1 && each[0] === key).map((each) => each.slice(1));
      const inner = isJsonObject(value ?? {}) ? withMentioned((value ?? {}) as JsonObject, [...steps, key], below) : [];
      return inner.length > 0 ? inner : [leafAt([...steps, key], value)];
    });
  // A subchart's defaults for `global` are also at the top, where they are set.
  const isRepeated = ({ steps, value }: Leaf): boolean =>
    steps.indexOf("global") === 1 ? chart.subcharts.has(String(steps[0])) : !value && steps.join() === "global";
  const mentioned = chart.read.map((path) => path.split("."));
  return withMentioned(values, [], mentioned).filter((leaf) => !isRepeated(leaf));
}

/** The texts and numbers in a value, also those inside lists. */
export function scalarsOf(value: JsonValue | undefined, steps: Steps = []): Leaf[] {
  if (isJsonArray(value)) return value.flatMap((item, index) => scalarsOf(item, [...steps, index]));
  if (isJsonObject(value)) return Object.entries(value).flatMap(([key, member]) => scalarsOf(member, [...steps, key]));
  return typeof value === "string" || typeof value === "number" ? [leafAt(steps, value)] : [];
}

function leafAt(steps: Steps, value: JsonValue | undefined): Leaf {
  const spell = (step: string | number, index: number): string =>
    typeof step === "number" || !/^[\w-]+$/.test(step) ? `[${JSON.stringify(step)}]` : index === 0 ? step : `.${step}`;
  return { steps, path: steps.map(spell).join(""), value };
}

/** Sets a value. Helm replaces a list whole, so one on the way is taken from `defaults`. */
export function withValue(
  given: JsonValue | undefined,
  [step, ...rest]: Steps,
  value: JsonValue,
  defaults?: JsonValue | undefined,
): JsonValue {
  if (step === undefined) return value;
  if (typeof step === "number") {
    const list = [given, defaults].find(isJsonArray) ?? [];
    return list.map((item, index) => (index === step ? withValue(item, rest, value) : item));
  }
  const member = withValue(memberAt(given, step), rest, value, memberAt(defaults, step));
  return { ...(isJsonObject(given) && given), [step]: member };
}

/** From 0 to 1: how many words two names share. */
function overlap(first: ReadonlySet<string>, second: ReadonlySet<string>): number {
  let shared = 0;
  for (const word of first) if (second.has(word)) shared += 1;
  return shared / (first.size + second.size - shared || 1);
}

/** The values whose paths most resemble a name. This only chooses what is tried. */
export function likeliest(leaves: readonly Leaf[], name: string, count: number): Leaf[] {
  const words = new Set(wordsOf(name));
  return [
    ...new Map(
      leaves.map((leaf) => [leaf.path, { leaf, score: overlap(new Set(wordsOf(leaf.path)), words) }]),
    ).values(),
  ]
    .toSorted((a, b) => b.score - a.score)
    .slice(0, count)
    .map(({ leaf }) => leaf);
}

export function isUnset({ value }: Leaf): boolean {
  return (value ?? "") === "";
}

export function wordsOf(name: string): string[] {
  return name.match(/[A-Z]?[a-z\d]+|[A-Z\d]+(?![a-z])/g)?.map((word) => word.toLowerCase()) ?? [];
}

/** Whether its name says that it names an object. A mark there would hide what the other values do. */
export function isReference({ path }: Leaf): boolean {
  return /existing|(?:name|namespace)Override$|(?:secret|configMap|claim|account)\.?Name$/i.test(path);
}
