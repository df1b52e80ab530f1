import {
  type Compiled,
  type GroupVersionKind,
  isJsonArray,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
} from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { type ApplyContext, applyChange } from "./apply-change.ts";
import { type Change, isWrite, type Removal } from "./change.ts";
import { type DeployEvent, EventQueue, type Summary } from "./events.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { forgetRelease } from "./helm-releases.ts";
import { type Lease, takeLease } from "./lease.ts";
import { memberAt } from "./member-at.ts";
import { patient } from "./patient-client.ts";
import { CONCURRENCY, changesOf, createPlan, isEmptyPlan, obstaclesOf, type Plan, type PlanOptions } from "./plan.ts";
import { planRemovals } from "./prune.ts";
import { createRecord, type RecordEntry, recordedUid, type SetRecord } from "./record.ts";
import { deleteRecord, readRecord, type StoredRecord, writeRecord } from "./record-store.ts";
import { removeObjects } from "./remove-objects.ts";
import { checkSet, type DeploySet, fieldManagerOf } from "./set.ts";
import { survey } from "./survey.ts";
import type { Target } from "./target.ts";
import { type DeployHost, deployHost, workAlong } from "./timing.ts";
import { explain } from "./verdict.ts";
import { type Awaited, waitUntilReady } from "./wait.ts";

export interface DeployOptions extends Omit<PlanOptions, "checksCreations"> {
  /** Called with the plan before any change. Return `false` to cancel the run. @default no confirmation */
  readonly confirm?: ((plan: Plan) => Promise<boolean>) | undefined;
  /** Wait until everything is ready. @default true */
  readonly waits?: boolean | undefined;
  /** For the whole run, in milliseconds. @default 600_000 */
  readonly timeoutMs?: number | undefined;
  /** Give up on an object that makes no progress for this long, in milliseconds. @default 300_000 */
  readonly idleMs?: number | undefined;
  /** Names this run to others that find the set locked: `<user>@<host>/<pid>`. @default "slipway" */
  readonly holder?: string | undefined;
  /** The Slipway version to store in the record. @default "0.0.0" */
  readonly version?: string | undefined;
  /**
   * Stops gracefully: starts no new work, finishes pending work and writes the record. By contrast, `signal` aborts
   * immediately and leaves the next run to resume.
   */
  readonly stop?: AbortSignal | undefined;
}

const defaults = {
  waits: true,
  timeoutMs: 600_000,
  idleMs: 300_000,
  holder: "slipway",
  version: "0.0.0",
} as const satisfies Partial<DeployOptions>;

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
  return eventsOf(options, (run) => run.apply(compiled), client);
}

export interface DeleteOptions
  extends Pick<DeployOptions, "set" | "timeoutMs" | "holder" | "version" | "host" | "signal" | "stop" | "mayDelete"> {
  /** As for {@link DeployOptions.confirm}. */
  readonly confirm?: ((removals: readonly Removal[]) => Promise<boolean>) | undefined;
}

