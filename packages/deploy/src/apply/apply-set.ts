import type { Compiled, KubernetesObject, ObjectKey, Stage } from "@slipway/objects";
import { entryOf } from "../inventory/entry.ts";
import type { RecordEntry } from "../inventory/record.ts";
import type { StoredRecord } from "../inventory/record-store.ts";
import { type DefinedVersion, definedVersions, findVersion } from "../live/definitions.ts";
import { workAlong } from "../live/timing.ts";
import { explain } from "../live/verdict.ts";
import { type Change, isWrite } from "../model/change.ts";
import { formatOrigin, isDefinition, isNamespace } from "../model/target.ts";
import { nameWebhookBackend } from "../model/webhook-backends.ts";
import { changesOf, isEmptyPlan, maskPlan, obstaclesOf, planRun, type RunPlan } from "../plan/plan.ts";
import { applyChange } from "./apply-change.ts";
import { forgetRelease } from "./forget-release.ts";
import { removeObjects } from "./remove-objects.ts";
import type { Run } from "./run.ts";
import { type Awaited, waitUntilReady } from "./wait.ts";

/** In milliseconds. */
const intervals = {
  /** How often a long run saves its progress in the record. */
  checkpoint: 10_000,
  idle: 300_000,
  discoveryPause: 250,
  /** After this, each apply of a new kind waits for it by itself. */
  discoveryLimit: 10_000,
} as const;

/** Plans, locks the set, applies stage by stage, waits, and prunes. */
export async function applySet(compiled: readonly Compiled[], run: Run): Promise<void> {
  const plan = await proposePlan(compiled, run);
  if (plan === undefined) return;
  const rollout = new Rollout(plan, run);
  if (isEmptyPlan(plan)) {
    await rollout.execute(); // needs no lease: at most it adds the fingerprints that an interrupted run left out
    return run.finish();
  }
  await rollout.createHome();
  if (!run.mayContinue) return run.finish();
  const isExecuted = await run.locked(plan.stored, async (isStale) => {
    const current = isStale ? await proposePlan(compiled, run) : plan;
    if (current !== undefined) await (isStale ? new Rollout(current, run) : rollout).execute();
    return current !== undefined;
  });
  if (isExecuted) run.finish();
}

/** Returns `undefined` if the plan is blocked or declined. */
async function proposePlan(compiled: readonly Compiled[], run: Run): Promise<RunPlan | undefined> {
  const { confirm } = run.options;
  const plan = await planRun(compiled, run.context.client, { ...run.options, checksCreations: false });
  const shown = maskPlan(plan);
  run.targets = changesOf(plan).map(({ target }) => target);
  run.context.emit({ type: "planned", plan: shown });
  run.counts.failed += obstaclesOf(plan).length;
  if (run.counts.failed > 0) {
    run.finish();
    return undefined;
  }
  return isEmptyPlan(plan) || confirm === undefined || (await run.ask(() => confirm(shown))) ? plan : undefined;
}

/** Carries out one plan. It keeps only a record entry for each object, not the server's answers. */
class Rollout {
  readonly #plan: RunPlan;
  readonly #run: Run;
  readonly #hasWork: boolean;
  readonly #entries: Map<ObjectKey, RecordEntry>;
  readonly #done = new Set<ObjectKey>();
  /** Applied or unchanged, and not yet known to be ready. */
  readonly #unconfirmed = new Map<ObjectKey, Awaited>();
  readonly #redefined: readonly DefinedVersion[];
  #stored: StoredRecord;
  #savedMs = 0;

