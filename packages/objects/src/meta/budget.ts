import { requestTooLarge } from "./status.ts";

/** The default budget. A step is the work of processing one value in an object, about half a microsecond. */
const defaultSteps = 2_000_000;

/** The account that is charged for each step. */
export interface Payer {
  pay(steps: number): void;
}

interface BudgetOptions {
  /** @default 2,000,000 */
  readonly steps?: number | undefined;
  /** @default nobody */
  readonly payer?: Payer | undefined;
}

/**
 * Limits the work that one request can cause. Work is counted in steps and stops when they run out. Anything
 * superlinear in its input must be counted here, such as schemas times items, or operations times list length.
 */
export class Budget {
  readonly #steps: number;
  readonly #payer: Payer | undefined;
  #spent = 0;

  constructor({ steps = defaultSteps, payer }: BudgetOptions = {}) {
    this.#steps = steps;
    this.#payer = payer;
  }

  /** The steps used so far. Exceeds the budget once it is exhausted. */
  get spent(): number {
    return this.#spent;
  }

  get isExhausted(): boolean {
    return this.#spent > this.#steps;
  }

  /** Whether the same work would fit once more. */
  get allowsAgain(): boolean {
    return this.#spent * 2 <= this.#steps;
  }

  /** Counts steps without throwing, for callers that detect and report exhaustion themselves. */
  count(steps: number): void {
    this.#spent += steps;
    this.#payer?.pay(steps);
  }

  /** @throws {ApiStatusError} `RequestEntityTooLarge` if the budget is exceeded. */
  spend(steps: number): void {
    this.count(steps);
    if (this.isExhausted) throw requestTooLarge(`it takes more than the ${this.#steps} steps that one request may`);
  }
}
