import { type FieldErrorType, getMember, type JsonObject } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import { CompileError, compile, type Program } from "./compile.ts";
import type { DeclaredType } from "./declared-type.ts";
import { structsIn } from "./declared-type.ts";
import type { Environment } from "./environment.ts";
import { readFieldPath } from "./field-path.ts";
import { kubernetesEnvironment } from "./kubernetes.ts";
import { optionalOf } from "./type.ts";

/** One entry of `x-kubernetes-validations`. Unset fields are empty. */
export interface RuleText {
  readonly rule: string;
  readonly message: string;
  readonly messageExpression: string;
  readonly reason: string | undefined;
  readonly fieldPath: string;
  readonly optionalOldSelf: boolean | undefined;
}

export function readRule(raw: JsonObject): RuleText {
  const text = (name: string): string => {
    const value = getMember(raw, name);
    return typeof value === "string" ? value : "";
  };
  const optional = getMember(raw, "optionalOldSelf");
  return {
    rule: text("rule"),
    message: text("message"),
    messageExpression: text("messageExpression"),
    reason: text("reason") || undefined,
    fieldPath: text("fieldPath"),
    optionalOldSelf: typeof optional === "boolean" ? optional : undefined,
  };
}

/** The valid values of `reason`, in Kubernetes' order. */
export const ruleReasons: readonly FieldErrorType[] = [
  "FieldValueDuplicate",
  "FieldValueForbidden",
  "FieldValueInvalid",
  "FieldValueRequired",
];

export interface Rule {
  readonly text: RuleText;
  /** Absent when the rule cannot be compiled. */
  readonly program?: Program | undefined;
  /** The compile error, with Kubernetes' message. */
  readonly problem?: string | undefined;
  readonly message?: Program | undefined;
  readonly messageProblem?: string | undefined;
  readonly usesOldSelf: boolean;
  /** The path at which errors are reported, relative to `self`. */
  readonly fieldPath: string;
}

/** Compiles a rule on values of the type `self`, which `schema` describes. */
export function compileRule(text: RuleText, schema: StructuralSchema, self: DeclaredType): Rule {
  const oldSelf = text.optionalOldSelf === true ? optionalOf(self.type) : self.type;
  const environment: Environment = {
    ...kubernetesEnvironment,
    structs: structsIn(self),
    variables: new Map([
      ["self", self.type],
      ["oldSelf", oldSelf],
    ]),
  };
  const fieldPath = text.fieldPath === "" ? "" : (readFieldPath(text.fieldPath, schema) ?? "");
  const rule = attempt(text.rule, environment);
  if (typeof rule === "string") return { text, problem: rule, usesOldSelf: false, fieldPath };
  if (rule.type.kind !== "bool") {
    return { text, problem: "cel expression must evaluate to a bool", usesOldSelf: false, fieldPath };
  }
  const compiled = { text, program: rule, usesOldSelf: rule.uses("oldSelf"), fieldPath };
  if (text.messageExpression === "") return compiled;
  const message = attempt(text.messageExpression, environment);
  if (typeof message === "string") return { ...compiled, messageProblem: `messageExpression ${message}` };
  return message.type.kind === "string"
    ? { ...compiled, message }
    : { ...compiled, messageProblem: "messageExpression must evaluate to a string" };
}

function attempt(source: string, environment: Environment): Program | string {
  try {
    return compile(source, environment);
  } catch (error) {
    if (error instanceof CompileError) return error.message;
    throw error;
  }
}
