import type { Checked } from "./checker.ts";
import type { Call, CreateList, CreateMap, Expression } from "./expression.ts";
import { childrenOf } from "./expression.ts";
import { checkFormat } from "./functions/format-text.ts";
import type { Issue } from "./issues.ts";
import { compilePattern } from "./pattern.ts";
import { parseDuration, parseTimestamp } from "./time.ts";
import { formatType, type Type, types, unwrapOptional } from "./type.ts";
import type { Value } from "./value.ts";

/** Runs Kubernetes' extra checks on a well-typed expression, which reject invalid constants and mixed-type literals. */
export function findMistakes(checked: Checked): Issue[] {
  const issues: Issue[] = [];
  const seen = new Set<Expression>();
  const visit = (expression: Expression, isInFormat: boolean): void => {
    if (seen.has(expression)) return;
    seen.add(expression);
    if (expression.kind === "call")
      issues.push(...literalMistakes(expression, checked), ...formatMistakes(expression, checked));
    if (expression.kind === "list" && !isInFormat) issues.push(...listMistakes(expression, checked));
    if (expression.kind === "map" && !isInFormat) issues.push(...mapMistakes(expression, checked));
    const isFormat = isInFormat || (expression.kind === "call" && expression.name === "format");
    for (const child of childrenOf(expression)) visit(child, isFormat);
  };
  visit(checked.expression, false);
  return issues;
}

/** Functions whose first argument is validated at compile time if it is a literal. */
const literalTests: ReadonlyMap<string, (value: Value) => boolean> = new Map([
  ["duration", (value: Value) => typeof value === "string" && parseDuration(value) !== undefined],
  ["timestamp", isTimestamp],
  ["matches", (value: Value) => typeof value === "string" && typeof compilePattern(value) !== "string"],
]);

const MIN_YEAR_1 = -62_135_596_800n;
const MAX_YEAR_9999 = 253_402_300_799n;

function isTimestamp(value: Value): boolean {
  const seconds = typeof value === "string" ? secondsOf(value) : value;
  return typeof seconds === "bigint" && seconds >= MIN_YEAR_1 && seconds <= MAX_YEAR_9999;
}

function secondsOf(text: string): bigint | undefined {
  const parsed = parseTimestamp(text);
  return parsed && (parsed.nanoseconds - (parsed.nanoseconds < 0n ? 999_999_999n : 0n)) / 1_000_000_000n;
}

function literalMistakes(call: Call, checked: Checked): readonly Issue[] {
  const reference = checked.referenceOf(call);
  const name = reference?.kind === "function" ? reference.definition.name : call.name;
  const [first] = call.args;
  const isRight = literalTests.get(name);
  if (isRight === undefined || first?.kind !== "literal" || isRight(first.value)) return [];
  return [{ at: first.at, message: `invalid ${name} argument` }];
}

function formatMistakes({ name, target, args: [list], at }: Call, checked: Checked): readonly Issue[] {
  if (name !== "format" || target?.kind !== "literal" || list?.kind !== "list") return [];
  const values = list.items.map(({ value }) => value);
  const problem = checkFormat(String(target.value), values, checked.typeOf);
  return problem === undefined ? [] : [{ at: problem.expression?.at ?? at, message: problem.message }];
}

/** Returns the type of an element in a literal, unwrapped if the element is optional. */
function memberType(checked: Checked, value: Expression, isOptional: boolean): Type {
  const type = checked.typeOf(value);
  return isOptional ? (unwrapOptional(type) ?? types.dyn) : type;
}

function mixed({ at }: Expression, expected: Type, found: Type): Issue {
  return { at, message: `expected type '${formatType(expected)}' but found '${formatType(found)}'` };
}

function listMistakes({ items }: CreateList, checked: Checked): readonly Issue[] {
  const members = items.map(({ value, isOptional }) => ({ value, type: memberType(checked, value, isOptional) }));
  const [first] = members;
  const other = members.find(({ type }) => type.text !== first?.type.text);
  return first === undefined || other === undefined ? [] : [mixed(other.value, first.type, other.type)];
}

function mapMistakes({ entries }: CreateMap, checked: Checked): readonly Issue[] {
  const members = entries.map(({ key, value, isOptional }) => ({
    key,
    value,
    keyType: checked.typeOf(key),
    valueType: memberType(checked, value, isOptional),
  }));
  const [first] = members;
  if (first === undefined) return [];
  return members.flatMap(({ key, value, keyType, valueType }) => [
    ...(keyType.text === first.keyType.text ? [] : [mixed(key, first.keyType, keyType)]),
    ...(valueType.text === first.valueType.text ? [] : [mixed(value, first.valueType, valueType)]),
  ]);
}
