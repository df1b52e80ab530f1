import type { Change, Target } from "@slipway/deploy";
import {
  type ChildRecord,
  CONCURRENCY,
  deleteObject,
  dependentsFirst,
  deployHost,
  entryOf,
  isCompleteJob,
  jobSpecOf,
  type RecordEntry,
  refOfChild,
  rollsOut,
  updateObject,
  workAlong,
} from "@slipway/deploy/engine";
import {
  ApiStatusError,
  byCodeUnit,
  type Compiled,
  formatObjectKey,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
} from "@slipway/objects";
import { indexChildren, toChild } from "../../../record/children.ts";
import type { HookStore } from "../../../record/hook-record.ts";
import { runOf } from "../hooks/due-hooks.ts";
import { type HookProgress, PassHooks } from "../hooks/pass-hooks.ts";
import { type DropFacts, isTenantsChange } from "../prune/dropped-child.ts";
import { pruneChildren } from "../prune/prune-children.ts";
import { healStatefulSet } from "../workloads/heal-stateful-set.ts";
import { findRunningPredecessors, retryAdvice, waitForPredecessor } from "../workloads/running-jobs.ts";
import { findStalePods } from "../workloads/stale-pods.ts";
import { type ChildEntry, digestOfValues } from "./applied-values.ts";
import { ChildReadiness, type JudgingOptions, type Wait } from "./child-readiness.ts";
import { type ChildWarnings, growAndWarn, sharedFieldsAfter } from "./child-warnings.ts";
import { creatingOnly } from "./create-only.ts";
import type { Drift } from "./examine-child.ts";
import { type Dropped, type PassPlan, planPass } from "./plan-pass.ts";
import { findRoom } from "./quota-room.ts";
import { type ChildProblem, faultOf, isRetriedSilently, problemOf, type Refusal, refusalOf } from "./refusal.ts";

export interface WantedChild {
  readonly body: KubernetesObject;
  readonly isReady: boolean;
}

export interface PassOptions extends JudgingOptions {
  /** Called before the first write if some children wait for others, because they then have to be deleted in order. */
  readonly onOrdered?: (() => Promise<void>) | undefined;
  /** Called with the live state of a child whose spec is about to be changed, and whether a tenant alone has asked for that. */
  readonly onEditing?: ((child: KubernetesObject, isTenants?: boolean) => Promise<void>) | undefined;
  /** Asked before a dropped child is deleted. It stays for now if one of the `wanted` children may take it over. @default never */
  readonly mayMove?: ((child: KubernetesObject, wanted: readonly WantedChild[]) => Promise<boolean>) | undefined;
  /** @default hooks are left out */
  readonly hookStore?: HookStore | undefined;
  /** Whether more children will follow, for which the `post-` hooks have to wait. @default false */
  readonly lacksChildren?: boolean | undefined;
  /** Called with the server's answer to each write, for the cache. */
  readonly onWritten?: ((object: KubernetesObject) => void) | undefined;
}

export interface PassResult extends ChildWarnings {
  /** The record for the next pass. `undefined` if the whole input was refused, so that the old one still holds. */
  readonly children: readonly ChildRecord[] | undefined;
  readonly refusal: Refusal | undefined;
  readonly waitingFor: Wait | undefined;
  readonly hooks?: HookProgress | undefined;
  readonly drift: readonly Drift[];
  /** Sentences about pods that keep old values. @default none */
  readonly notes?: readonly string[] | undefined;
  /** Whether the pass has deleted dropped children. */
  readonly hasPruned?: boolean | undefined;
  /** Whether replicas are left to an autoscaler that is no child, so that no watch tells when it goes. */
  readonly hasForeignAutoscaler?: boolean | undefined;
}

/**
 * Moves the children of one parent a step toward `compiled`, and returns what it is waiting for. Unlike `deploy`, it
 * never waits, takes no Lease, adopts nothing and sets back what others have changed. Call it again whenever the parent
 * or a child changes. A refused child holds up only those that need it, and all deletions.
 *
 * @throws if a write has lost a race
 */