/** Deletes everything that a set has put into the cluster, in reverse order, and its record at the end. */
export function deleteSet(client: KubeClient, options: DeleteOptions): AsyncGenerator<DeployEvent> {
  const { confirm, ...others } = options;
  return eventsOf(others, (run) => run.deleteAll(confirm), client);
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

class Run {
  readonly #client: KubeClient;
  readonly #options: DeployOptions;
  readonly #events: EventQueue<DeployEvent>;
  readonly #host: DeployHost;
  readonly #set: DeploySet;
  readonly #manager: string;
  readonly #startMs: number;
  readonly #counts = { created: 0, changed: 0, deleted: 0, unchanged: 0, failed: 0 };
  #lease: Lease | undefined;

  constructor(client: KubeClient, options: DeployOptions, events: EventQueue<DeployEvent>) {
    this.#options = options;
    this.#events = events;
    this.#host = options.host ?? deployHost;
    this.#client = patient(client, {
      host: this.#host,
      onWarning: (message) => this.#emit({ type: "warning", message }),
    });
    this.#set = options.set;
    this.#manager = fieldManagerOf(options.set);
    this.#startMs = this.#host.now().getTime();
  }

  async apply(compiled: readonly Compiled[]): Promise<void> {
    let plan = await this.#plan(compiled);
    if (!(await this.#mayGoOn(plan))) return;
    if (isEmptyPlan(plan)) return this.#settle(plan);
    const applied = new Map<ObjectKey, KubernetesObject>();
    // The lease and the record need their namespace before they can be written.
    const home = changesOf(plan).find(({ target }) => isHome(target.ref, this.#set));
    if (home?.action === "create") await this.#applyOne(home, applied);
    if (this.#counts.failed > 0) return this.#finish();
    await this.#locked(async () => {
      const stored = await readRecord(this.#client, this.#set, this.#options);
      if (stored.parent?.metadata.resourceVersion !== plan.stored.parent?.metadata.resourceVersion) {
        plan = await this.#plan(compiled); // another run was faster
        if (!(await this.#mayGoOn(plan))) return;
      }
      await this.#execute(plan, applied);
    });
  }

  /** Emits the plan and asks for confirmation unless it is empty. A blocked plan ends the run. */
  async #mayGoOn(plan: Plan): Promise<boolean> {
    const { confirm } = this.#options;
    this.#emit({ type: "planned", plan });
    const obstacles = obstaclesOf(plan);
    if (obstacles.length > 0) {
      Object.assign(this.#counts, { unchanged: 0, failed: obstacles.length });
      this.#finish();
      return false;
    }
    this.#counts.unchanged = changesOf(plan).filter(({ action }) => action === "unchanged").length;
    if (isEmptyPlan(plan) || confirm === undefined) return true;
    await this.#events.seen(); // nobody can agree to what they have not been shown
    return confirm(plan);
  }

  #emit(event: DeployEvent): void {
    this.#events.push(event);
  }

  async deleteAll(confirm: DeleteOptions["confirm"]): Promise<void> {
    const { signal, mayDelete } = this.#options;
    const kinds = await this.#client.kinds({ signal });
    const stored = await readRecord(this.#client, this.#set, { signal });
    const refs = [...stored.record.values()].map(({ ref }) => ref);
    const removals = await planRemovals(stored.record, await survey(refs, this.#client, kinds, signal), {
      set: this.#set,
      manager: this.#manager,
      client: this.#client,
      kinds,
      desired: new Map(),
      mayDelete: mayDelete ?? (() => true),
      isDeletion: true,
      allowEmpty: true,
      pruneLimit: 1,
      signal,
    });
    if (confirm !== undefined && !(await confirm(removals))) return;
    await this.#locked(async () => {
      const home = removals.filter(({ ref }) => isHome(ref, this.#set));
      const left = without(stored.record, await this.#remove(removals.filter((removal) => !home.includes(removal))));
      // Delete the namespace that holds the record last, so that a killed run leaves a record of what remains.
      const isHomeLeft = left.size > 0 && left.size === home.length;
      if (isHomeLeft && (await this.#remove(home)).size > 0) return;
      if (left.size === 0) await deleteRecord(this.#client, this.#set, stored, { signal });
      else if (!isHomeLeft) await this.#write(left, stored);
    });
    this.#finish();
  }

  #plan(compiled: readonly Compiled[]): Promise<Plan> {
    return createPlan(compiled, this.#client, { ...this.#options, host: this.#host, checksCreations: false });
  }

  async #locked(work: () => Promise<void>): Promise<void> {
    const { holder = defaults.holder, signal } = this.#options;
    this.#lease = await takeLease(this.#client, this.#set, {
      host: this.#host,
      fieldManager: this.#manager,
      holder: `${holder}/${Math.floor(this.#host.random() * 2 ** 32).toString(16)}`,
      signal,
      onWarning: (message) => this.#emit({ type: "warning", message }),
    });
    try {
      await work();
      if (this.#lease.lost.aborted) throw this.#lease.lost.reason;
    } finally {
      await this.#lease.release();
    }
  }

  async #execute(plan: Plan, applied: Map<ObjectKey, KubernetesObject>): Promise<void> {
    const begun = await this.#write(intentOf(plan), plan.stored);
    // Remove release records before adopting, so that Helm cannot delete adopted objects if this run is killed.
    for (const release of plan.releases) await forgetRelease(release, this.#client, { signal: this.#options.signal });
    const isWhole = await this.#applyStages(plan, applied);
    const gone = isWhole ? await this.#remove(plan.removals) : new Set<ObjectKey>();
    await this.#write(await this.#outcomeOf(plan, applied, gone), begun);
    if (isWhole) await this.#wait(changesOf(plan), applied);
    this.#finish();
  }

  /** @returns whether everything was applied, so that pruning is safe */
  async #applyStages(plan: Plan, applied: Map<ObjectKey, KubernetesObject>): Promise<boolean> {
    for (const { items, clusterDefinitions } of plan.stages) {
      const byTarget = new Map<Target, Change>(items.map((change) => [change.target, change]));
      await workAlong([...byTarget.keys()], plan.needsOf, CONCURRENCY, async (target) => {
        const change = byTarget.get(target);
        if (change === undefined || applied.has(target.key) || this.#isStopping) return;
        await this.#applyOne(change, applied);
      });
      if (this.#counts.failed > 0 || this.#isStopping) return false;
      if (clusterDefinitions && !(await this.#awaitDefinitions(items, applied))) return false;
    }
    return true;
  }

  get #isStopping(): boolean {
    return this.#options.stop?.aborted === true || this.#lease?.lost.aborted === true;
  }

  async #applyOne(change: Change, applied: Map<ObjectKey, KubernetesObject>): Promise<void> {
    const { ref, key } = change.target;
    const context: ApplyContext = {
      client: this.#client,
      host: this.#host,
      manager: this.#manager,
      takesFrom: this.#options.takesFrom ?? [],
      signal: this.#options.signal,
    };
    try {
      const done = await applyChange(change, context);
      if (done === undefined) return;
      applied.set(key, done.object);
      this.#counts[done.action === "created" ? "created" : "changed"] += 1;
      this.#emit({ type: "applied", ref, action: done.action });
    } catch (error) {
      this.#options.signal?.throwIfAborted();
      this.#counts.failed += 1;
      this.#emit({ type: "failed", ref, message: explain(error) });
    }
  }

  /** Waits until the definitions are usable, because later stages depend on them. */
  async #awaitDefinitions(
    items: readonly Change[],
    applied: ReadonlyMap<ObjectKey, KubernetesObject>,
  ): Promise<boolean> {
    const isReady = await this.#wait(items, applied);
    if (!isReady || !items.some(isWrite)) return isReady;
    const { signal } = this.#options;
    const defined = [...applied.values()].flatMap(servedKinds);
    // A new version appears in discovery shortly after its definition reports Established.
    for (let waitedMs = 0; ; waitedMs += DISCOVERY_PAUSE_MS) {
      const served = await this.#client.kinds({ refresh: true, signal });
      const isServed = ({ group, version, kind }: GroupVersionKind): boolean =>
        served.some((each) => each.kind === kind && each.version === version && each.group === group);
      if (defined.every(isServed) || waitedMs >= DISCOVERY_PATIENCE_MS) return true;
      await this.#host.sleep(DISCOVERY_PAUSE_MS, signal);
    }
  }

  async #wait(changes: readonly Change[], applied: ReadonlyMap<ObjectKey, KubernetesObject>): Promise<boolean> {
    const { waits = defaults.waits, timeoutMs = defaults.timeoutMs, idleMs = defaults.idleMs, signal } = this.#options;
    const isDefinition = changes.every(({ target }) => definitionKinds.has(target.ref.kind));
    if (!waits && !isDefinition) return true;
    const awaited = changes.flatMap((change): Awaited[] => {
      const object = applied.get(change.target.key) ?? (change.action === "unchanged" ? change.live : undefined);
      return object === undefined ? [] : [{ ref: change.target.ref, object }];
    });
    const left = this.#startMs + timeoutMs - this.#host.now().getTime();
    const unready = await waitUntilReady(awaited, this.#client, {
      host: this.#host,
      idleMs,
      timeoutMs: Math.max(left, 0),
      signal,
      isStopping: () => this.#options.stop?.aborted === true,
      onState: (ref, { state, message }) => {
        if (state === "ready") this.#emit({ type: "ready", ref, message });
        else if (state !== "failed") this.#emit({ type: "waiting", ref, message });
      },
    });
    for (const { ref, readiness } of unready) {
      this.#counts.failed += 1;
      this.#emit({ type: "failed", ref, message: readiness.message });
    }
    return unready.length === 0;
  }

  /** @returns what is no longer in the set */
  #remove(removals: readonly Removal[]): Promise<ReadonlySet<ObjectKey>> {
    const { timeoutMs = defaults.timeoutMs, signal } = this.#options;
    return removeObjects(removals, this.#client, {
      host: this.#host,
      manager: this.#manager,
      signal,
      isStopping: () => this.#isStopping,
      timeoutMs: Math.max(this.#startMs + timeoutMs - this.#host.now().getTime(), 0),
      emit: (event) => {
        if (event.type === "removed" && event.action === "deleted") this.#counts.deleted += 1;
        if (event.type === "failed") this.#counts.failed += 1;
        this.#emit(event);
      },
    });
  }

  async #outcomeOf(
    plan: Plan,
    applied: ReadonlyMap<ObjectKey, KubernetesObject>,
    gone: ReadonlySet<ObjectKey>,
  ): Promise<SetRecord> {
    const entries = await Promise.all(
      membersOf(plan).map(async (change): Promise<readonly RecordEntry[]> => {
        const { key, ref, body } = change.target;
        const object = applied.get(key);
        const live = object ?? (change.action === "unchanged" ? change.live : undefined);
        if (live !== undefined) return [await this.#entryOf(ref, leavesFields(change) ? undefined : body, live)];
        const before = plan.stored.record.get(key); // not applied: what is known of it stays
        return [before ?? intentionOf(change.target)];
      }),
    );
    return new Map([...without(plan.stored.record, gone), ...createRecord(entries.flat())]);
  }

  /** @param body what was applied; `undefined` when it was not the whole of what was asked for */
  async #entryOf(ref: ObjectRef, body: KubernetesObject | undefined, live: KubernetesObject): Promise<RecordEntry> {
    const uid = recordedUid(live);
    if (body === undefined) return { ref, uid };
    return {
      ref,
      uid,
      generation: live.metadata.generation,
      fingerprint: await fingerprintOf(body, live, this.#manager),
    };
  }

  #write(record: SetRecord, previous: StoredRecord): Promise<StoredRecord> {
    const { version = defaults.version, signal } = this.#options;
    return writeRecord(this.#client, this.#set, record, previous, {
      host: this.#host,
      fieldManager: this.#manager,
      version,
      signal,
    });
  }

  /** Handles a plan with no changes. Fingerprints may still need saving after an interrupted run. */
  async #settle(plan: Plan): Promise<void> {
    const record = await this.#outcomeOf(plan, new Map(), new Set());
    const isKnown = [...record].every(([key, entry]) => {
      const before = plan.stored.record.get(key);
      return before?.fingerprint === entry.fingerprint && before?.uid === entry.uid;
    });
    if (!isKnown || record.size !== plan.stored.record.size) await this.#write(record, plan.stored);
    await this.#wait(changesOf(plan), new Map());
    this.#finish();
  }

  #finish(): void {
    const summary: Summary = { ...this.#counts, durationMs: this.#host.now().getTime() - this.#startMs };
    this.#emit({ type: "finished", summary });
  }
}

/** Whether fields of the input are left to other managers, so that another policy may still change the object. */
function leavesFields(change: Change): boolean {
  return "left" in change && change.left !== undefined && change.left.length > 0;
}

/** Whether an object is the namespace with the record of the set. */
function isHome({ group, kind, name }: ObjectRef, set: DeploySet): boolean {
  return group === "" && kind === "Namespace" && name === set.namespace;
}

const definitionKinds: ReadonlySet<string> = new Set(["CustomResourceDefinition", "Namespace"]);

/** The record written before the first change. It lists everything the run may touch, so the next run can recover. */
function intentOf(plan: Plan): SetRecord {
  const desired = membersOf(plan).map(({ target }) => plan.stored.record.get(target.key) ?? intentionOf(target));
  return new Map([...plan.stored.record, ...createRecord(desired)]);
}

function intentionOf({ ref }: Target): RecordEntry {
  return { ref, uid: "" };
}

/** Without objects that are marked to be left alone, unless the set has made them itself. */
function membersOf(plan: Plan): readonly Change[] {
  return changesOf(plan).filter(
    (change) =>
      change.action !== "unchanged" || change.reason === undefined || plan.stored.record.has(change.target.key),
  );
}

function without(record: SetRecord, gone: ReadonlySet<ObjectKey>): SetRecord {
  return new Map([...record].filter(([key]) => !gone.has(key)));
}

const DISCOVERY_PAUSE_MS = 250;
/** After this time, a kind that is still not served is left to fail when it is applied. */
const DISCOVERY_PATIENCE_MS = 10_000;

/** The kinds that a CustomResourceDefinition wants to be served; none for other objects. */
function servedKinds({ kind: itself, spec }: KubernetesObject): GroupVersionKind[] {
  const [group, kind] = [memberAt(spec, "group"), memberAt(spec, "names", "kind")];
  const versions = memberAt(spec, "versions");
  if (itself !== "CustomResourceDefinition" || typeof group !== "string" || typeof kind !== "string") return [];
  return (isJsonArray(versions) ? versions : []).flatMap((version) => {
    const name = memberAt(version, "name");
    return typeof name === "string" && memberAt(version, "served") === true ? { group, version: name, kind } : [];
  });
}
