import type { Compiled, KubeClient } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { applySet } from "./apply-set.ts";
import type { Removal } from "./change.ts";
import { type DeployEvent, EventQueue } from "./events.ts";
import type { Plan, PlanOptions } from "./plan.ts";
import type { ReadinessRules } from "./readiness.ts";
import { removeSet } from "./remove-set.ts";
import { Run } from "./run.ts";
import { checkSet } from "./set.ts";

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
  /** Give up on an object that makes no progress for this long, in milliseconds. @default 300_000 */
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

/**
 * Applies the objects in stages, waits until they are ready, and prunes objects from earlier runs that are no longer in
 * the input. If interrupted at any point, the next run resumes.
 *
 * If the plan contains an object that cannot be applied, nothing changes and the last event counts it as failed.
 * Leaving the loop aborts the run.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` for invalid input; `SET_LOCKED` if another run holds the set's lock.
 */
export function deploy(
  compiled: readonly Compiled[],
  client: KubeClient,
  options: DeployOptions,
): AsyncGenerator<DeployEvent> {
  return eventsOf(options, (run) => applySet(compiled, run), client);
}

export interface DeleteOptions
  extends Pick<
    DeployOptions,
    "set" | "timeoutMs" | "holder" | "version" | "host" | "signal" | "stop" | "mayDelete" | "concurrency"
  > {
  /** As for {@link DeployOptions.confirm}. */
  readonly confirm?: ((removals: readonly Removal[]) => Promise<boolean>) | undefined;
}

/** Deletes everything that a set has put into the cluster, in reverse order, and its record at the end. */
export function deleteSet(client: KubeClient, options: DeleteOptions): AsyncGenerator<DeployEvent> {
  const { confirm, ...others } = options;
  return eventsOf(others, (run) => removeSet(run, confirm), client);
}

async function* eventsOf(
  options: DeployOptions,
  work: (run: Run) => Promise<void>,
  client: KubeClient,
): AsyncGenerator<DeployEvent> {
  checkSet(options.set);
  const queue = new EventQueue<DeployEvent>();
  const scope = abortScope(options.signal);
  const run = new Run(client, { ...options, signal: scope.signal }, queue);
  const running = work(run).finally(() => queue.end());
  running.catch(() => {}); // reported below
  let isDone = false;
  try {
    yield* queue;
    isDone = true;
  } finally {
    if (!isDone) scope.end();
    await running
      .catch((error: unknown) => {
        if (isDone) throw error;
      })
      .finally(() => scope.end());
  }
}
