import { ApiStatusError, failure, type Payer } from "@slipway/objects";

/** Total capacity in `Budget` steps per second, about half of one CPU core. */
const stepsPerSecond = 1_000_000;
/** The fraction of usage that still counts after one second, giving a window of about ten seconds. */
const keptPerSecond = 0.9;
const capacity = stepsPerSecond / (1 - keptPerSecond);
/** The base cost of a request. */
const stepsPerRequest = 300;
/** Accounts below this usage are dropped. Decaying this far takes longer than the request timeout. */
const fewestSteps = 0.1;
const longestWaitSeconds = 10;

/** One client's recent usage. */
class WorkAccount implements Payer {
  used = 0;

  pay(steps: number): void {
    this.used += steps;
  }
}

export type { WorkAccount };

/**
 * Divides server time fairly among clients. When demand exceeds capacity, clients above their fair share must wait.
 * Light users are always served, and the others split the rest equally.
 */
export class WorkShares {
  readonly #accounts = new Map<string, WorkAccount>();
  #share = Number.POSITIVE_INFINITY;
  #second = 0;

  /** Charges a client for one request and returns its account. */
  accountOf(client: string): WorkAccount {
    const account = this.#accounts.get(client) ?? new WorkAccount();
    this.#accounts.set(client, account);
    account.pay(stepsPerRequest);
    return account;
  }

  /** @throws {ApiStatusError} `TooManyRequests`, with the time after which the client is within its share again */
  requireShare(account: WorkAccount, nowMs: number): void {
    this.#settle(Math.floor(nowMs / 1_000));
    const { used } = account;
    if (used <= this.#share) return;
    const seconds = Math.ceil(Math.log(this.#share / used) / Math.log(keptPerSecond));
    const retryAfterSeconds = Math.min(Math.max(seconds, 1), longestWaitSeconds);
    const message = `you have ordered more work than your share of this server, please try again in ${retryAfterSeconds} s`;
    throw new ApiStatusError(failure("TooManyRequests", message, { retryAfterSeconds }));
  }

  /** Once a second, decays past usage and computes the fair share that fits the capacity. */
  #settle(second: number): void {
    if (second === this.#second) return;
    const kept = keptPerSecond ** (second - this.#second);
    this.#second = second;
    for (const [client, account] of this.#accounts) {
      account.used *= kept;
      if (account.used < fewestSteps) this.#accounts.delete(client);
    }
    const uses = Array.from(this.#accounts.values(), ({ used }) => used).sort((a, b) => a - b);
    let left = capacity;
    for (const [index, used] of uses.entries()) {
      this.#share = left / (uses.length - index);
      if (used > this.#share) return;
      left -= used;
    }
    this.#share = Number.POSITIVE_INFINITY;
  }
}
