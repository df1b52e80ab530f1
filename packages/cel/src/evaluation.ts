import { checkTime, LimitExceeded } from "./limits.ts";
import type { Result } from "./value.ts";

/** One evaluation of an expression: its variables, and what it has cost so far. */
export class Evaluation {
  readonly variables: ReadonlyMap<string, Result>;
  /** One slot per macro variable. */
  readonly locals: (Result | undefined)[] = [];
  cost = 0;
  readonly #limit: number;

  constructor(variables: ReadonlyMap<string, Result>, limit: number) {
    this.variables = variables;
    this.#limit = limit;
  }

  /** @throws {LimitExceeded} */
  charge(cost: number): void {
    this.cost += cost;
    if (this.cost > this.#limit) throw new LimitExceeded();
    checkTime();
  }
}
