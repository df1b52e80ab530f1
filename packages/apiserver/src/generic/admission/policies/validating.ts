import type { Environment } from "@slipway/cel";
import { isError, type Value } from "@slipway/cel";
import { type EvaluationError, types } from "@slipway/cel/internal";
import { ApiStatusError, failure, formatJson, type KubernetesObject, type StatusReason } from "@slipway/objects";
import type { Authorizer } from "../../auth/authorization.ts";
import { type AdmissionStep, type Review, refusal } from "../chain.ts";
import { ConditionError, conditionsHold, type Expression, readExpression } from "../expressions.ts";
import { BudgetError, type EvaluationOptions, PolicyEvaluation } from "./evaluation.ts";
import { type Invocation, invocationsFor, type PolicySurroundings } from "./invocations.ts";
import { type Binding, type Policy, readPolicy } from "./policy.ts";
import type { BoundPolicy } from "./stored-policies.ts";

/** A ValidatingAdmissionPolicy with its expressions compiled. */
export interface ValidatingPolicy extends Policy {
  readonly validations: readonly Validation[];
  readonly annotations: readonly AuditAnnotation[];
}

interface Validation {
  readonly expression: Expression;
  /** Empty if unset. */
  readonly message: string;
  readonly messageExpression: Expression | undefined;
  readonly reason: StatusReason;
}

interface AuditAnnotation {
  readonly key: string;
  readonly expression: Expression;
}

interface ValidatingSpec {
  readonly validations?: readonly {
    readonly expression: string;
    readonly message?: string;
    readonly messageExpression?: string;
    readonly reason?: StatusReason;
  }[];
  readonly auditAnnotations?: readonly { readonly key: string; readonly valueExpression: string }[];
}

export function readValidatingPolicy(object: KubernetesObject): ValidatingPolicy {
  // The cast is safe because stored objects have been validated.
  const { validations = [], auditAnnotations = [] } = (object.spec ?? {}) as unknown as ValidatingSpec;
  const { policy, environment } = readPolicy(object);
  const forMessages = withoutAuthorizer(environment);
  return {
    ...policy,
    validations: validations.map(({ expression, message = "", messageExpression = "", reason = "Invalid" }) => ({
      expression: readExpression(expression, environment, [types.bool]),
      message,
      messageExpression:
        messageExpression === "" ? undefined : readExpression(messageExpression, forMessages, [types.string]),
      reason,
    })),
    annotations: auditAnnotations.map(({ key, valueExpression }) => ({
      key,
      expression: readExpression(valueExpression, environment, [types.string, types.null]),
    })),
  };
}

function withoutAuthorizer(environment: Environment): Environment {
  const variables = new Map([...environment.variables].filter(([name]) => !name.startsWith("authorizer")));
  return { ...environment, variables };
}

/** The reason a policy denies a request. */
interface Denial {
  readonly message: string;
  /** @default "Invalid" */
  readonly reason?: StatusReason | undefined;
  /** The index of the failed validation. If absent, the request is denied regardless of `validationActions`. */
  readonly index?: number | undefined;
}

/** The first denial, with the policy and binding that caused it. */
interface Refusal {
  readonly policy: Policy;
  readonly binding?: Binding | undefined;
  readonly denial: Denial;
}

export interface ValidatingPoliciesOptions {
  readonly policies: () => Promise<readonly BoundPolicy<ValidatingPolicy>[]>;
  readonly surroundings: PolicySurroundings;
  readonly authorize: Authorizer;
}

/** @see Kubernetes, the ValidatingAdmissionPolicy admission plugin */
export function validatingPolicies({ policies, surroundings, authorize }: ValidatingPoliciesOptions): AdmissionStep {
  return {
    async validate(caller, review) {
      const refusals: Refusal[] = [];
      const annotations = new Annotations();
      for (const invocation of await invocationsFor(await policies(), review, surroundings)) {
        const { policy, binding } = invocation;
        if ("problem" in invocation) {
          if (policy.failurePolicy !== "Ignore") {
            refusals.push({ policy, binding, denial: { message: invocation.problem } });
          }
          continue;
        }
        for (const denial of await judge(invocation, { caller, authorize }, annotations)) {
          const { actions } = invocation.binding;
          if (actions.includes("Deny") || denial.index === undefined) refusals.push({ policy, binding, denial });
          if (denial.index === undefined) continue;
          if (actions.includes("Warn")) caller.warn(warningOf(invocation, denial));
          if (actions.includes("Audit")) caller.annotate?.(failureAnnotation, describeForAudit(invocation, denial));
        }
      }
      for (const [key, value] of annotations) caller.annotate?.(key, value);
      const [first] = refusals;
      if (first !== undefined) throw refusedBy(first, review);
    },
  };
}

const failureAnnotation = "validation.policy.admission.k8s.io/validation_failure";

