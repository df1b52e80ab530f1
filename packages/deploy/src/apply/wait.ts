import { builtInScope, formatGroupKind, type KubernetesObject, memberAt, type ObjectKey } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { definedVersions, findVersion, readDefinition } from "../live/definitions.ts";
import { mapBounded } from "../live/timing.ts";
import { groupBy } from "../model/group-by.ts";
import { formatOrigin, type Target } from "../model/target.ts";
import { hasReadiness, type Readiness, type ReadinessRules, readinessOf } from "../readiness/readiness.ts";
import { diagnose, type Reader, readingOnce } from "../readiness/reasons.ts";
import { follow } from "./follow.ts";
import type { RunContext } from "./run-context.ts";

export interface WaitOptions extends RunContext {
  /** Give up on an object that has made no progress for this long, in milliseconds. */
  readonly idleMs: number;
  readonly rules: ReadinessRules | undefined;
}

/** An object that has to become ready, with this uid and at least this generation. */
export interface Awaited {
  readonly target: Target;
  readonly uid: string | undefined;
  readonly generation: number | undefined;
  /** This run has written it, so its controller may not have seen it yet. */
  readonly isFresh: boolean;
}

interface Pending extends Awaited {
  /** Whether an object without conditions is still expected to get some. */
  reportsConditions: boolean;
  readiness: Readiness;
  latest?: KubernetesObject;
  progressMs: number;
  reported?: string;
}

/** In milliseconds. */
const intervals = {
  tick: 250,
  /** How often pods and events are read to explain why objects are not ready. */
  diagnosis: 3_000,
  /** How long a controller may take to write the first condition. */
  firstCondition: 10_000,
  /** When an unchanged message is repeated. Some CI systems stop a job that is silent for a minute. */
  reminder: 55_000,
} as const;

/** Watches objects until each one is ready, has failed or has timed out, and emits an event for each outcome. */
export async function waitUntilReady(all: readonly Awaited[], options: WaitOptions): Promise<void> {
  const awaited = all.filter(({ target }) => hasReadiness(target.ref, options.rules));
  if (awaited.length > 0) await new Wait(awaited, await findReportingKinds(awaited, options), options).run();
}

class Wait {
  readonly #options: WaitOptions;
  readonly #pending = new Map<ObjectKey, Pending>();
  readonly #failed: Pending[] = [];
  readonly #scope: ReturnType<typeof abortScope>;
  readonly #startMs: number;
  #reportedMs = 0;

  constructor(awaited: readonly Awaited[], reportingKinds: ReadonlySet<string>, options: WaitOptions) {
    this.#options = options;
    this.#scope = abortScope(options.signal);
    this.#startMs = options.host.now().getTime();
    const readiness: Readiness = { state: "waiting", message: "its status has not been read yet" };
    for (const each of awaited) {
      const reportsConditions = each.isFresh && reportingKinds.has(formatGroupKind(each.target.ref));
      this.#pending.set(each.target.key, { ...each, reportsConditions, readiness, progressMs: 0 });
    }
  }

