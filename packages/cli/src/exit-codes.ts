/** What the exit code of `slipway` means. */
export const exitCodes = {
  success: 0,
  /** The work could not be done; the error is on stderr. */
  failure: 1,
  /** The command line is invalid. */
  usage: 2,
  /** An error in `diff` or `plan --exit-code`, for which 1 means that there are differences. */
  comparisonFailed: 3,
  /** Ctrl-C or a termination signal. */
  interrupted: 130,
} as const;
export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