export async function reconcileSet(
  compiled: readonly Compiled[],
  client: KubeClient,
  options: PassOptions,
): Promise<PassResult> {
  const plan = await planPass(compiled, client, options);
  if (plan.refusal !== undefined && plan.problems === undefined)
    return { children: undefined, refusal: plan.refusal, waitingFor: undefined, drift: [] };
  if (plan.changes.some(({ target }) => plan.order.awaits(target.key).length > 0)) await options.onOrdered?.();
  const hooks = options.hookStore && (await PassHooks.begin(compiled, plan, options.hookStore, client, options));
  return new Pass(plan, await findRunningPredecessors(plan, options), hooks, client, options).run();
}

class Pass {
  readonly #plan: PassPlan;
  readonly #hooks: PassHooks | undefined;
  readonly #client: KubeClient;
  readonly #options: PassOptions;
  readonly #entries = new Map<ObjectKey, RecordEntry>();
  readonly #readiness: ChildReadiness;
  /** The running Jobs, by the key of the successor that waits for each. */
  readonly #predecessors: ReadonlyMap<ObjectKey, readonly Wait[]>;
  /** The children, with what this pass has written. */
  readonly #live: Map<ObjectKey, KubernetesObject>;
  /** What the records of workloads keep about the ConfigMaps and Secrets of their pods. */
  readonly #configs = new Map<ObjectKey, JsonObject>();
  readonly #deferred = new Set<ObjectKey>();
  readonly #leaving: Target[] = [];
  readonly #problems: ChildProblem[];
  readonly #errors: unknown[] = [];

  constructor(
    plan: PassPlan,
    predecessors: ReadonlyMap<ObjectKey, readonly Wait[]>,
    hooks: PassHooks | undefined,
    client: KubeClient,
    options: PassOptions,
  ) {
    this.#predecessors = predecessors;
    this.#live = new Map(plan.live);
    this.#plan = plan;
    this.#hooks = hooks;
    this.#problems = [...(plan.problems ?? [])];
    this.#client = client;
    this.#options = options;
    this.#readiness = new ChildReadiness(options);
  }

