import {
  type Budget,
  type FieldError,
  formatFieldError,
  getMember,
  goQuote,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from "@slipway/objects";
import { memberSchema, oldItems, type StructuralSchema } from "@slipway/objects/schema";
import { asResource, declareType } from "./declared-type.ts";
import { newDeadline } from "./limits.ts";
import { compileRule, type Rule, type RuleText, readRule, ruleReasons } from "./rule.ts";
import { typedValue } from "./typed-value.ts";
import { isError, Optional, type Result } from "./value.ts";

/** The total cost budget for validating one object. */
const MAX_TOTAL_COST = 10_000_000;
/** CEL cost units per step of a request's `Budget`. */
export const COST_PER_STEP = 10;
/** Maximum size of a `messageExpression` result in bytes. */
const MAX_MESSAGE_SIZE = 5 * 1024;

export interface RuleFindings {
  readonly errors: readonly FieldError[];
  /** Ratcheted errors, which are tolerated because the value has not changed. */
  readonly known: readonly string[];
}

/** The rules in `x-kubernetes-validations` everywhere in a schema. */
export interface SchemaRules {
  /**
   * Evaluates the rules, skipping null values. `old` is the previous object on update. The rules have their own CEL
   * cost budget, and their cost is also charged to `budget`.
   */
  check(object: JsonObject, old?: JsonObject, budget?: Budget): RuleFindings;
}

/**
 * Returns a schema's rules, or `undefined` if it has none. Each rule is compiled on first use.
 *
 * @param under the path of the validated values, such as `spec`; empty for whole objects
 * @param broken whether a rule that does not compile fails every value or is skipped
 */
export function readRules(
  schema: StructuralSchema,
  under = "",
  broken: "fail" | "skip" = "fail",
): SchemaRules | undefined {
  const root = readNode(schema, under === "");
  return (
    root && {
      check(object, old, budget) {
        const run = new RuleCheck(broken === "skip");
        run.visit(root, { value: object, old, path: under, unchanged: { value: object, old, schema } });
        budget?.count(run.cost / COST_PER_STEP);
        return run;
      },
    }
  );
}

/** A schema node that has rules, or descendants with rules. */
interface Node {
  readonly schema: StructuralSchema;
  readonly rules: () => readonly Rule[];
  readonly items: Node | undefined;
  readonly properties: ReadonlyMap<string, Node>;
  readonly additionalProperties: Node | undefined;
}

function readNode(schema: StructuralSchema, isResource = schema.embeddedResource): Node | undefined {
  const { validations, items, properties, additionalProperties } = schema;
  const node: Node = {
    schema: isResource ? asResource(schema) : schema,
    rules: once(() => compileRules(schema, isResource)),
    items: items && readNode(items),
    properties: new Map(
      Array.from(properties, ([name, property]) => [name, readNode(property)] as const).filter(isPresent),
    ),
    additionalProperties: typeof additionalProperties === "object" ? readNode(additionalProperties) : undefined,
  };
  const isEmpty = node.items === undefined && node.properties.size === 0 && node.additionalProperties === undefined;
  return isEmpty && validations.length === 0 ? undefined : node;
}

function isPresent(entry: readonly [string, Node | undefined]): entry is readonly [string, Node] {
  return entry[1] !== undefined;
}

function once<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

/** Returns no rules if the schema has no CEL type. */
function compileRules(schema: StructuralSchema, isResource: boolean): readonly Rule[] {
  if (schema.validations.length === 0) return [];
  const self = declareType(schema, "selfType", isResource);
  return self === undefined ? [] : schema.validations.map((raw) => compileRule(readRule(raw), schema, self));
}

interface Place {
  readonly value: JsonValue;
  /** The old value; `undefined` if there was none or it cannot be correlated. */
  readonly old: JsonValue | undefined;
  readonly path: string;
  /** This value or its nearest ancestor with a known old value. If that is unchanged, errors are ratcheted. */
  readonly unchanged: Pair | undefined;
}

interface Pair {
  readonly value: JsonValue;
  readonly old: JsonValue | undefined;
  readonly schema: StructuralSchema;
}

type Variables = ReadonlyMap<string, Result>;

/** The context for evaluating the rules of one value. */
interface Subject {
  readonly place: Place;
  /** The schema's `type`. */
  readonly type: string | undefined;
  readonly variables: Variables;
}

const OUT_OF_BUDGET = "validation failed due to running out of cost budget, no further validation rules will be run";

/** Aborts validation when the cost budget is exhausted. */
class BudgetSpent extends Error {}

class RuleCheck implements RuleFindings {
  readonly errors: FieldError[] = [];
  readonly known: string[] = [];
  #costLeft = MAX_TOTAL_COST;
  readonly #deadline = newDeadline();
  readonly #skipsBroken: boolean;

  constructor(skipsBroken: boolean) {
    this.#skipsBroken = skipsBroken;
  }

  get cost(): number {
    return MAX_TOTAL_COST - this.#costLeft;
  }

  visit(node: Node, place: Place): void {
    try {
      this.#visit(node, place);
    } catch (error) {
      if (!(error instanceof BudgetSpent)) throw error;
    }
  }

  #visit(node: Node, place: Place): void {
    const { value } = place;
    if (value === null) return;
    const rules = node.rules();
    if (rules.length > 0) this.#checkRules(node, rules, place);
    if (isJsonArray(value) && node.items !== undefined) this.#visitItems(node, node.items, value, place);
    if (isJsonObject(value)) this.#visitMembers(node, value, place);
  }

  #visitItems({ schema }: Node, items: Node, value: readonly JsonValue[], { old, path, unchanged }: Place): void {
    const oldItem = oldItems(old, schema);
    for (const [index, item] of value.entries()) {
      const before = oldItem(item);
      const pair = before === undefined ? unchanged : { value: item, old: before, schema: items.schema };
      this.#visit(items, { value: item, old: before, path: `${path}[${index}]`, unchanged: pair });
    }
  }

  #visitMembers({ properties, additionalProperties }: Node, value: JsonObject, { old, path, unchanged }: Place): void {
    for (const [name, member] of Object.entries(value)) {
      const node = properties.get(name) ?? additionalProperties;
      if (node === undefined || member === undefined) continue;
      const before = old !== undefined && isJsonObject(old) ? getMember(old, name) : undefined;
      const pair = before === undefined ? unchanged : { value: member, old: before, schema: node.schema };
      const memberPath = properties.has(name) ? childPath(path, name) : `${path}[${name}]`;
      this.#visit(node, { value: member, old: before, path: memberPath, unchanged: pair });
    }
  }

  #checkRules({ schema }: Node, rules: readonly Rule[], place: Place): void {
    const self = typedValue(place.value, schema);
    const old = place.old === undefined || place.old === null ? undefined : typedValue(place.old, schema);
    const variables = new Map([["self", self], ...(old === undefined ? [] : [["oldSelf", old] as const])]);
    const optionalOld = old === undefined || isError(old) ? Optional.none : new Optional(old);
    const about: Subject = { place, type: schema.type, variables };
    if (this.#costLeft <= 0) this.#stop(about, OUT_OF_BUDGET);
    for (const rule of rules) {
      const isOptional = rule.text.optionalOldSelf === true;
      if (rule.usesOldSelf && old === undefined && !isOptional) continue;
      this.#checkRule(rule, about, isOptional ? new Map([...variables, ["oldSelf", optionalOld]]) : variables);
    }
  }

  #checkRule(rule: Rule, about: Subject, variables: Variables): void {
    const { text, program, problem } = rule;
    if (text.rule.trim() === "") return;
    if (program === undefined) {
      if (!this.#skipsBroken) this.#fail(about, `rule compile error: ${problem}`);
      return;
    }
    const { result, cost, isCancelled } = program.evaluate(variables, this.#deadline);
    this.#costLeft -= cost;
    if (this.#costLeft < 0) this.#stop(about, OUT_OF_BUDGET);
    if (result === true) return;
    if (!isError(result)) {
      this.#refuse(rule, about.place, this.#errorOf(rule, about));
      return;
    }
    const detail = explainError(result.message, isCancelled, ruleName(text));
    if (isCancelled) this.#stop(about, detail);
    this.#fail(about, detail);
  }

  #errorOf(rule: Rule, about: Subject): Omit<FieldError, "field"> {
    const type = ruleReasons.find((known) => known === rule.text.reason) ?? "FieldValueInvalid";
    const hidesValue = about.type === "object" || about.type === "array";
    const detail = this.#messageOf(rule, about);
    return { type, value: about.place.value, hidesValue, detail: type === "FieldValueDuplicate" ? undefined : detail };
  }

  /** Returns a rule's failure message. An unusable `messageExpression` result falls back to the static message. */
  #messageOf(rule: Rule, about: Subject): string {
    const { text, message } = rule;
    const fallback = text.message === "" ? `failed rule: ${ruleName(text)}` : text.message.trim();
    if (message === undefined) return fallback;
    const { result, cost, isCancelled } = message.evaluate(about.variables, this.#deadline);
    this.#costLeft -= cost;
    const problem =
      this.#costLeft < 0
        ? "messageExpression evaluation failed due to running out of cost budget, no further validation rules will be run"
        : `no further validation rules will be run due to call cost exceeds limit for messageExpression: ${goQuote(text.messageExpression)}`;
    if (this.#costLeft < 0 || isCancelled) {
      this.#refuse(rule, about.place, { type: "FieldValueInvalid", value: about.type ?? "", detail: problem });
      throw new BudgetSpent();
    }
    const trimmed = typeof result === "string" ? result.trim() : "";
    const isTooLong = new TextEncoder().encode(trimmed).length > MAX_MESSAGE_SIZE;
    return trimmed === "" || trimmed.includes("\n") || isTooLong ? fallback : trimmed;
  }

  /** Reports a rule that could not be evaluated. The error shows the value's type instead of the value. */
  #fail({ place, type }: Subject, detail: string): void {
    this.#report(place.path, { type: "FieldValueInvalid", value: type ?? "", detail });
  }

  #stop(about: Subject, detail: string): never {
    this.#fail(about, detail);
    throw new BudgetSpent();
  }

  /** Reports a failed rule. The error is ratcheted if the value is unchanged and the rule does not use `oldSelf`. */
  #refuse(rule: Rule, place: Place, error: Omit<FieldError, "field">): void {
    const path = rule.fieldPath === "" ? place.path : childPath(place.path, rule.fieldPath);
    if (rule.usesOldSelf || place.unchanged === undefined || !isUnchanged(place.unchanged)) this.#report(path, error);
    else this.known.push(formatFieldError({ ...error, field: printed(path) }));
  }

  #report(path: string, error: Omit<FieldError, "field">): void {
    this.errors.push({ ...error, field: printed(path) });
  }
}

