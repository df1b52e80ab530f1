import { byCodeUnit } from "../util/order.ts";
import { tellFirst } from "../util/tell-first.ts";
import { SlipwayError } from "./errors.ts";
import { type FieldError, formatFieldError } from "./field-error.ts";
import { labelValue, qualifiedName } from "./names.ts";

/** Named as in Kubernetes' selection package. `exists` and `!` take no values; only `in` and `notin` take several. */
export type LabelOperator = "exists" | "!" | "=" | "==" | "!=" | "in" | "notin" | "gt" | "lt";

export interface LabelRequirement {
  readonly key: string;
  readonly operator: LabelOperator;
  /** Sorted, each once. */
  readonly values: readonly string[];
}

export interface LabelSelector {
  /** Whether everything matches. */
  readonly empty: boolean;
  /** Canonical text: requirements sorted by key, values sorted. It parses to the same selector. */
  readonly text: string;
  readonly requirements: readonly LabelRequirement[];
  matches(labels: Readonly<Record<string, string>>): boolean;
}

export interface FieldRequirement {
  readonly field: string;
  readonly operator: "=" | "!=";
  readonly value: string;
}

/**
 * Parses a `labelSelector` query parameter, such as `env in (dev,prod),!tier`. An empty string matches everything.
 *
 * @throws {SlipwayError} `INVALID_SELECTOR`, with Kubernetes' message.
 * @see Kubernetes documentation, "Labels and Selectors"
 */
export function parseLabelSelector(text: string): LabelSelector {
  const requirements = new LabelParser(text).parse().sort((a, b) => byCodeUnit(a.key, b.key));
  const rules = labelRules(requirements);
  const needed = [...rules.values()].filter(({ isNeeded }) => isNeeded).length;
  return {
    empty: requirements.length === 0,
    text: requirements.map(formatLabelRequirement).join(","),
    requirements,
    matches: (labels) => matchesRules(labels, rules, needed),
  };
}

/** One requirement as selectors write it: `a in (x,y)`, `!b`, `c>5`. */
export function formatLabelRequirement({ key, operator, values }: LabelRequirement): string {
  switch (operator) {
    case "exists":
      return key;
    case "!":
      return `!${key}`;
    case "in":
    case "notin":
      return `${key} ${operator} (${values.join(",")})`;
    case "gt":
      return `${key}>${values.join()}`;
    case "lt":
      return `${key}<${values.join()}`;
    default:
      return `${key}${operator}${values.join()}`;
  }
}

/** The combined requirements for one label. */
interface LabelRule {
  isNeeded: boolean;
  isForbidden: boolean;
  /** The only values allowed; absent: any. */
  allowed?: ReadonlySet<string>;
  readonly refused: Set<string>;
  /** Bounds that a value must keep to, both exclusive. */
  above?: bigint | undefined;
  below?: bigint | undefined;
}

/** Combines requirements by key, so that matching time depends only on the number of labels. */
function labelRules(requirements: readonly LabelRequirement[]): ReadonlyMap<string, LabelRule> {
  const rules = new Map<string, LabelRule>();
  for (const requirement of requirements) {
    const rule = rules.get(requirement.key) ?? { isNeeded: false, isForbidden: false, refused: new Set() };
    rules.set(requirement.key, rule);
    addRequirement(rule, requirement);
  }
  return rules;
}

function addRequirement(rule: LabelRule, { operator, values }: LabelRequirement): void {
  switch (operator) {
    case "exists":
      rule.isNeeded = true;
      break;
    case "!":
      rule.isForbidden = true;
      break;
    case "=":
    case "==":
    case "in":
      rule.isNeeded = true;
      rule.allowed = new Set(values.filter((value) => rule.allowed?.has(value) ?? true));
      break;
    case "!=":
    case "notin":
      for (const value of values) rule.refused.add(value);
      break;
    case "gt":
    case "lt": {
      rule.isNeeded = true;
      const bound = parseInt64(values[0]) ?? 0n; // the parser takes nothing else
      if (operator === "gt") rule.above = rule.above === undefined || bound > rule.above ? bound : rule.above;
      else rule.below = rule.below === undefined || bound < rule.below ? bound : rule.below;
    }
  }
}

function matchesRules(
  labels: Readonly<Record<string, string>>,
  rules: ReadonlyMap<string, LabelRule>,
  needed: number,
): boolean {
  let found = 0;
  for (const key of Object.keys(labels)) {
    const rule = rules.get(key);
    if (rule === undefined) continue;
    if (!allows(rule, labels[key] ?? "")) return false;
    if (rule.isNeeded) found += 1;
  }
  return found === needed;
}