  constructor(plan: RunPlan, run: Run) {
    this.#plan = plan;
    this.#run = run;
    this.#hasWork = !isEmptyPlan(plan);
    this.#stored = plan.stored;
    this.#redefined = changesOf(plan).flatMap((change) => ("body" in change ? definedVersions(change.body) : []));
    this.#entries = new Map(plan.stored.record);
    // Everything that the run may touch is recorded first, so that the next run finds it if this one is killed.
    for (const { target } of changesOf(plan).filter(isWrite)) {
      if (!this.#entries.has(target.key)) this.#entries.set(target.key, { ref: target.ref, uid: "" });
    }
  }

  /** The lease and the record need their namespace. */
  async createHome(): Promise<void> {
    const { namespace } = this.#plan.set;
    const home = changesOf(this.#plan).find(({ target: { ref } }) => isNamespace(ref) && ref.name === namespace);
    if (home?.action === "create") await this.#apply(home);
  }

  async execute(): Promise<void> {
    const { stages, removals } = this.#plan;
    const run = this.#run;
    if (this.#hasWork) await this.#save();
    for (const stage of stages) {
      if (run.mayContinue) await this.#applyStage(stage);
      if (run.elapsedMs - this.#savedMs >= intervals.checkpoint) await this.#saveChanges();
    }
    if (removals.length === 0) await this.#saveChanges();
    // Old pods may need what is about to be pruned until the new ones are ready.
    if (run.options.waits !== false) await this.#wait([...this.#unconfirmed.keys()]);
    if (run.mayContinue) {
      for (const key of await removeObjects(await this.#plan.confirmRemovals(removals), run.context))
        this.#entries.delete(key);
    } else if (removals.some(({ action }) => action === "delete")) {
      run.warn("nothing was pruned because the run did not succeed");
    }
    await this.#saveChanges();
  }

  async #applyStage({ items }: Stage<Change>): Promise<void> {
    const { uses, awaits } = this.#plan;
    const byKey = new Map(items.map((change) => [change.target.key, change]));
    if (this.#hasWork) await this.#wait([...byKey.keys()].flatMap(awaits));
    if (!this.#run.mayContinue) return;
    const needsOf = ({ target }: Change): Change[] => uses(target.key).flatMap((key) => byKey.get(key) ?? []);
    await workAlong(items, needsOf, this.#run.context.concurrency, (change) => this.#apply(change));
    await this.#awaitDefinitions(items.filter((change) => isWrite(change) && isDefinition(change.target.ref)));
  }

  async #apply(planned: Change): Promise<void> {
    const { context, options, counts, targets } = this.#run;
    let { target } = planned;
    if (this.#done.has(target.key) || context.isStopping()) return;
    this.#done.add(target.key);
    try {
      const change = await this.#plan.refresh(planned);
      target = change.target;
      if (change.action === "adopt") await this.#forgetReleases(target.key);
      const hasNewSchema = findVersion(this.#redefined, target.ref) !== undefined;
      const applied = await applyChange(change, { ...context, hasNewSchema, takesFrom: options.takesFrom ?? [] });
      if (applied !== undefined) {
        await this.#remember(change, applied.object);
        context.emit({ type: "applied", ref: target.ref, action: applied.action });
      } else if (change.action === "unchanged") {
        // An object that is marked to be left alone does not join the set.
        if (change.live !== undefined && change.reason === undefined) await this.#remember(change, change.live);
        counts.unchanged += 1;
      }
    } catch (error) {
      context.signal?.throwIfAborted();
      const message = nameWebhookBackend(explain(error, target.body), targets);
      context.emit({ type: "failed", ref: target.ref, message, origin: formatOrigin(target) });
    }
  }

  /**
   * Deletes the history of a helm release just before its last object is adopted. A run that fails earlier leaves the history
   * intact, and after a kill the marks on that last object lead the next run to the release.
   */
  async #forgetReleases(adopting: ObjectKey): Promise<void> {
    const { client, signal } = this.#run.context;
    for (const release of this.#plan.releases) {
      const isLast = release.adopted.includes(adopting) && release.adopted.every((key) => this.#done.has(key));
      if (isLast) await forgetRelease(release, client, { signal });
    }
  }

  async #remember(change: Change, live: KubernetesObject): Promise<void> {
    const { target } = change;
    const { uid, generation } = live.metadata;
    this.#unconfirmed.set(target.key, { target, uid, generation, isFresh: isWrite(change) });
    this.#entries.set(
      target.key,
      await entryOf(change, live, this.#entries.get(target.key), this.#run.context.manager),
    );
  }

  async #awaitDefinitions(definitions: readonly Change[]): Promise<void> {
    if (definitions.length === 0) return;
    await this.#wait(definitions.map(({ target }) => target.key));
    const { client, host, signal } = this.#run.context;
    const defined = definitions.flatMap(({ target }) => definedVersions(target.body));
    // Discovery lists a version a moment after its definition is established.
    for (let ms = 0; ms < intervals.discoveryLimit && this.#run.mayContinue; ms += intervals.discoveryPause) {
      const served = await client.kinds({ refresh: true, signal });
      if (defined.every((version) => findVersion(served, version) !== undefined)) return;
      await host.sleep(intervals.discoveryPause, signal);
    }
  }

  async #wait(keys: readonly ObjectKey[]): Promise<void> {
    const { idleMs = intervals.idle, readinessRules: rules } = this.#run.options;
    const awaited = keys.flatMap((key) => this.#unconfirmed.get(key) ?? []);
    for (const key of keys) this.#unconfirmed.delete(key);
    if (this.#run.mayContinue) await waitUntilReady(awaited, { ...this.#run.context, idleMs, rules });
  }

  async #saveChanges(): Promise<void> {
    const { record } = this.#stored;
    const isSaved = ([key, { uid, fingerprint, generation }]: readonly [ObjectKey, RecordEntry]): boolean => {
      const saved = record.get(key);
      // A generation that someone else has raised is not worth a write by itself.
      const isCurrent = !this.#hasWork || saved?.generation === generation;
      return saved?.uid === uid && saved.fingerprint === fingerprint && isCurrent;
    };
    if (record.size !== this.#entries.size || ![...this.#entries].every(isSaved)) await this.#save();
  }

  async #save(): Promise<void> {
    this.#stored = await this.#run.writeRecord(new Map(this.#entries), this.#stored);
    this.#savedMs = this.#run.elapsedMs;
  }
}
