import type { Step } from "./attribute.ts";
import { type Checked, check } from "./checker.ts";
import { type Estimate, unknown } from "./cost.ts";
import type { DeclaredType } from "./declared-type.ts";
import type { Environment } from "./environment.ts";
import { estimateCost } from "./estimator.ts";
import { Evaluation } from "./evaluation.ts";
import { formatIssues, type Issue } from "./issues.ts";
import { LimitExceeded, withinLimits } from "./limits.ts";
import { macros } from "./macros.ts";
import { parse } from "./parser.ts";
import { PlanError, plan } from "./planner.ts";
import type { Type } from "./type.ts";
import { findMistakes } from "./validators.ts";
import { EvaluationError, type Result } from "./value.ts";

/** Kubernetes' cost limit for a single evaluation. */
const MAX_COST = 1_000_000;

export interface Outcome {
  readonly result: Result;
  readonly cost: number;
  /** Whether the evaluation exceeded its cost or time limit. */
  readonly isCancelled: boolean;
}

/** An expression that can be evaluated any number of times. */
export class Program {
  /** The result type. */
  readonly type: Type;
  readonly #checked: Checked;
  readonly #step: Step;

  constructor(checked: Checked, step: Step) {
    this.type = checked.typeOf(checked.expression);
    this.#checked = checked;
    this.#step = step;
  }

  /** Whether the expression refers to this variable. */
  uses(variable: string): boolean {
    return this.#checked.variables.has(variable);
  }

  /** Estimates the cost of an evaluation in which `self` has the type `root`. */
  estimate(root?: DeclaredType): Estimate {
    try {
      return withinLimits(() => estimateCost(this.#checked, root));
    } catch (error) {
      if (!(error instanceof LimitExceeded)) throw error;
      return unknown;
    }
  }

  /**
   * Evaluates the expression. Evaluation errors are returned, not thrown.
   *
   * @param deadline a deadline shared by several evaluations
   */
  evaluate(variables: ReadonlyMap<string, Result>, deadline?: number): Outcome {
    const evaluation = new Evaluation(variables, MAX_COST);
    try {
      const result = withinLimits(() => this.#step(evaluation), deadline);
      return { result, cost: evaluation.cost, isCancelled: false };
    } catch (error) {
      if (!(error instanceof LimitExceeded)) throw error;
      // Running out of time costs as much as reaching the limit, so a slow machine gives the same answer.
      const cost = Math.max(evaluation.cost, MAX_COST + 1);
      return { result: new EvaluationError(error.message), cost, isCancelled: true };
    }
  }
}

/** An expression is invalid. Messages match Kubernetes. */
export class CompileError extends Error {}

/** @throws {CompileError} */
export function compile(source: string, environment: Environment): Program {
  try {
    return withinLimits(() => compileWithin(source, environment));
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    throw new CompileError("compilation failed: expression is too complex", { cause: error });
  }
}

function compileWithin(source: string, environment: Environment): Program {
  const parsed = parse(source, macros);
  refuse(source, parsed.issues);
  const checked = check(parsed.expression, environment);
  refuse(source, checked.issues);
  refuse(source, findMistakes(checked));
  try {
    return new Program(checked, plan(checked, environment.structs));
  } catch (error) {
    if (!(error instanceof PlanError)) throw error;
    throw new CompileError(`program instantiation failed: ${error.message}`, { cause: error });
  }
}

function refuse(source: string, issues: readonly Issue[]): void {
  if (issues.length > 0) throw new CompileError(`compilation failed: ${formatIssues(source, issues)}`);
}

/** Returns the first syntax error, without type-checking. */
export function findSyntaxError(source: string): Issue | undefined {
  try {
    return withinLimits(() => parse(source, macros).issues[0]);
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    return { at: undefined, message: "expression is too complex" };
  }
}