function printed(path: string): string {
  return path === "" ? "<nil>" : path;
}

function childPath(path: string, name: string): string {
  return path === "" ? name : `${path}.${name}`;
}

function ruleName({ message, rule }: RuleText): string {
  return (message === "" ? rule : message).trim();
}

function explainError(message: string, isCancelled: boolean, rule: string): string {
  if (isCancelled) {
    return `'${message}': no further validation rules will be run due to call cost exceeds limit for rule: ${rule}`;
  }
  return message.startsWith("no such overload")
    ? `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${rule}`
    : `${message} evaluating rule: ${rule}`;
}

/** Compares a value with its old value. Fields that are not in the schema count as changed. */
function isUnchanged({ value, old, schema }: Pair): boolean {
  if (old === undefined) return false;
  if (isJsonArray(value) && isJsonArray(old)) return areItemsUnchanged(value, old, schema);
  if (!isJsonObject(value) || !isJsonObject(old)) return jsonEquals(value, old);
  const names = Object.keys(value);
  return (
    names.length === Object.keys(old).length &&
    names.every((name) => {
      const member = memberSchema(schema, name);
      const [now, before] = [getMember(value, name), getMember(old, name)];
      return member !== undefined && now !== undefined && isUnchanged({ value: now, old: before, schema: member });
    })
  );
}

/** Ignores item order for `x-kubernetes-list-type: map`. */
function areItemsUnchanged(value: readonly JsonValue[], old: readonly JsonValue[], schema: StructuralSchema): boolean {
  const { items, listType } = schema;
  if (listType !== "map" || items === undefined) return jsonEquals(value, old);
  const before = oldItems(old, schema);
  return (
    value.length === old.length && value.every((item) => isUnchanged({ value: item, old: before(item), schema: items }))
  );
}
