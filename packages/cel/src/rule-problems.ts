import type { FieldError, JsonValue } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import { UNBOUNDED } from "./cost.ts";
import { type DeclaredType, declareType, MAX_REQUEST_SIZE } from "./declared-type.ts";
import { readFieldPath } from "./field-path.ts";
import { compileRule, type Rule, type RuleText, readRule, ruleReasons } from "./rule.ts";

/** Kubernetes' limits on estimated cost, per rule and per schema. */
const MAX_RULE_COST = 10_000_000;
const MAX_SCHEMA_COST = 100_000_000;
/** How many of the most expensive rules to report when the total exceeds the limit. */
const NAMED_RULES = 4;

/**
 * Reports rules that fail to compile or exceed the estimated cost limits. The schema at `path` must otherwise be valid.
 *
 * @param isRoot whether the schema describes whole objects, which also have apiVersion, kind and metadata
 */
export function findRuleProblems(schema: StructuralSchema, path: string, isRoot = true): FieldError[] {
  const search = new Search();
  search.visit(schema, { path, isRoot, copies: 1, changing: undefined });
  return [...search.problems, ...search.totalProblems(path)];
}

interface Place {
  readonly path: string;
  readonly isRoot: boolean;
  /** The maximum cardinality of this node; `undefined` if it is unbounded. */
  readonly copies: number | undefined;
  /** The path of an enclosing list whose items cannot be correlated with their old values. */
  readonly changing: string | undefined;
}

class Search {
  readonly problems: FieldError[] = [];
  #total = 0;
  readonly #expensive: { readonly field: string; readonly cost: number }[] = [];

  /** Returns whether the rule fields in this subtree are well-formed. Rules are compiled only if they are. */
  visit(schema: StructuralSchema, place: Place): boolean {
    const { items, properties, additionalProperties, validations } = schema;
    const { path, changing } = place;
    const copies = childCopies(schema, place.copies);
    const below = { isRoot: false, copies, changing };
    let isRight = true;
    if (typeof additionalProperties === "object") {
      isRight = this.visit(additionalProperties, { ...below, path: `${path}.additionalProperties` });
    }
    for (const [name, property] of properties) {
      isRight = this.visit(property, { ...below, path: `${path}.properties[${name}]` }) && isRight;
    }
    if (items !== undefined) {
      const isKeyed = schema.listType === "map";
      const around = isKeyed ? changing : (changing ?? path);
      isRight = this.visit(items, { ...below, path: `${path}.items`, changing: around }) && isRight;
    }
    const rules = validations.map(readRule);
    const textProblems = rules.flatMap((rule, index) => textProblemsOf(rule, schema, ruleField(path, index)));
    this.problems.push(...textProblems);
    isRight &&= textProblems.length === 0;
    if (!isRight || rules.length === 0) return isRight;
    const self = declareType(schema, "selfType", place.isRoot || schema.embeddedResource);
    if (self === undefined) return true;
    for (const [index, text] of rules.entries()) {
      this.#checkRule(compileRule(text, schema, self), self, { ...place, path: ruleField(path, index) });
    }
    return true;
  }