  async run(): Promise<PassResult> {
    const { changes, order, dropped, drift } = this.#plan;
    const byKey = new Map(changes.map((change) => [change.target.key, change]));
    const targets = order.stages.flatMap(({ items }) => items);
    await this.#readiness.findCrashLoops(this.#plan.live);
    for (const { items } of order.stages) {
      const stage = new Map(items.map((target) => [target.key, target]));
      const needsOf = ({ key }: Target): Target[] => order.uses(key).flatMap((used) => stage.get(used) ?? []);
      await workAlong(items, needsOf, this.#options.concurrency ?? CONCURRENCY, async ({ key }) => {
        const change = byKey.get(key);
        if (change !== undefined) await this.#advance(change).catch((error) => this.#fail(change.target, error));
      });
      if (this.#errors.length > 0) throw this.#errors[0];
    }
    // In the order of the server's answers, the message would change from one pass to the next.
    this.#problems.sort((a, b) => byCodeUnit(a.target.key, b.target.key));
    const refusal = refusalOf(this.#problems, this.#options.parent);
    const workloads = targets.filter(({ key, ref }) => rollsOut(ref) && this.#readiness.has(key));
    const notes = await this.#noteConfigs(workloads);
    const waitingFor = await this.#findWait(targets, await this.#heal(workloads));
    const room = refusal?.fault === "quota" ? this.#findRoom() : [];
    const wanted = targets.map(({ key, body }) => ({ body, isReady: this.#readiness.isReady(key) }));
    const isNeeded = async (child: KubernetesObject): Promise<boolean> =>
      this.#hooks?.isHolding === true ||
      (runOf(child, this.#options.parent.object) && (await waitForPredecessor(child, this.#options))) !== undefined ||
      [...this.#predecessors.values()].flat().some(({ live }) => live === child) ||
      (await this.#options.mayMove?.(child, wanted)) === true;
    const progress = { targets, room, isNeeded, others: this.#stateOfWanted(refusal, waitingFor) };
    const left = this.#options.isPartial
      ? this.#options.recorded.filter((child) => !byKey.has(formatObjectKey(refOfChild(child))))
      : await pruneChildren(dropped, progress, this.#client, this.#options);
    const reverted = drift.filter(({ ref }) => this.#readiness.has(formatObjectKey(ref)));
    return {
      children: [...this.#record(targets), ...left],
      refusal,
      waitingFor,
      notes,
      ...(await growAndWarn(changes, this.#entries, this.#client, this.#options)),
      hooks: await this.#advanceHooks(refusal, waitingFor),
      drift: reverted,
      hasPruned: left.length < dropped.length,
      hasForeignAutoscaler: changes.some(isLeftToForeignAutoscaler),
    };
  }

  /** Records the configuration of the applied workloads, and returns a sentence for each whose pods keep old values. */
  async #noteConfigs(workloads: readonly Target[]): Promise<readonly string[]> {
    const notes: string[] = [];
    for (const target of workloads) {
      const { started, note } = (await findStalePods(target, this.#live, this.#options)) ?? {};
      this.#configs.set(target.key, { startedConfig: started, followedConfig: this.#plan.followed?.get(target.key) });
      if (note !== undefined) notes.push(note);
    }
    return notes;
  }

  /** Returns advice if a StatefulSet cannot be healed. */
  async #heal(workloads: readonly Target[]): Promise<string | undefined> {
    let advice: string | undefined;
    for (const { key } of workloads) {
      const live = this.#readiness.isReady(key) ? undefined : this.#live.get(key);
      advice ??= live && (await healStatefulSet(live, this.#client, this.#options));
    }
    return advice;
  }

  async #findWait(targets: readonly Target[], advice: string | undefined): Promise<Wait | undefined> {
    const [running] = [...this.#predecessors.values()].flat();
    const wait = await this.#readiness.findWait(targets, this.#leaving);
    if (wait === undefined && this.#hooks?.isHolding)
      return { message: "its hooks have to run first", hasFailed: false };
    if (wait === undefined || (running !== undefined && !wait.hasFailed)) return running;
    const remedy = retryAdvice(wait) ?? advice;
    return remedy === undefined ? wait : { ...wait, message: `${wait.message.replace(/\.$/, "")}. ${remedy}` };
  }

  #advanceHooks(refusal: Refusal | undefined, waitingFor: Wait | undefined): Promise<HookProgress> | undefined {
    const applied = waitingFor !== undefined || this.#options.lacksChildren ? "waiting" : "ready";
    const children = refusal === undefined ? applied : refusal.reason === "NotOwned" ? "taken" : "refused";
    return this.#hooks?.advance(this.#readiness, children);
  }

  #stateOfWanted(refusal: Refusal | undefined, waitingFor: Wait | undefined): DropFacts["others"] {
    if (this.#readiness.hasLostReport) return "unreported";
    if (refusal !== undefined) return refusal.fault === "quota" ? "over quota" : "refused";
    return waitingFor === undefined ? "ready" : "waiting";
  }

  #isTenantsChange(key: ObjectKey): boolean {
    const { cause, recorded } = this.#options;
    return cause === "edit" && isTenantsChange(cause, indexChildren(recorded).get(key));
  }

  /** The dropped children whose deletion lets the refused ones fit into their quota. */
  #findRoom(): readonly Dropped[] {
    const due = this.#plan.dropped.filter(({ prune }) => prune !== "AfterNextChange");
    const missing = this.#problems.map(({ target }) => target.ref);
    return this.#problems.flatMap((problem) => findRoom(problem, missing, due, this.#options.kinds));
  }

  /** Whether a change has to wait for another child. */
  #isHeldUp({ action, target: { key } }: Change): boolean {
    const { order, live, entries, refusal } = this.#plan;
    if (this.#hooks?.holds(key)) return true;
    // A Job that has completed is created again only for a new run.
    const isRepair = action === "create" && entries.has(key) && entries.get(key)?.isComplete !== true;
    // While a name is taken, the parent may be a duplicate, so it gets nothing new.
    if (action === "create" && !isRepair && refusal?.reason === "NotOwned") return true;
    if (this.#predecessors.has(key) || (action === "recreate" && this.#problems.length > 0)) return true;
    const isRefused = (other: ObjectKey): boolean => this.#problems.some(({ target }) => target.key === other);
    return (
      order.awaits(key).some((other) => !this.#readiness.isReady(other)) ||
      order.uses(key).some((other) => this.#deferred.has(other) && !(isRepair && live.has(other) && isRefused(other)))
    );
  }

  async #advance(change: Change): Promise<void> {
    const { key, ref } = change.target;
    const { live } = this.#plan;
    if (change.action === "unchanged") return this.#settle(change, change.isComplete ? undefined : live.get(key));
    this.#deferred.add(key);
    if (change.action === "blocked" || this.#isHeldUp(change)) return;
    const { parent, host = deployHost, signal, onWritten } = this.#options;
    // A successor is created by a later pass, which the deletion of its predecessor triggers.
    if (change.action === "recreate") {
      await this.#options.onDeleting?.(change.live, "it has to be replaced in order to change");
      await deleteObject(this.#client, ref, change.live.metadata.uid, dependentsFirst(change.live), signal);
    }
    if (change.action === "recreate" || (change.action === "create" && change.after !== undefined)) {
      this.#leaving.push(change.target);
      return;
    }
    if (change.action === "change" && change.differences.some(({ path }) => /^spec\b/.test(path)))
      await this.#options.onEditing?.(change.live, this.#isTenantsChange(key));
    const { fieldManager } = parent;
    const written = await (change.action === "create"
      ? creatingOnly(this.#client, !this.#plan.unread?.has(key)).apply(change.target.body, { fieldManager, signal })
      : updateObject(withPrecondition(change), { client: this.#client, host, signal, manager: fieldManager }));
    this.#deferred.delete(key);
    this.#live.set(key, written);
    onWritten?.(written);
    this.#settle(change, written);
  }

  #fail(target: Target, error: unknown): void {
    const isAnswer = ApiStatusError.isApiStatusError(error) || faultOf(error) !== undefined;
    if (!isAnswer || isRetriedSilently(error)) this.#errors.push(error);
    else this.#problems.push(problemOf(target, error));
  }

  /** Notes a child that is in its wanted state. It is absent if it is a Job that was cleaned up, or is marked not to be created. */
  #settle(change: Change, live: KubernetesObject | undefined): void {
    const { key } = change.target;
    if (live === undefined) {
      this.#readiness.excuse(key);
      const previous = this.#plan.entries.get(key);
      // The Events that have shown a Job's end expire.
      if (previous !== undefined && change.action === "unchanged" && change.isComplete)
        this.#entries.set(key, { ...previous, isComplete: true });
      return;
    }
    const { fieldManager } = this.#options.parent;
    const applied = entryOf(change, live, this.#plan.entries.get(key), fieldManager);
    const entry: ChildEntry = {
      ...applied,
      values: applied.fingerprint && digestOfValues(live, fieldManager),
      sharedFields: sharedFieldsAfter(change, live, this.#plan.entries.get(key)),
    };
    this.#readiness.judge(change, live, entry);
    if (!isCompleteJob(live)) this.#entries.set(key, entry);
    else if (entry.jobSpec !== undefined) this.#entries.set(key, { ...entry, isComplete: true });
    else this.#entries.set(key, { ...entry, completedSpec: jobSpecOf(change.target) });
  }

  /** In apply order. A child that was never created has no record. */
  #record(targets: readonly Target[]): readonly ChildRecord[] {
    const { order, live, entries } = this.#plan;
    const awaited = new Set([...new Set(targets.map(({ key }) => order.awaits(key)))].flat());
    const depths = new Map<ObjectKey, number>();
    const depthOf = (key: ObjectKey): number => depths.get(key) ?? 0;
    return targets.flatMap(({ key, ref }) => {
      const depth = Math.max(
        0,
        ...order.awaits(key).map((other) => depthOf(other) + 1),
        ...order.uses(key).map(depthOf),
      );
      depths.set(key, depth);
      const entry = this.#entries.get(key) ?? entries.get(key) ?? (live.has(key) ? { ref, uid: "" } : undefined);
      const sparesData = this.#deferred.has(key) && live.has(key) && !this.#isTenantsChange(key);
      return entry === undefined
        ? []
        : [
            toChild(entry, {
              order: depth,
              isAwaited: awaited.has(key),
              sparesData,
              ...this.#configs.get(key),
              ...this.#readiness.notesOn(key),
            }),
          ];
    });
  }
}

function isLeftToForeignAutoscaler(change: Change): boolean {
  const left = "left" in change ? (change.left ?? []) : [];
  return change.target.isAutoscaled !== true && left.some(({ subresource }) => subresource === "scale");
}

/** With its uid, an apply fails instead of changing or creating another object of the same name. */
function withPrecondition(change: Extract<Change, { action: "change" | "adopt" }>): typeof change {
  return { ...change, body: { ...change.body, metadata: { ...change.body.metadata, uid: change.live.metadata.uid } } };
}