  get #elapsedMs(): number {
    return this.#options.host.now().getTime() - this.#startMs;
  }

  async run(): Promise<void> {
    const { host, client, isStopping } = this.#options;
    const { signal } = this.#scope;
    const refs = Array.from(this.#pending.values(), ({ target }) => target.ref);
    const following = follow(refs, { ...this.#options, signal, onState: (key, object) => this.#see(key, object) });
    try {
      for (let diagnosedMs = 0; !signal.aborted && !isStopping(); ) {
        await host.sleep(intervals.tick, signal).catch(() => {});
        const reader = readingOnce(client);
        if (this.#elapsedMs - diagnosedMs >= intervals.diagnosis) {
          for (const entry of this.#pending.values()) await this.#report(entry, reader);
          diagnosedMs = this.#elapsedMs;
        }
        for (const entry of this.#pending.values()) this.#checkTime(entry);
        this.#options.signal?.throwIfAborted();
        for (const entry of this.#failed) await this.#reportFailure(entry, reader);
        this.#failed.length = 0;
      }
    } finally {
      this.#scope.end();
      await following;
    }
  }

  #see(key: ObjectKey, object: KubernetesObject | undefined): void {
    const entry = this.#pending.get(key);
    if (entry === undefined) return;
    if (object === undefined || object.metadata.uid !== entry.uid) {
      this.#update(entry, readinessOfDeleted(entry.target.body));
    } else if ((object.metadata.generation ?? 0) >= (entry.generation ?? 0)) {
      entry.latest = object;
      const rule = this.#options.rules?.get(formatGroupKind(entry.target.ref));
      this.#update(entry, readinessOf(object, { reportsConditions: entry.reportsConditions, rule }));
    }
  }

  #update(entry: Pending, readiness: Readiness): void {
    const { state, message } = readiness;
    if (message !== entry.readiness.message) entry.progressMs = this.#elapsedMs;
    entry.readiness = readiness;
    if (state === "waiting" || state === "terminating") return;
    this.#pending.delete(entry.target.key);
    if (state === "ready") this.#options.emit({ type: "ready", ref: entry.target.ref, message });
    else this.#failed.push(entry);
    if (this.#pending.size === 0) this.#scope.end();
  }

  #checkTime(entry: Pending): void {
    const { idleMs, remainingMs } = this.#options;
    const { latest, reportsConditions, readiness, progressMs } = entry;
    if (remainingMs() === 0 || this.#elapsedMs - progressMs > idleMs) {
      const message = `timed out after ${Math.round(this.#elapsedMs / 1000)} s: ${readiness.message}`;
      this.#update(entry, { state: "failed", message });
    } else if (reportsConditions && latest !== undefined && this.#elapsedMs > intervals.firstCondition) {
      entry.reportsConditions = false;
      if (readinessOf(latest).state === "ready")
        this.#update(entry, { state: "ready", message: "ready, reports nothing" });
    }
  }

  async #diagnose({ latest, readiness }: Pending, reader: Reader): Promise<Readiness> {
    return latest === undefined ? readiness : diagnose(latest, readiness, reader, { signal: this.#options.signal });
  }

  async #report(entry: Pending, reader: Reader): Promise<void> {
    const readiness = await this.#diagnose(entry, reader);
    if (!this.#pending.has(entry.target.key)) return;
    if (readiness.state === "ready") return this.#update(entry, readiness);
    if (readiness.message === entry.reported && this.#elapsedMs - this.#reportedMs < intervals.reminder) return;
    entry.reported = readiness.message;
    this.#reportedMs = this.#elapsedMs;
    this.#options.emit({ type: "waiting", ref: entry.target.ref, message: readiness.message });
  }

  async #reportFailure(entry: Pending, reader: Reader): Promise<void> {
    const { message } = await this.#diagnose(entry, reader);
    this.#options.emit({ type: "failed", ref: entry.target.ref, message, origin: formatOrigin(entry.target) });
  }
}

/** A Job with a time to live is expected to disappear. */
function readinessOfDeleted({ kind, spec }: KubernetesObject): Readiness {
  return kind === "Job" && memberAt(spec, "ttlSecondsAfterFinished") !== undefined
    ? { state: "ready", message: "Job has finished and was cleaned up" }
    : { state: "failed", message: "it was deleted before it became ready" };
}

/** Finds the custom kinds that may report conditions: all but those whose definition shows that they have none. */
async function findReportingKinds(awaited: readonly Awaited[], options: WaitOptions): Promise<ReadonlySet<string>> {
  const { client, concurrency, rules, signal } = options;
  const custom = awaited.filter(({ target, isFresh }) => isFresh && builtInScope(target.ref) === undefined);
  const byKind = groupBy(custom, ({ target }) => formatGroupKind(target.ref));
  const names = await mapBounded([...byKind], concurrency, async ([name, [{ target }]]) => {
    if (rules?.has(name) === true) return [];
    const definition = await readDefinition(target.ref, client, await client.kinds({ signal }), signal);
    if (typeof definition === "string") return [name];
    const schema = findVersion(definedVersions(definition), target.ref)?.schema;
    return memberAt(schema, "properties", "status", "properties", "conditions") === undefined ? [] : [name];
  });
  return new Set(names.flat());
}