  #checkRule(rule: Rule, self: DeclaredType, { path, copies, changing }: Place): void {
    const { text, program, problem, message, messageProblem, usesOldSelf } = rule;
    const times = copies ?? Math.floor(MAX_REQUEST_SIZE / (self.minSize + 1));
    const cost = Math.min((program?.estimate(self).max ?? 0) * times, UNBOUNDED);
    this.#observe(`${path}.rule`, "estimated rule cost", cost);
    if (problem !== undefined) this.#invalid(`${path}.rule`, printed(text), problem);
    if (messageProblem !== undefined) this.#invalid(`${path}.messageExpression`, printed(text), messageProblem);
    if (message !== undefined) {
      this.#observe(`${path}.messageExpression`, "estimated messageExpression cost", message.estimate(self).max);
    }
    if (usesOldSelf && changing !== undefined) {
      const where = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${changing}`;
      this.#invalid(`${path}.rule`, text.rule, where);
    }
    if (!usesOldSelf && text.optionalOldSelf !== undefined) {
      this.#invalid(`${path}.optionalOldSelf`, text.optionalOldSelf, "may not be set if oldSelf is not used in rule");
    }
  }

  #invalid(field: string, value: JsonValue, detail: string): void {
    this.problems.push({ type: "FieldValueInvalid", field, value, detail });
  }

  #observe(field: string, what: string, cost: number): void {
    if (cost > MAX_RULE_COST) this.problems.push(tooExpensive(field, what, cost, MAX_RULE_COST));
    this.#total += cost;
    if (cost >= MAX_SCHEMA_COST / 100) this.#expensive.push({ field, cost });
  }

  totalProblems(path: string): FieldError[] {
    if (this.#total <= MAX_SCHEMA_COST) return [];
    const detail = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
    const named = this.#expensive.sort((a, b) => b.cost - a.cost).slice(0, NAMED_RULES);
    const what = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    return [
      ...named.map(({ field }): FieldError => ({ type: "FieldValueForbidden", field, detail })),
      tooExpensive(path, what, this.#total, MAX_SCHEMA_COST),
    ];
  }
}

function ruleField(path: string, index: number): string {
  return `${path}.x-kubernetes-validations[${index}]`;
}

/** Returns the maximum cardinality of a schema's children, given its own. */
function childCopies(schema: StructuralSchema, copies: number | undefined): number | undefined {
  const isMap = schema.type === "object" && schema.additionalProperties !== undefined;
  const limit = isMap ? schema.maxProperties : schema.type === "array" ? schema.maxItems : 1;
  return copies === undefined || limit === undefined ? undefined : copies * Math.max(limit, 0);
}

function tooExpensive(field: string, what: string, cost: number, limit: number): FieldError {
  const factor = cost / limit;
  const shown = factor > 100 ? "more than 100x" : `${factor.toFixed(factor < 1.5 ? 6 : 1)}x`;
  const advice =
    "try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared";
  return { type: "FieldValueForbidden", field, detail: `${what} exceeds budget by factor of ${shown} (${advice})` };
}

/** Returns a rule in the form that Kubernetes prints in errors. */
function printed(text: RuleText): JsonValue {
  return {
    Rule: text.rule,
    Message: text.message,
    MessageExpression: text.messageExpression,
    Reason: text.reason ?? null,
    FieldPath: text.fieldPath,
    OptionalOldSelf: text.optionalOldSelf ?? null,
  };
}

function textProblemsOf(text: RuleText, schema: StructuralSchema, field: string): FieldError[] {
  const invalid = (name: string, value: string, detail: string): FieldError => {
    return { type: "FieldValueInvalid", field: `${field}.${name}`, value, detail };
  };
  const required = (name: string, detail: string): FieldError => {
    return { type: "FieldValueRequired", field: `${field}.${name}`, detail };
  };
  const { rule, message, messageExpression, reason, fieldPath } = text;
  const hasBreak = (line: string): boolean => /[\n\r]/.test(line);
  const isBlank = (line: string): boolean => line !== "" && line.trim() === "";
  const problems: FieldError[] = [];
  if (rule.trim() === "") problems.push(required("rule", "rule is not specified"));
  else if (isBlank(message)) problems.push(invalid("message", message, "must be non-empty if specified"));
  else if (hasBreak(message.trim())) problems.push(invalid("message", message, "must not contain line breaks"));
  else if (hasBreak(rule.trim()) && message === "") {
    problems.push(required("message", "message must be specified if rule contains line breaks"));
  }
  if (isBlank(messageExpression)) {
    problems.push(required("messageExpression", "messageExpression must be non-empty if specified"));
  }
  if (reason !== undefined && !ruleReasons.some((known) => known === reason)) {
    const detail = `supported values: ${ruleReasons.map((known) => `"${known}"`).join(", ")}`;
    problems.push({ type: "FieldValueNotSupported", field: `${field}.reason`, value: reason, detail });
  }
  if (isBlank(fieldPath)) problems.push(invalid("fieldPath", fieldPath, "must be non-empty if specified"));
  if (hasBreak(fieldPath)) problems.push(invalid("fieldPath", fieldPath, "must not contain line breaks"));
  if (fieldPath !== "" && readFieldPath(fieldPath, schema) === undefined) {
    problems.push(invalid("fieldPath", fieldPath, "must be a valid path"));
  }
  return problems;
}
