import type { HookStep, Target } from "@slipway/deploy";
import { ApiStatusError, formatReference, type KubernetesObject } from "@slipway/objects";
import { deletePoliciesOf, isCompleteJob, keyOf } from "@slipway/objects/facts";
import type { Finding } from "../../record/findings.ts";
import { hookRunAnnotation, hookRunOf } from "../../record/hook-run.ts";
import { digestOfAll } from "../cause/digests.ts";
import { isRetriedSilently } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { describeRequestError } from "../status/refusals.ts";
import type { ChildWait } from "../timing.ts";
import { type DueHook, isRunOnceHookId, withRunIds } from "./hook-ids.ts";
import { isRequiredByPods } from "./hook-needs.ts";
import { HookObjects } from "./hook-objects.ts";
import type { HookWait, InstanceHooks } from "./instance-hooks.ts";
import { findInvalidHooks } from "./plan-hooks.ts";
import { pauseTimeToLivePatch, resumeTimeToLivePatch } from "./time-to-live.ts";

/** A hook's access to the slot in which an instance runs one hook or action at a time. */
export interface HookSlot {
  /** Returns what a hook has to wait for before it starts. */
  take(): Promise<ChildWait | undefined>;
  /** Says that no hook runs, or is about to. */
  end(): Promise<void>;
}

/** How far some hooks have got. With `blocked`, the next one may not start yet. */
type Progress = "done" | "blocked" | HookWait;

/**
 * Moves a parent's hooks a step forward, one at a time and without waiting. An object is removed only after its result is in
 * the record, so the process may die at any write.
 */
export class HookRunner {
  readonly #store: InstanceHooks;
  readonly #slot: HookSlot;
  readonly #context: PassContext;
  readonly #objects: HookObjects;
  #request: InstanceHooks["request"];
  #wait: HookWait | undefined;

  constructor(store: InstanceHooks, slot: HookSlot, context: PassContext) {
    this.#store = store;
    this.#request = store.request;
    this.#slot = slot;
    this.#context = context;
    this.#objects = new HookObjects(context);
  }

