import {
  builtInScope,
  conditionOf,
  formatGroupKind,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  type ObjectRef,
  textAt,
} from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { groupBy, isCompleteJob, isHook, isInstance, isJob, remedy } from "@slipway/objects/facts";
import { definedVersions, findVersion, readDefinition } from "../live/definitions.ts";
import { mapBounded } from "../live/timing.ts";
import { formatOrigin, type Target } from "../model/target.ts";
import { cleanedUp, failureOf, outcomeFromEvents, outcomeFromHistory } from "../readiness/outcomes.ts";
import { type Readiness, type ReadinessRules, readinessOf } from "../readiness/readiness.ts";
import { diagnose, type Reader, readingOnce } from "../readiness/reasons.ts";
import {
  mostReported,
  outdated,
  outdatedMs,
  type Reported,
  undatedStatusOf,
  unlessFallenSilent,
} from "../readiness/status-history.ts";
import { readTerminations, type Termination } from "../readiness/terminations.ts";
import { overruleByFlag, withRemedy } from "../readiness/verdict.ts";
import { follow } from "./follow.ts";
import { noticeIntervals } from "./notices.ts";
import type { RunContext } from "./run-context.ts";

export interface WaitOptions extends RunContext {
  /** Give up on an object that has made no progress for this long, in milliseconds. */
  readonly idleMs: number;
  /** How long the run has lasted, in milliseconds. Its time limit includes what came before this wait. */
  readonly runMs: () => number;
  readonly rules: ReadinessRules | undefined;
  /** The objects that are pruned once this wait is over. @default none */
  readonly leaving?: (() => readonly ObjectRef[]) | undefined;
}

/** An object that has to become ready, with this uid and at least this generation. */
export interface Awaited {
  readonly target: Target;
  readonly uid: string | undefined;
  readonly generation: number | undefined;
  /** This run has written it, so its controller may not have seen it yet. */
  readonly isFresh: boolean;
  readonly resourceVersion: string | undefined;
  /** The failure that its status already reported when this run wrote it. */
  readonly oldFailure: string | undefined;
  /** The deciding part of its status when this run changed its spec, unless the status names its generation. */
  readonly oldStatus?: string | undefined;
  /** @param isComplete whether it is a Job that has completed */
  readonly onReady?: ((isComplete: boolean) => void) | undefined;
}

/** @param before the object before this run wrote it */
export function awaitedOf(
  target: Target,
  live: KubernetesObject,
  isFresh: boolean,
  before?: KubernetesObject,
): Awaited {
  const { uid, generation, resourceVersion } = live.metadata;
  const oldFailure = isFresh ? failureOf(live)?.id : undefined;
  const isChanged = before !== undefined && before.metadata.generation !== generation;
  const oldStatus = isChanged ? undatedStatusOf({ ...before, metadata: live.metadata }) : undefined;
  return { target, uid, generation, resourceVersion, isFresh, oldFailure, oldStatus };
}

interface Pending extends Awaited {
  /** Whether an object without conditions is still expected to get some. */
  reportsConditions: boolean;
  readiness: Readiness;
  latest?: KubernetesObject;
  oldFailure: string | undefined;
  oldStatus?: string | undefined;
  operatorReported?: Reported | undefined;
  /** It is a Job that has disappeared before its end was seen. */
  isLost?: boolean;
  progressMs: number;
  reported?: string;
}

/** In milliseconds. */
const intervals = {
  tick: 250,
  /** How long a controller may take to write the first condition. */
  firstCondition: 10_000,
  /** When a wait has lasted long enough to say how a verdict is overruled. */
  remedy: 30_000,
  ...noticeIntervals,
} as const;

