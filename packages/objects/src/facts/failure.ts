/** A failure stays data up to the place that shows it, and is laid out for a terminal only here. */
import { SlipwayError, type SlipwayErrorCode } from "../meta/errors.ts";

export interface Failure {
  /** What has happened, without a full stop: `the release of Site has stopped at shop`. */
  readonly what: string;
  /** The reason of the condition, such as `RolloutStopped`. */
  readonly reason?: string | undefined;
  /** Why it has happened. Each cause gets a line of its own. */
  readonly causes: readonly string[];
  /** Sentences about who is affected, and who is not. */
  readonly affected?: readonly string[] | undefined;
  readonly steps?: readonly NextStep[] | undefined;
}

export interface NextStep {
  /** The purpose, without a colon: `To go back`. */
  readonly label: string;
  /** A command, or a few words. A command names no cluster, because the run that prints it adds its own. */
  readonly text: string;
}

/** Lays a failure out in paragraphs. It has neither the leading `error: ` nor a last newline. */
export function formatFailure({ what, reason, causes, affected = [], steps = [] }: Failure): string {
  const width = Math.max(...steps.map(({ label }) => label.length));
  const paragraphs = [
    [reason ? `${what} (${reason})` : what],
    causes.map((cause) => `  ${cause.replaceAll("\n", "\n    ")}`),
    affected,
    steps.map(({ label, text }) => `  ${`${label}:`.padEnd(width + 1)}  ${text}`),
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => [...new Set(lines)].join("\n"))
    .join("\n\n");
}

/** An error that a command prints as a {@link Failure}. Programs read its `message`, which stays one line. */
export class FailureError extends SlipwayError {
  readonly failure: Failure;

  constructor(failure: Failure, options: { readonly code: SlipwayErrorCode; readonly message?: string }) {
    super(options.message ?? `${failure.what}: ${failure.causes.join(" ")}`, { code: options.code });
    this.failure = failure;
  }

  /** The failure as a command prints it. */
  format(): string {
    return formatFailure(this.failure);
  }

  static isFailureError(value: unknown): value is FailureError {
    return SlipwayError.isSlipwayError(value) && "failure" in value;
  }
}
