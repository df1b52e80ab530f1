/** Ends an evaluation that takes more than it may. Thrown inside; callers get an error value or a compile error. */
export class LimitExceeded extends Error {
  override readonly message: string = "operation cancelled: actual cost limit exceeded";
}

/** Some steps take longer than they cost. No expression within its cost limit needs a tenth of this. */
export const MAX_MILLISECONDS = 5_000;
/** The clock is looked at once in so many steps. */
const STEPS_PER_LOOK = 16;

/** That of the innermost {@link withinLimits}. Expressions never wait, so nothing else runs meanwhile. */
let deadline = Number.POSITIVE_INFINITY;
let steps = 0;

/** The deadline of work that begins now, by the clock of `performance.now()`. */
export function newDeadline(): number {
  return performance.now() + MAX_MILLISECONDS;
}

/**
 * Ends `run` when time, the stack or the length of a text runs out, whatever an expression asks for.
 *
 * @throws {LimitExceeded}
 */
export function withinLimits<Result>(run: () => Result, until: number = newDeadline()): Result {
  const outer = deadline;
  deadline = Math.min(outer, until);
  try {
    return run();
  } catch (error) {
    throw error instanceof RangeError ? new LimitExceeded(undefined, { cause: error }) : error;
  } finally {
    deadline = outer;
  }
}

/**
 * For every step that may be repeated without end.
 *
 * @throws {LimitExceeded}
 */
export function checkTime(): void {
  steps += 1;
  if (steps % STEPS_PER_LOOK === 0) checkTimeNow();
}

/**
 * Call this before a step that can take long by itself.
 *
 * @throws {LimitExceeded}
 */
export function checkTimeNow(): void {
  if (performance.now() > deadline) throw new LimitExceeded();
}
