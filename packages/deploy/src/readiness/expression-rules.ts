import { formatGroupKind, groupOf, type JsonObject } from "@slipway/objects";
import type { ReadinessRule, ReadinessRules } from "./readiness.ts";

/** Compiles an expression into a function that gives its result, or the reason why it cannot be evaluated. */
type PredicateCompiler = (source: string) => (object: JsonObject) => boolean | string;

/** The expressions of a rule in the order in which they are evaluated, and the state that each one stands for. */
const expressions = [
  ["inProgress", "waiting"],
  ["failed", "failed"],
  ["current", "ready"],
] as const;

/**
 * Compiles rules in the format of Flux's `healthCheckExprs`.
 *
 * @throws {Error} if a rule is invalid.
 */
export function compileReadinessRules(rules: readonly JsonObject[], compile: PredicateCompiler): ReadinessRules {
  return new Map(rules.map((rule) => compileRule(rule, compile)));
}

function compileRule(rule: JsonObject, compilePredicate: PredicateCompiler): readonly [string, ReadinessRule] {
  const { apiVersion, kind, current, inProgress: _i, failed: _f, ...unknown } = rule;
  if (typeof apiVersion !== "string" || typeof kind !== "string" || !current || Object.keys(unknown).length > 0) {
    throw new Error("a rule consists of apiVersion, kind and current, and optionally inProgress and failed");
  }
  const checks = expressions
    .filter(([name]) => rule[name] !== undefined)
    .map(([name, state]) => ({
      state,
      source: String(rule[name]).trim(),
      holds: compilePredicate(String(rule[name])),
    }));
  const decide: ReadinessRule = (object) => {
    // An expression usually fails because a field is not set yet, so a failure is shown but is not final.
    let problem = "";
    for (const { state, source, holds } of checks) {
      const result = holds(object);
      if (result === true) return { state, message: source };
      if (result !== false) problem = ` (${result})`;
    }
    return { state: "waiting", message: `waiting for ${String(current).trim()}${problem}` };
  };
  return [formatGroupKind({ group: groupOf(apiVersion), kind }), decide];
}
