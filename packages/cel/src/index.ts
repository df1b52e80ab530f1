/** Compiles and evaluates CEL as Kubernetes does. */

export { CompileError, compile, findSyntaxError, type Outcome, Program } from "./compile.ts";
export type { Environment } from "./environment.ts";
export { jsonValue } from "./json-value.ts";
export { kubernetesEnvironment } from "./kubernetes.ts";
export { compilePredicate } from "./predicate.ts";
export { findRuleProblems } from "./rule-problems.ts";
export { type RuleFindings, readRules, type SchemaRules } from "./rules.ts";
export { isError, type Result, type Value } from "./value.ts";
