import type { SandboxJob, SandboxJobResult } from "./job.ts";
import { SandboxThread } from "./thread.ts";

const MAX_THREADS = 3;
/** How long a job may keep the others waiting. This decides only where jobs run, never their outcome. */
const SLOW_AFTER_MS = 1000;
/**
 * The separate time for starting a thread and loading a revision. Another thread would have to repeat them, so on a
 * busy machine each job would count as slow, and would end a thread that had nearly finished loading.
 */
const SLOW_LOAD_AFTER_MS = 10_000;
const MAX_SUSPECTS = 10_000;
/** After so many slow jobs in a row, a namespace's other instances of that revision count as slow too. */
const MAX_STRIKES = 3;

type Runner = Pick<SandboxThread, "run" | "stop">;

interface Task {
  readonly job: SandboxJob;
  /** The keys under which a slow job is counted: its revision, and its namespace and its instance with that revision. */
  readonly keys: readonly [string, string, string];
  /** Where the job runs. An `overdue` one began as a quick job, and may have to give its thread to another. */
  lane: "quick" | "overdue" | "slow";
  settle(outcome: SandboxJobResult | Promise<SandboxJobResult>): void;
}

/**
 * Runs one quick job at a time, those with the fewest slow neighbours first. Jobs that are known to be slow queue for
 * another thread, so that no number of them keeps a quick job waiting for more than a moment.
 */
export class SandboxThreadPool implements AsyncDisposable {
  readonly #queue: Task[] = [];
  readonly #running = new Map<Task, Runner>();
  readonly #idle: Runner[] = [];
  /** The number of slow jobs in a row, by key. */
  readonly #strikes = new Map<string, number>();
  readonly #createThread: () => Runner;
  #isClosed = false;

  constructor(createThread = (): Runner => new SandboxThread()) {
    this.#createThread = createThread;
  }

  run(job: SandboxJob): Promise<SandboxJobResult> {
    const namespace = `${job.revision}/${job.input?.namespace || `/${job.input?.name}`}`;
    const keys = [job.revision, namespace, `${namespace}/${job.input?.name}`] as const;
    return new Promise((settle) => {
      this.#queue.push({ job, keys, lane: "quick", settle });
      this.#dispatch();
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    this.#dispatch();
    await Promise.all([...this.#idle.splice(0), ...this.#running.values()].map((thread) => thread.stop()));
  }

  #dispatch(): void {
    if (this.#isClosed) {
      for (const task of this.#queue.splice(0))
        task.settle({ failure: "the sandbox was stopped.", isOverLimit: false });
    }
    const running = [...this.#running.keys()];
    const quick = running.some(({ lane }) => lane === "quick") ? undefined : this.#nextQuick();
    if (quick !== undefined) {
      if (running.length === MAX_THREADS) this.#evict(running.find(({ lane }) => lane === "overdue"));
      void this.#start(quick, "quick");
    }
    const mayStartSlow = this.#strikes.size > 0 && running.every(({ lane }) => lane === "quick");
    const slow = mayStartSlow ? this.#queue.find((task) => this.#isSlow(task)) : undefined;
    if (slow !== undefined) void this.#start(slow, "slow");
    if (this.#running.size === 0) for (const spare of this.#idle.splice(1)) void spare.stop();
  }

  #isSlow({ keys: [, namespace, instance] }: Task): boolean {
    return this.#strikes.has(instance) || (this.#strikes.get(namespace) ?? 0) >= MAX_STRIKES;
  }

  #nextQuick(): Task | undefined {
    for (const suspicions of [0, 1, 2]) {
      const next = this.#queue.find(
        (task) => !this.#isSlow(task) && task.keys.filter((key) => this.#strikes.has(key)).length <= suspicions,
      );
      if (next !== undefined) return next;
    }
    return undefined;
  }

  /** Ends a job, which starts again among the slow ones. A render has no effects, so nothing is lost. */
  #evict(task: Task | undefined): void {
    if (task === undefined) return;
    void this.#running.get(task)?.stop();
    this.#running.delete(task);
    this.#queue.push({ ...task });
  }

  async #start(task: Task, lane: "quick" | "slow"): Promise<void> {
    const thread = this.#idle.pop() ?? this.#createThread();
    this.#queue.splice(this.#queue.indexOf(task), 1);
    this.#running.set(task, thread);
    task.lane = lane;
    const onOverdue = (): void => {
      if (task.lane !== "quick") return;
      task.lane = "overdue";
      this.#strike(task);
      this.#dispatch();
    };
    let timer = setTimeout(onOverdue, SLOW_LOAD_AFTER_MS);
    const running = thread.run(task.job, () => {
      clearTimeout(timer);
      timer = setTimeout(onOverdue, SLOW_AFTER_MS);
    });
    const outcome = await running.catch(() => undefined);
    clearTimeout(timer);
    if (!this.#running.delete(task)) return; // evicted
    const isOverLimit = outcome !== undefined && "failure" in outcome && outcome.isOverLimit;
    if (!isOverLimit) for (const key of task.keys) this.#strikes.delete(key);
    else if (task.lane === "quick") this.#strike(task);
    this.#idle.push(thread);
    this.#dispatch();
    task.settle(running);
  }

  #strike({ keys }: Task): void {
    if (this.#strikes.size > MAX_SUSPECTS) this.#strikes.clear();
    for (const key of keys) this.#strikes.set(key, (this.#strikes.get(key) ?? 0) + 1);
  }
}