/** Watches objects until each one is ready, has failed or has timed out, and emits an event for each outcome. */
export async function waitUntilReady(awaited: readonly Awaited[], options: WaitOptions): Promise<void> {
  await new Wait(awaited, await findReportingKinds(awaited, options), options).run();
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
        if (this.#elapsedMs - diagnosedMs >= intervals.explanation) {
          for (const entry of this.#pending.values()) await this.#report(entry, reader);
          diagnosedMs = this.#elapsedMs;
        }
        for (const entry of this.#pending.values()) if (entry.isLost) this.#update(entry, await this.#recall(entry));
        for (const entry of this.#pending.values()) this.#checkTime(entry);
        this.#options.signal?.throwIfAborted();
        await this.#reportFailures();
      }
      this.#options.signal?.throwIfAborted();
      await this.#reportFailures();
    } finally {
      this.#scope.end();
      await following;
    }
  }

  #see(key: ObjectKey, object: KubernetesObject | undefined): void {
    const entry = this.#pending.get(key);
    if (entry === undefined) return;
    if (object === undefined || object.metadata.uid !== entry.uid) {
      if (isJob(entry.target.ref)) entry.isLost = true;
      else this.#update(entry, { state: "failed", message: "it was deleted before it became ready" });
    } else if ((object.metadata.generation ?? 0) >= (entry.generation ?? 0)) {
      const failure = failureOf(object);
      if (entry.latest === undefined && !entry.isFresh && failure?.mayHeal) entry.oldFailure = failure.id;
      entry.latest = object;
      entry.operatorReported = mostReported(object, entry.operatorReported);
      if (entry.oldStatus !== undatedStatusOf(object)) entry.oldStatus = undefined;
      this.#update(entry, this.#judge(entry, object));
    }
  }

  /** A failure from before this run counts only once the controller has had the time to try again. */
  #judge(entry: Pending, object: KubernetesObject): Readiness {
    const { target, reportsConditions, oldFailure, oldStatus, operatorReported } = entry;
    const rule = this.#options.rules?.get(formatGroupKind(target.ref));
    const readiness = unlessFallenSilent(
      readinessOf(object, { reportsConditions, rule, input: target.body }),
      object,
      operatorReported,
    );
    const isFinal = readiness.state === "ready" || readiness.state === "failed";
    if (isFinal && oldStatus !== undefined && this.#elapsedMs < outdatedMs) return outdated;
    const failure = readiness.state === "failed" ? failureOf(object) : undefined;
    if (failure === undefined || failure.id !== oldFailure || this.#elapsedMs > failure.retryMs) return readiness;
    return { state: "waiting", message: `an earlier attempt failed (${readiness.message})` };
  }

  /** Its time to live removes a Job that has failed just like one that has completed. */
  async #recall({ target: { ref }, uid, resourceVersion }: Pending): Promise<Readiness> {
    const { client, host, signal } = this.#options;
    const unknown =
      "the Job was deleted, and it is unknown whether it completed. A longer ttlSecondsAfterFinished avoids this.";
    return (
      (await outcomeFromHistory(ref, { uid, resourceVersion }, client, { host, signal })) ??
      (await outcomeFromEvents(ref, uid, client, { signal })) ?? { state: "failed", message: unknown }
    );
  }

  #update(entry: Pending, readiness: Readiness): void {
    const { state, message } = readiness;
    if (message !== entry.readiness.message) entry.progressMs = this.#elapsedMs;
    entry.readiness = readiness;
    if (state === "waiting" || state === "terminating") return;
    this.#pending.delete(entry.target.key);
    if (state === "ready") {
      this.#options.emit({
        type: "ready",
        ref: entry.target.ref,
        message,
        ...(readiness.basis === "silence" && { isUnconfirmed: true }),
      });
      entry.onReady?.(readiness === cleanedUp || isCompleteJob(entry.latest));
    } else this.#failed.push(entry);
    if (this.#pending.size === 0) this.#scope.end();
  }

  #checkTime(entry: Pending): void {
    const { idleMs, remainingMs, runMs } = this.#options;
    const { latest, reportsConditions, readiness, progressMs } = entry;
    if (remainingMs() === 0 || this.#elapsedMs - progressMs > idleMs) {
      const afterMs = remainingMs() === 0 ? runMs() : this.#elapsedMs;
      const message = `timed out after ${Math.round(afterMs / 1000)} s: ${readiness.message}`;
      this.#update(entry, { ...readiness, state: "failed", message });
    } else if (reportsConditions && latest !== undefined && this.#elapsedMs > intervals.firstCondition) {
      entry.reportsConditions = false;
      this.#update(entry, this.#judge(entry, latest));
    } else if (latest !== undefined && (entry.oldFailure ?? entry.oldStatus) !== undefined) {
      this.#update(entry, this.#judge(entry, latest));
    }
  }

  async #diagnose({ latest, readiness }: Pending, reader: Reader): Promise<Readiness> {
    const { signal, leaving } = this.#options;
    return latest === undefined ? readiness : diagnose(latest, readiness, reader, { signal, leaving: leaving?.() });
  }

  async #report(entry: Pending, reader: Reader): Promise<void> {
    const readiness = await this.#diagnose(entry, reader);
    if (!this.#pending.has(entry.target.key)) return;
    if (readiness.state === "ready") return this.#update(entry, readiness);
    if (readiness.message === entry.reported && this.#elapsedMs - this.#reportedMs < intervals.reminder) return;
    entry.reported = readiness.message;
    this.#reportedMs = this.#elapsedMs;
    const message = this.#elapsedMs < intervals.remedy ? readiness.message : withRemedy(readiness, overruleByFlag);
    const details = await this.#readDetails(entry, reader);
    if (this.#pending.has(entry.target.key))
      this.#options.emit({ type: "waiting", ref: entry.target.ref, message, ...details });
  }

  async #readDetails({ latest }: Pending, reader: Reader): Promise<{ readonly terminations?: readonly Termination[] }> {
    const { client, host, signal } = this.#options;
    const terminations = await readTerminations(latest ? [latest] : [], client, { reader, host, signal });
    return terminations.length === 0 ? {} : { terminations };
  }

  async #reportFailures(): Promise<void> {
    const reader = readingOnce(this.#options.client);
    for (let entry = this.#failed.shift(); entry !== undefined; entry = this.#failed.shift()) {
      const { target, latest } = entry;
      const message = withRemedy(await this.#diagnose(entry, reader), overruleByFlag);
      const hasEnded = isJob(target.ref) && latest !== undefined && readinessOf(latest).state === "failed";
      const advice =
        hasEnded && !isHook(target.body)
          ? `. To run it again, pass ${remedy("Recreate", `Job/${target.ref.name}`)}.`
          : "";
      this.#options.emit({
        type: "failed",
        ref: target.ref,
        message: message + advice,
        ...(latest && isInstance(latest) && { reason: textAt(conditionOf(latest, "Ready"), "reason") }),
        origin: formatOrigin(target),
        ...(await this.#readDetails(entry, reader)),
      });
    }
  }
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