function warningOf({ policy, binding }: Invocation<Policy>, { message }: Denial): string {
  return `Validation failed for ValidatingAdmissionPolicy '${policy.name}' with binding '${binding.name}': ${message}`;
}

function describeForAudit({ policy, binding }: Invocation<Policy>, { message, index }: Denial): string {
  const failure = {
    message,
    policy: policy.name,
    binding: binding.name,
    expressionIndex: index,
    validationActions: binding.actions,
  };
  return formatJson([failure]);
}

/** The message always says "forbidden", even when the status reason differs. */
function refusedBy({ policy, binding, denial }: Refusal, review: Review): ApiStatusError {
  const by = binding === undefined ? "" : ` with binding '${binding.name}'`;
  const message = `ValidatingAdmissionPolicy '${policy.name}'${by} denied request: ${denial.message}`;
  const { status } = refusal(review, message, [{ message }]);
  return new ApiStatusError(failure(denial.reason ?? "Invalid", status.message ?? "", status.details));
}

type Asked = Pick<EvaluationOptions, "authorize" | "caller">;

async function judge(
  invocation: Invocation<ValidatingPolicy>,
  asked: Asked,
  annotations: Annotations,
): Promise<readonly Denial[]> {
  const { failurePolicy, conditions } = invocation.policy;
  const evaluation = new PolicyEvaluation(invocation, asked);
  try {
    if (!(await conditionsHold(conditions, evaluation.scope, failurePolicy))) return [];
    const denials = await denialsOf(invocation, evaluation, asked);
    return [...denials, ...(await annotate(invocation, asked, annotations))];
  } catch (error) {
    if (!(error instanceof BudgetError || error instanceof ConditionError)) throw error;
    return failurePolicy === "Ignore" ? [] : [{ message: error.message, index: 0 }];
  }
}

async function denialsOf(
  invocation: Invocation<ValidatingPolicy>,
  evaluation: PolicyEvaluation,
  asked: Asked,
): Promise<readonly Denial[]> {
  const { validations, failurePolicy } = invocation.policy;
  const values: (Value | EvaluationError)[] = [];
  for (const { expression } of validations) values.push(await evaluation.evaluate(expression));
  const words = new PolicyEvaluation(invocation, { ...asked, budget: evaluation.budget, hasAuthorizer: false });
  const denials: Denial[] = [];
  for (const [index, validation] of validations.entries()) {
    const value = values[index] ?? null;
    if (value === true || (isError(value) && failurePolicy === "Ignore")) continue;
    if (isError(value)) denials.push({ index, message: value.message });
    else denials.push({ index, reason: validation.reason, message: await messageOf(validation, words) });
  }
  return denials;
}

/** Maximum size of a `messageExpression` result in bytes. Longer results are ignored. */
const maxMessageSize = 5 * 1024;

async function messageOf(
  { message, messageExpression, expression }: Validation,
  words: PolicyEvaluation,
): Promise<string> {
  let value: Value | EvaluationError | undefined;
  try {
    value = messageExpression && (await words.evaluate(messageExpression));
  } catch (error) {
    if (!(error instanceof BudgetError)) throw error;
    return `failed messageExpression: ${error.message}`;
  }
  const own = typeof value === "string" ? value.trim() : "";
  const isShown = own !== "" && !own.includes("\n") && new TextEncoder().encode(own).length <= maxMessageSize;
  return (isShown ? own : message.trim()) || `failed expression: ${expression.source.trim()}`;
}

/** Longer values are truncated. */
const maxAnnotationLength = 10 * 1024;

/** Collects audit annotations. Different bindings can produce different values for the same key. */
class Annotations {
  readonly #values = new Map<string, Set<string>>();

  add(key: string, value: string): void {
    this.#values.set(key, (this.#values.get(key) ?? new Set()).add(value));
  }

  *[Symbol.iterator](): Generator<readonly [key: string, value: string]> {
    for (const [key, values] of this.#values) yield [key, [...values].join(", ")];
  }
}

/** @returns the denials caused by annotations that failed to evaluate */
async function annotate(
  invocation: Invocation<ValidatingPolicy>,
  asked: Asked,
  annotations: Annotations,
): Promise<readonly Denial[]> {
  const { policy } = invocation;
  if (policy.annotations.length === 0) return [];
  const evaluation = new PolicyEvaluation(invocation, { ...asked, hasAuthorizer: false });
  const denials: Denial[] = [];
  for (const { key, expression } of policy.annotations) {
    const value = await evaluation.evaluate(expression);
    if (isError(value)) denials.push({ message: value.message });
    else if (typeof value === "string" && value.trim() !== "") {
      annotations.add(`${policy.name}/${key}`, value.trim().slice(0, maxAnnotationLength));
    }
  }
  return policy.failurePolicy === "Ignore" ? [] : denials;
}
