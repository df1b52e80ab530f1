/** Aborts work that exceeds a limit. Internal: callers receive an error value or a compile error. */
export class LimitExceeded extends Error {
  override readonly message: string = "operation cancelled: actual cost limit exceeded";
}

/** A backstop for operations that are slower than their cost suggests. Normal expressions need under a tenth of it. */
export const MAX_MILLISECONDS = 5_000;
/** The number of steps between clock reads. */
const STEPS_PER_LOOK = 16;

/** The deadline of the innermost {@link withinLimits}. Module state is safe because evaluation is synchronous. */
let deadline = Number.POSITIVE_INFINITY;
let steps = 0;

/** Returns the deadline for work that starts now, on the `performance.now()` clock. */
export function newDeadline(): number {
  return performance.now() + MAX_MILLISECONDS;
}

/**
 * Calls `run`, aborting it if it passes the deadline, overflows the stack or exceeds the maximum string length.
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
 * Call this on each iteration of a potentially unbounded loop.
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
