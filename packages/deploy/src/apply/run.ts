import type { KubeClient } from "@slipway/objects";
import { type Lease, takeLease } from "../inventory/lease.ts";
import type { SetRecord } from "../inventory/record.ts";
import { readRecord, type StoredRecord, writeRecord } from "../inventory/record-store.ts";
import { patient } from "../live/retrying-client.ts";
import { CONCURRENCY, deployHost } from "../live/timing.ts";
import { fieldManagerOf } from "../model/set.ts";
import type { Target } from "../model/target.ts";
import { nameWebhookBackend } from "../model/webhook-backends.ts";
import type { DeployEvent, EventQueue } from "./events.ts";
import type { DeployOptions } from "./options.ts";
import type { RunContext } from "./run-context.ts";

const defaults = {
  timeoutMs: 600_000,
  idleMs: 300_000,
  holder: "slipway",
  version: "0.0.0",
} as const satisfies Partial<DeployOptions>;

/** What applying and deleting a set have in common: the clock, the lease, the record and the summary. */
export class Run {
  readonly options: DeployOptions;
  readonly context: RunContext;
  readonly counts = { created: 0, changed: 0, deleted: 0, unchanged: 0, failed: 0 };
  /** The objects of the plan, once there is one. */
  targets: readonly Target[] = [];
  /** The record that the run has written last. */
  written: SetRecord | undefined;
  readonly #events: EventQueue<DeployEvent>;
  #startMs: number;
  #lease: Lease | undefined;

  constructor(client: KubeClient, options: DeployOptions, events: EventQueue<DeployEvent>) {
    const { set, host = deployHost, timeoutMs = defaults.timeoutMs, concurrency = CONCURRENCY, signal, stop } = options;
    const remainingMs = (): number => Math.max(timeoutMs - this.elapsedMs, 0);
    this.options = options;
    this.#events = events;
    this.#startMs = host.now().getTime();
    this.context = {
      client: patient(client, { host, stop, remainingMs, onWarning: (message) => this.warn(message) }),
      host,
      manager: fieldManagerOf(set),
      concurrency,
      signal,
      remainingMs,
      isStopping: () => stop?.aborted === true || this.#lease?.lost.aborted === true,
      emit: (event) => this.#emit(event),
    };
  }

  get elapsedMs(): number {
    return this.context.host.now().getTime() - this.#startMs;
  }

  /** How long one object may show no progress, in milliseconds. An explicit time limit replaces the default. */
  get idleMs(): number {
    return this.options.idleMs ?? (this.options.timeoutMs === undefined ? defaults.idleMs : Infinity);
  }

  /** Whether nothing has failed and the run has not been interrupted. */
  get mayContinue(): boolean {
    return this.counts.failed === 0 && !this.context.isStopping();
  }

  #emit(event: DeployEvent): void {
    if (event.type === "applied") this.counts[event.action === "created" ? "created" : "changed"] += 1;
    if (event.type === "removed" && event.action === "deleted") this.counts.deleted += 1;
    if (event.type === "failed") this.counts.failed += 1;
    this.#events.push(event);
  }

  warn(message: string): void {
    this.#emit({ type: "warning", message: nameWebhookBackend(message, this.targets) });
  }

  /** Asks once the caller has seen all events. The time that it takes to answer does not count towards the timeout. */
  async ask(question: () => Promise<boolean>): Promise<boolean> {
    const before = this.elapsedMs;
    const goesOn = await this.#events.seen();
    this.context.signal?.throwIfAborted();
    const answer = goesOn && !this.context.isStopping() && (await question());
    this.#startMs += this.elapsedMs - before;
    return answer;
  }

  /** Holds the lease during `work`, which learns whether another run has changed the record since it was read. */
  async locked<Result>(read: StoredRecord, work: (isStale: boolean) => Promise<Result>): Promise<Result> {
    const { set, holder = defaults.holder, stop } = this.options;
    const { client, host, manager, signal } = this.context;
    this.#lease = await takeLease(client, set, {
      host,
      fieldManager: manager,
      holder: `${holder}/${Math.floor(host.random() * 2 ** 32).toString(16)}`,
      signal,
      stop,
      onWarning: (message) => this.warn(message),
    });
    try {
      const { parent } = await readRecord(client, set, { signal });
      const result = await work(parent?.metadata.resourceVersion !== read.parent?.metadata.resourceVersion);
      this.#lease.lost.throwIfAborted();
      return result;
    } finally {
      await this.#lease.release();
    }
  }

  writeRecord(record: SetRecord, previous: StoredRecord): Promise<StoredRecord> {
    this.#lease?.lost.throwIfAborted();
    const { set, version = defaults.version } = this.options;
    const { client, host, manager, signal } = this.context;
    this.written = record;
    return writeRecord(client, set, record, previous, { host, fieldManager: manager, version, signal });
  }

  finish(): void {
    this.#emit({ type: "finished", summary: { ...this.counts, durationMs: this.elapsedMs } });
  }
}
