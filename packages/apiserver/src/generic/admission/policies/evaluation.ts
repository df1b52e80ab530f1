import { isError, jsonValue, type Result, type Value } from "@slipway/cel";
import { COST_PER_STEP, EvaluationError, Mapping } from "@slipway/cel/internal";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import type { Authorizer } from "../../auth/authorization.ts";
import type { Caller } from "../../kinds/objects.ts";
import { describeFailure, type Expression, ExpressionScope, outOfBudget } from "../expressions.ts";
import type { Invocation } from "./invocations.ts";
import type { Policy, PolicyVariable } from "./policy.ts";

/** The total cost budget for a policy's expressions. */
const maxPolicyCost = 10_000_000;

/** A policy's expressions exceeded their cost budget. */
export class BudgetError extends Error {
  override readonly message: string = outOfBudget;
}

export interface EvaluationOptions {
  readonly caller: Caller;
  readonly authorize: Authorizer;
  /** @default {@link maxPolicyCost} */
  readonly budget?: number | undefined;
  /**
   * Whether expressions can use `authorizer`.
   *
   * @default true
   */
  readonly hasAuthorizer?: boolean | undefined;
}

/** Evaluates a policy's expressions for one request. Variable values are shared between the expressions. */
export class PolicyEvaluation {
  readonly scope: ExpressionScope;
  readonly #variables: VariableValues;
  readonly #known: ReadonlyMap<string, Result>;
  readonly #caller: EvaluationOptions["caller"];
  #budget: number;

  constructor({ policy, review, params, namespace }: Invocation<Policy>, options: EvaluationOptions) {
    const { caller, authorize, budget = maxPolicyCost, hasAuthorizer = true } = options;
    this.#caller = caller;
    this.#budget = budget;
    this.#variables = new VariableValues(policy.variables, (program) => program.evaluate(this.#known));
    this.scope = new ExpressionScope({
      user: caller.user,
      review,
      authorize,
      variables: new Map<string, Result>([
        ["namespaceObject", namespace && jsonValue(visiblePart(namespace))],
        ["params", params && jsonValue(params)],
        ["variables", this.#variables],
      ]),
    });
    const known = [...this.scope.variables].filter(([name]) => hasAuthorizer || !name.startsWith("authorizer"));
    this.#known = new Map(known);
  }

  /** The remaining cost budget. */
  get budget(): number {
    return this.#budget;
  }

  /**
   * @returns the value, or an error with Kubernetes' message
   * @throws {BudgetError}
   */
  async evaluate({ source, program, problem }: Expression): Promise<Value | EvaluationError> {
    if (program === undefined) return new EvaluationError(`compilation error: ${problem}`);
    const { result, cost } = await this.scope.evaluate(program, () => {
      this.#variables.forgetUnsettled();
      return this.#known;
    });
    const total = cost + this.#variables.takeCost();
    this.#caller.budget.spend(total / COST_PER_STEP);
    this.#budget -= total;
    if (this.#budget < 0) throw new BudgetError();
    return isError(result) ? new EvaluationError(describeFailure(source, result.message)) : result;
  }
}

/** `namespaceObject` omits managedFields and ownerReferences. */
function visiblePart({ metadata, spec = {}, status = {} }: KubernetesObject): JsonObject {
  const { managedFields: _m, ownerReferences: _o, ...visible } = metadata;
  return { metadata: visible as JsonObject, spec, status };
}

type Evaluate = (program: NonNullable<Expression["program"]>) => { readonly result: Result; readonly cost: number };

/** The `variables` map. Each variable is evaluated on first use. */
class VariableValues extends Mapping {
  readonly #expressions: ReadonlyMap<string, Expression>;
  readonly #evaluate: Evaluate;
  readonly #values = new Map<string, { readonly result: Result; readonly cost: number }>();
  /** Variables computed for the current expression, which may need to be evaluated again. */
  #unsettled: string[] = [];
  #cost = 0;

  constructor(variables: readonly PolicyVariable[], evaluate: Evaluate) {
    super();
    this.#expressions = new Map(variables.map(({ name, expression }) => [name, expression]));
    this.#evaluate = evaluate;
  }

  get size(): number {
    return this.#expressions.size;
  }

  keys(): Iterable<Value> {
    return this.#expressions.keys();
  }

  find(key: Value): Result | undefined {
    const name = String(key);
    const expression = this.#expressions.get(name);
    if (expression === undefined) return undefined;
    const known = this.#values.get(name);
    if (known !== undefined) return known.result;
    const outcome = this.#outcomeOf(name, expression);
    this.#values.set(name, outcome);
    this.#unsettled.push(name);
    this.#cost += outcome.cost;
    return outcome.result;
  }

  #outcomeOf(name: string, { program, problem }: Expression): { readonly result: Result; readonly cost: number } {
    const failed = `composited variable "${name}" fails to`;
    if (program === undefined) return { result: new EvaluationError(`${failed} compile: ${problem}`), cost: 0 };
    const { result, cost } = this.#evaluate(program);
    return isError(result)
      ? { result: new EvaluationError(`${failed} evaluate: ${result.message}`), cost }
      : { result, cost };
  }

  /** Discards values that were computed while an authorization decision was pending. */
  forgetUnsettled(): void {
    for (const name of this.#unsettled) this.#values.delete(name);
    this.#unsettled = [];
    this.#cost = 0;
  }

  /** Returns the cost accumulated since the last call. */
  takeCost(): number {
    const cost = this.#cost;
    this.#unsettled = [];
    this.#cost = 0;
    return cost;
  }
}