function allows({ isForbidden, allowed, refused, above, below }: LabelRule, value: string): boolean {
  if (isForbidden || refused.has(value) || allowed?.has(value) === false) return false;
  if (above === undefined && below === undefined) return true;
  const number = parseInt64(value);
  return number !== undefined && (above === undefined || number > above) && (below === undefined || number < below);
}

/** As Go's `strconv.ParseInt(text, 10, 64)`: leading zeros are fine, blanks and underscores are not. */
function parseInt64(text: string | undefined): bigint | undefined {
  const [, sign, digits] = /^([+-]?)([0-9]+)$/.exec(text ?? "") ?? [];
  if (digits === undefined) return undefined;
  const value = sign === "-" ? -BigInt(digits) : BigInt(digits);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

interface Token {
  readonly kind: "end" | "identifier" | "in" | "notin" | "!" | "=" | "==" | "!=" | ">" | "<" | "(" | ")" | ",";
  readonly text: string;
}

const symbolOrWord = /(==|!=|[=!(),><])|([^=!(),>< \t\r\n]+)/g;

/** `in` and `notin` are keyword tokens, but are also accepted wherever an identifier is. */
function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  for (const [, symbol, word = ""] of text.matchAll(symbolOrWord)) {
    if (symbol !== undefined) tokens.push({ kind: symbol as Token["kind"], text: symbol });
    else tokens.push({ kind: word === "in" || word === "notin" ? word : "identifier", text: word });
  }
  tokens.push({ kind: "end", text: "" });
  return tokens;
}

const binaryOperators: Readonly<Partial<Record<Token["kind"], LabelOperator>>> = {
  in: "in",
  notin: "notin",
  "=": "=",
  "==": "==",
  "!=": "!=",
  ">": "gt",
  "<": "lt",
};

/** Recursive descent over the tokens; it looks one ahead, and stops at the first error as Kubernetes does. */
class LabelParser {
  readonly #tokens: readonly Token[];
  #position = 0;

  constructor(text: string) {
    this.#tokens = tokenize(text);
  }

  parse(): LabelRequirement[] {
    const requirements: LabelRequirement[] = [];
    if (this.#peek().kind === "end") return requirements;
    if (!this.#startsRequirement()) {
      throw invalidSelector(`found '${this.#peek().text}', expected: !, identifier, or 'end of string'`);
    }
    for (;;) {
      requirements.push(this.#requirement());
      const next = this.#take();
      if (next.kind === "end") return requirements;
      if (next.kind !== ",") throw invalidSelector(`found '${next.text}', expected: ',' or 'end of string'`);
      if (!this.#startsRequirement()) {
        throw invalidSelector(`found '${this.#peek().text}', expected: identifier after ','`);
      }
    }
  }

  #startsRequirement(): boolean {
    return isIdentifier(this.#peek()) || this.#peek().kind === "!";
  }

  #requirement(): LabelRequirement {
    const negated = this.#peek().kind === "!";
    if (negated) this.#take();
    const key = this.#identifier();
    refuse(qualifiedName(key), "<nil>", key);
    if (negated) return { key, operator: "!", values: [] };
    if (this.#peek().kind === "end" || this.#peek().kind === ",") return { key, operator: "exists", values: [] };
    const operator = this.#operator();
    const values = operator === "in" || operator === "notin" ? this.#valueSet() : [this.#value()];
    return checkValues({ key, operator, values });
  }

  #operator(): LabelOperator {
    const { kind, text } = this.#take();
    const operator = binaryOperators[kind];
    if (operator === undefined) throw unparsable(`found '${text}', expected: in, notin, =, ==, !=, gt, lt`);
    return operator;
  }

  #value(): string {
    const { kind } = this.#peek();
    return kind === "end" || kind === "," ? "" : this.#identifier();
  }

  #identifier(): string {
    const next = this.#take();
    if (!isIdentifier(next)) throw unparsable(`found '${next.text}', expected: identifier`);
    return next.text;
  }

  /** Also accepts `()`, `(,a)` and `(a,)`, where an omitted value is the empty string. */
  #valueSet(): string[] {
    const open = this.#take();
    if (open.kind !== "(") throw unparsable(`found '${open.text}' expected: '('`);
    const first = this.#peek();
    if (!isIdentifier(first) && first.kind !== "," && first.kind !== ")") {
      throw unparsable(`found '${first.text}', expected: ',', ')' or identifier`);
    }
    const values = new Set<string>();
    for (;;) {
      const next = this.#peek();
      if (isIdentifier(next)) values.add(this.#take().text);
      else if (next.kind === "," || next.kind === ")") values.add("");
      else throw unparsable(`found '${next.text}', expected: ',', or identifier`);
      const { kind, text } = this.#take();
      if (kind === ")") return [...values].sort(byCodeUnit);
      if (kind !== ",") throw unparsable(`found '${text}', expected: ',' or ')'`);
    }
  }

  #peek(): Token {
    return this.#tokens[this.#position] ?? { kind: "end", text: "" };
  }

  #take(): Token {
    const next = this.#peek();
    this.#position += 1;
    return next;
  }
}

