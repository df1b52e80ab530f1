import type { Compiled, KubeClient } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { applySet, type OnStart } from "./apply/apply-set.ts";
import { type DeployEvent, EventQueue } from "./apply/events.ts";
import type { DeleteOptions, DeployOptions } from "./apply/options.ts";
import { removeSet } from "./apply/remove-set.ts";
import { Run } from "./apply/run.ts";
import { checkSet } from "./model/set.ts";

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

/** Like {@link deploy}, with a step between the confirmation and the first change. */
export function deployAfter(
  onStart: OnStart | undefined,
  compiled: readonly Compiled[],
  client: KubeClient,
  options: DeployOptions,
): AsyncGenerator<DeployEvent> {
  return eventsOf(options, (run) => applySet(compiled, run, onStart), client);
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
