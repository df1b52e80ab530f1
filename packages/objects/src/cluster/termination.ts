/** Why a container has ended. All texts are masked. */
export interface Termination {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** `OOMKilled, exit code 137` */
  readonly exit: string;
  /** The failure of its liveness or startup probe, or `""`. */
  readonly probe: string;
  /** The lines of its termination message, unless the log has them. */
  readonly message: readonly string[];
  /** The last lines of its log. */
  readonly log: readonly string[];
  /** Why the log is missing, or `""`. */
  readonly note: string;
}
