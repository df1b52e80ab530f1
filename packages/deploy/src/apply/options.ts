import type { Note, Removal } from "../model/change.ts";
import type { HookStep } from "../model/hook.ts";
import type { PlanOptions } from "../plan/options.ts";
import type { Plan } from "../plan/plan.ts";
import type { ReadinessRules } from "../readiness/readiness.ts";

export interface DeployOptions extends Omit<PlanOptions, "checksCreations" | "onWarning"> {
  /**
   * Called with the plan before anything is changed; `false` ends the run there.
   * @default goes on
   */
  readonly confirm?: ((plan: Plan) => Promise<boolean>) | undefined;
  /** Replace the built-in readiness rules for some kinds. @default none */
  readonly readinessRules?: ReadinessRules | undefined;
  /** Wait until everything is ready before pruning. Definitions and declared dependencies are always awaited. @default true */
  readonly waits?: boolean | undefined;
  /** The time limit for the whole run, in milliseconds. @default 600_000 */
  readonly timeoutMs?: number | undefined;
  /** Give up on an object that makes no progress for this long, in milliseconds. @default 300_000, or none with `timeoutMs` */
  readonly idleMs?: number | undefined;
  /** Names this run to others that find the set locked: `<user>@<host>/<pid>`. @default "slipway" */
  readonly holder?: string | undefined;
  /** The version of slipway, which is stored in the record. @default "0.0.0" */
  readonly version?: string | undefined;
  /**
   * Stops gracefully: starts no new work, finishes pending work and writes the record. By contrast, `signal` aborts
   * immediately and leaves the next run to resume.
   */
  readonly stop?: AbortSignal | undefined;
}

export interface DeleteOptions
  extends Pick<
    DeployOptions,
    "set" | "timeoutMs" | "holder" | "version" | "host" | "signal" | "stop" | "mayDelete" | "concurrency" | "runsHooks"
  > {
  /** As for {@link DeployOptions.confirm}. The notes name the hooks that do not run. */
  readonly confirm?:
    | ((removals: readonly Removal[], hooks?: readonly HookStep[], notes?: readonly Note[]) => Promise<boolean>)
    | undefined;
}
