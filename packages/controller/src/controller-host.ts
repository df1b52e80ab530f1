/** The clock, timers and log that controllers use. */
export interface ControllerHost {
  readonly now: () => Date;
  /** Logs a failure that no object's status reports. */
  readonly logError: (message: string, error: unknown) => void;
  /** Calls `work` once after `ms` milliseconds. Returns a function that cancels the call. */
  readonly after: (ms: number, work: () => void) => () => void;
}

/** The maximum delay that `setTimeout` supports. */
const longestMs = 2 ** 31 - 1;

export function hostWithTimers({ now, logError }: Pick<ControllerHost, "now" | "logError">): ControllerHost {
  return {
    now,
    logError,
    after: (ms, work) => {
      const timer = setTimeout(work, Math.min(ms, longestMs));
      return () => clearTimeout(timer);
    },
  };
}