  /** The state of the hook at which `advance` has stopped. One that the server has refused is busy, because each pass tries it again. */
  get state(): "idle" | "busy" | "failed" {
    if (this.#wait === undefined) return "idle";
    return this.#wait.hasFailed && this.#wait.refusal === undefined ? "failed" : "busy";
  }

  pending(hooks: readonly DueHook[]): readonly DueHook[] {
    return hooks.filter(({ id }) => !this.#store.record.done.includes(id));
  }

  async advance(hooks: readonly DueHook[], mayStart: (hook: DueHook) => boolean): Promise<Progress> {
    for (const hook of this.pending(hooks)) {
      const progress = await this.#advance(hook, mayStart);
      this.#wait = typeof progress === "object" ? progress : undefined;
      if (progress !== "done") return progress;
    }
    return "done";
  }

  /** Takes over what a former owner has left of these hooks. */
  async inherit(hooks: readonly Target[]): Promise<void> {
    if (this.#store.record.inherited?.isSettling) for (const hook of hooks) await this.#objects.inherit(hook);
  }

  /** Creates the objects of those hooks again that are gone and still needed. That is no run, so nothing is recorded. */
  async repair(steps: readonly HookStep[], isNeeded: (step: HookStep) => boolean): Promise<HookWait | undefined> {
    const isGone = ({ target }: HookStep): boolean => this.#objects.at(target.key) === undefined;
    for (const hook of withRunIds(steps.filter(isGone).filter(isNeeded), this.#store.record, this.#context.parent)) {
      await this.#objects.refresh(hook.target);
      const progress = isGone(hook) ? await this.#start(hook) : "done";
      if (typeof progress === "object") return progress;
    }
    return undefined;
  }

  /** Dry-runs the delete hooks whenever they have changed. */
  async check(steps: readonly HookStep[]): Promise<readonly Finding[]> {
    const checked = steps.length === 0 ? undefined : digestOfAll(steps.map(({ target }) => target.body));
    if (checked === this.#store.record.checked) return [];
    for (const { event, target } of steps) {
      const refusal = await findInvalidHooks([target], this.#context);
      if (refusal !== undefined) return [{ reason: "HookRefused", event, message: refusal.message.replace(/\.$/, "") }];
    }
    await this.#store.save({ checked });
    return [];
  }

  async #advance(hook: DueHook, mayStart: (hook: DueHook) => boolean): Promise<Progress> {
    const request = this.#request;
    this.#request = undefined;
    const seen = await this.#look(hook);
    const stuck = typeof seen === "object" ? seen : undefined;
    if (request === "skip" || (request === "retry" && stuck?.hasFailed)) {
      if (stuck?.live !== undefined) await this.#objects.delete(stuck.live);
      await this.#store.save({ failure: undefined });
    } else if (stuck !== undefined) return this.#noteFailure(hook, stuck);
    const isDone = seen === "done" || request === "skip";
    const progress = isDone ? "done" : mayStart(hook) ? await this.#startAlone(hook) : "blocked";
    if (progress === "done")
      await this.#store.save({ done: [...this.#store.record.done, hook.id], failure: undefined });
    return typeof progress === "object" ? this.#noteFailure(hook, progress) : progress;
  }

  /** What the record and the known objects say about a hook; `undefined` if it has to be started. */
  async #look(hook: DueHook): Promise<Exclude<Progress, "blocked"> | undefined> {
    const { id, attempt, event, target } = hook;
    const { parent, deleted = [] } = this.#context;
    const { failure } = this.#store.record;
    if (deleted.some((job) => hookRunOf(job, parent.object)?.id === id && isCompleteJob(job))) return "done";
    const live = this.#objects.at(target.key);
    // A restore may bring back the Job of an install hook whose result the backup's record did not have yet.
    const isRestored = this.#store.record.inherited !== undefined && event.endsWith("-install") && isRunOnceHookId(id);
    if (isRestored && live?.metadata.annotations?.[hookRunAnnotation]?.includes(` ${id} `) && isCompleteJob(live))
      return "done";
    const run = live && hookRunOf(live, parent.object);
    if (live !== undefined && run?.id === id) {
      const wait = await this.#objects.judge(hook, live);
      if (wait === undefined) return "done";
      if (run.attempt === attempt && live.metadata.deletionTimestamp === undefined) return { ...wait, event };
    }
    return failure?.attempt === id + attempt ? { event, hasFailed: true, message: failure.message } : undefined;
  }

  async #startAlone(hook: DueHook): Promise<Progress> {
    const wait = await this.#slot.take();
    if (wait === undefined) return this.#start(hook);
    return { ...wait, event: hook.event, message: `${formatReference(hook.target.ref)}: ${wait.message}` };
  }

  async #start(hook: DueHook): Promise<Progress> {
    const { target, event } = hook;
    try {
      await this.#objects.refresh(target);
      if (this.#objects.isForeign(target, this.#store.record.inherited !== undefined)) {
        const fact =
          "already exists, and is not this instance's. Choose another name, or remove it if it is known to be a leftover";
        return { event, hasFailed: true, refusal: {}, message: `${formatReference(target.ref)} ${fact}` };
      }
      const seen = await this.#look(hook);
      if (seen !== undefined) return seen;
      await this.#store.confirm();
      const wait = (await this.#objects.findRunning(target)) ?? (await this.#objects.start(hook));
      if (wait !== undefined) return { ...wait, event, ...(wait.hasFailed && { refusal: {} }) };
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error) || isRetriedSilently(error)) throw error;
      return { event, hasFailed: true, refusal: { error }, message: describeRequestError(target, error) };
    }
    return (await this.#look(hook)) ?? "blocked";
  }

  async #noteFailure({ id, attempt, deletePolicies }: DueHook, wait: HookWait): Promise<HookWait> {
    if (!wait.hasFailed || wait.live === undefined || !deletePolicies.includes("hook-failed")) return wait;
    if (this.#store.record.failure?.attempt !== id + attempt) {
      await this.#store.save({ failure: { attempt: id + attempt, message: wait.message } });
    }
    await this.#objects.delete(wait.live);
    return { ...wait, live: undefined };
  }

  /**
   * Applies the policy `hook-succeeded` and the time to live to the hooks whose success is recorded, and forgets past runs.
   *
   * @param due all hooks of the present run. The objects of an event stay until its end, because a later hook may need them.
   * @param children the wanted ones, which may not exist yet
   */
  async tidy(due: readonly DueHook[], children: readonly Target[] = []): Promise<void> {
    const isSpent = (live: KubernetesObject): boolean =>
      deletePoliciesOf(live).includes("hook-succeeded") &&
      !isRequiredByPods(keyOf(live), [...children.map(({ body }) => body), ...this.#context.cached]);
    const { done } = this.#store.record;
    const open = new Set(this.pending(due).map(({ event }) => event));
    const needed = new Set(due.map(({ id }) => id));
    for (const live of this.#objects.started) {
      const run = hookRunOf(live, this.#context.parent.object);
      if (run === undefined || run.event === "action") continue;
      needed.add(run.id);
      if (!done.includes(run.id)) await this.#objects.patch(live, pauseTimeToLivePatch(live));
      else if (!open.has(run.event) && isSpent(live)) await this.#objects.delete(live);
      else await this.#objects.patch(live, resumeTimeToLivePatch(live));
    }
    if (this.state !== "busy") await this.#slot.end();
    const kept = done.filter((id) => needed.has(id) || isRunOnceHookId(id));
    // Removing the ids of past runs costs a write, so it waits until there are many.
    if (done.length - kept.length > 20) await this.#store.save({ done: kept });
  }
}