function isIdentifier({ kind }: Token): boolean {
  return kind === "identifier" || kind === "in" || kind === "notin";
}

function checkValues(requirement: LabelRequirement): LabelRequirement {
  const { key, operator, values } = requirement;
  const isOrder = operator === "gt" || operator === "lt";
  const errors = values.flatMap((value, index) =>
    isOrder && parseInt64(value) === undefined
      ? [invalidValue(`values[${index}]`, value, "for 'Gt', 'Lt' operators, the value must be an integer")]
      : [],
  );
  for (const [index, value] of values.entries()) {
    const problems = labelValue(value);
    if (problems.length > 0) errors.push(invalidValue(`values[${index}][${key}]`, value, problems.join("; ")));
  }
  if (errors.length === 0) return requirement;
  const lines = tellFirst(errors, formatFieldError);
  throw unparsable(lines.length === 1 ? lines.join() : `[${lines.join(", ")}]`);
}

function refuse(problems: readonly string[], field: string, value: string): void {
  if (problems.length > 0) throw unparsable(formatFieldError(invalidValue(field, value, problems.join("; "))));
}

function invalidValue(field: string, value: string, detail: string): FieldError {
  return { type: "FieldValueInvalid", field, value, detail };
}

/**
 * Parses a `fieldSelector` query parameter, such as `metadata.name=a,spec.mode!=Auto`, into sorted requirements that
 * must all match. The caller must check that the fields are selectable.
 *
 * @throws {SlipwayError} `INVALID_SELECTOR`, with Kubernetes' message.
 */
export function parseFieldSelector(text: string): FieldRequirement[] {
  const requirements: FieldRequirement[] = [];
  for (const term of (text.match(fieldTerm) ?? []).sort(byCodeUnit)) {
    const operator = /!=|==?/.exec(term);
    if (operator === null) throw invalidSelector(`invalid selector: '${text}'; can't understand '${term}'`);
    const field = term.slice(0, operator.index);
    const value = unescapeValue(term.slice(operator.index + operator[0].length));
    if (field === "" && value === "") continue; // holds for everything
    requirements.push({ field, operator: operator[0] === "!=" ? "!=" : "=", value });
  }
  return requirements;
}

/** Returns a constant-time predicate for each field that has requirements. */
export function fieldTests(requirements: readonly FieldRequirement[]): ReadonlyMap<string, (value: string) => boolean> {
  const rules = new Map<string, { readonly wanted: Set<string>; readonly refused: Set<string> }>();
  for (const { field, operator, value } of requirements) {
    const rule = rules.get(field) ?? { wanted: new Set(), refused: new Set() };
    rules.set(field, rule);
    (operator === "=" ? rule.wanted : rule.refused).add(value);
  }
  const testOf = ({ wanted, refused }: { readonly wanted: Set<string>; readonly refused: Set<string> }) => {
    return (value: string): boolean =>
      !refused.has(value) && (wanted.size === 0 || (wanted.size === 1 && wanted.has(value)));
  };
  return new Map([...rules].map(([field, rule]) => [field, testOf(rule)]));
}

/** A term runs up to the next comma that is not escaped. */
const fieldTerm = /(?:[^\\,]+|\\.?)+/gs;

/** A backslash, a comma and an equals sign must be escaped in a value, and nothing else may be. */
function unescapeValue(text: string): string {
  return text.replace(/\\([\\,=])|\\.?|[,=]/gsu, (found, literal: string | undefined) => {
    if (literal !== undefined) return literal;
    const fault = found.startsWith("\\")
      ? `invalid escape sequence: ${found}`
      : `unescaped character in value: ${found.charCodeAt(0)}`;
    throw invalidSelector(`invalid field selector: ${fault}`);
  });
}

function unparsable(message: string): SlipwayError {
  return invalidSelector(`unable to parse requirement: ${message}`);
}

function invalidSelector(message: string): SlipwayError {
  return new SlipwayError(message, { code: "INVALID_SELECTOR" });
}
