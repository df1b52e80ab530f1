import type { HookStep, Target } from "@slipway/deploy";
import { type HookEvent, isBefore, membersBefore, stepsOf } from "@slipway/deploy/engine";
import { isSecret, type ObjectKey } from "@slipway/objects";
import type { ChildReadiness } from "../apply/child-readiness.ts";
import type { PassPlan } from "../apply/plan-pass.ts";
import { type DueHook, digestOf, isAwaited } from "./due-hooks.ts";
import { childrenNamedBy, isNamedByChild } from "./hook-needs.ts";
import type { HookRunner } from "./hook-runner.ts";
import type { HookWait } from "./hook-wait.ts";

/** With "false", a `post-` hook starts before the children are ready. */
const waitAnnotation = "slipway/hook-wait";

/** How far a pass has got with the children. `taken`: somebody else has the name of one. */
type ChildrenState = "ready" | "waiting" | "refused" | "taken";

interface HookProgress {
  readonly wait?: HookWait | undefined;
  /** The `post-` hook that starts once the children are ready. */
  readonly next?: DueHook | undefined;
}

/** Places the install and upgrade hooks of one pass before and after its children. */
export class PassHooks {
  readonly #runner: HookRunner;
  readonly #plan: PassPlan;
  readonly #children: ReadonlyMap<ObjectKey, Target>;
  readonly #due: readonly DueHook[];
  /** The children that may be written although `pre-` hooks are pending; `undefined` if none is. */
  readonly #needed: ReadonlySet<ObjectKey> | undefined;
  /** The children that are also `pre-` hooks. They are applied as children, before the other hooks. */
  readonly #early: readonly ObjectKey[];

  constructor(runner: HookRunner, due: readonly DueHook[], plan: PassPlan, targets: readonly Target[]) {
    this.#runner = runner;
    this.#plan = plan;
    this.#children = new Map(targets.map((each) => [each.key, each]));
    this.#early = due.map(({ target }) => target.key).filter((key) => this.#children.has(key));
    this.#due = due.filter(({ target }) => !this.#children.has(target.key));
    const [next] = runner.pending(this.#due).filter(({ event }) => isBefore(event));
    this.#needed = next && this.#needsOf(next);
  }

  /** Whether a `pre-` hook was pending when the pass began. Nothing is pruned then. */
  get isHolding(): boolean {
    return this.#needed !== undefined;
  }

  holds(key: ObjectKey): boolean {
    if (this.#needed === undefined || this.#needed.has(key)) return false;
    const body = this.#children.get(key)?.body;
    // The record has no hash of a Secret, so only its deletion is known to call for a repair.
    if (body && isSecret(body)) return this.#plan.live.has(key) || !this.#plan.entries.has(key);
    return this.#runner.record.released?.includes(digestOf(body ?? null)) !== true;
  }

  async advance(readiness: ChildReadiness, children: ChildrenState): Promise<HookProgress> {
    if (children !== "taken")
      await this.#runner.inherit(this.#plan.hooks.filter(({ key }) => !this.#children.has(key)));
    const unrepaired = this.isHolding || children === "taken" ? undefined : await this.#repair();
    const progress = unrepaired ? { wait: unrepaired } : await this.#advance(readiness, children);
    await this.#runner.tidy(this.#due);
    return progress;
  }

  #repair(): Promise<HookWait | undefined> {
    const lasting = this.#stepsOf("pre-install", "pre-upgrade").filter(
      ({ target, deletePolicies }) => !isAwaited(target) && !deletePolicies.includes("hook-succeeded"),
    );
    return this.#runner.repair(lasting, ({ target }) => isNamedByChild(target, [...this.#children.values()]));
  }

  #stepsOf(...events: readonly HookEvent[]): readonly HookStep[] {
    const { hooks, order } = this.#plan;
    return events
      .flatMap((event) => stepsOf(event, hooks, order))
      .filter(({ target }) => !this.#children.has(target.key));
  }

  async #advance(readiness: ChildReadiness, children: ChildrenState): Promise<HookProgress> {
    const runner = this.#runner;
    // A claim may be bound only once the hook's pod uses it.
    const isUsable = (key: ObjectKey): boolean =>
      readiness.isReady(key) || this.#children.get(key)?.ref.kind === "PersistentVolumeClaim";
    const hasNeeds = (hook: DueHook): boolean =>
      [...this.#needsOf(hook)].every((key) => readiness.has(key)) && (hook.target.dependsOn ?? []).every(isUsable);
    const pre = this.#due.filter(({ event }) => isBefore(event));
    const before = await runner.advance(pre, (hook) => children !== "taken" && hasNeeds(hook));
    if (before !== "done") return before === "blocked" ? {} : { wait: before };
    if (this.isHolding) return {}; // the record's change causes the pass that applies the children

    const post = this.#due
      .filter(({ event }) => !isBefore(event))
      .sort((a, b) => Number(waitsForChildren(a)) - Number(waitsForChildren(b)));
    const isReady = children === "ready";
    const owed = runner.record.owed.filter((event) => !isReady || (!isBefore(event) && post.length > 0));
    await runner.save({ owed, ...(isReady && { isSettling: undefined }) });
    const isApplied = children === "waiting";
    const after = await runner.advance(
      post,
      (hook) => isReady || (isApplied && !waitsForChildren(hook) && hasNeeds(hook)),
    );
    if (after === "blocked") return { next: runner.pending(post).find(waitsForChildren) };
    if (after !== "done") return { wait: after };
    if (!isReady) return {};
    await runner.save({ owed: [], failure: undefined });
    return { wait: await runner.check(this.#stepsOf("pre-delete", "post-delete")) };
  }

  #needsOf({ target }: DueHook): ReadonlySet<ObjectKey> {
    const { changes, order, live } = this.#plan;
    const missing = [...childrenNamedBy(target, [...this.#children.values()], order)].filter((key) => !live.has(key));
    const dependsOn = [...(target.dependsOn ?? []), ...missing, ...this.#early];
    return membersBefore({ ...target, dependsOn }, changes, order);
  }
}

function waitsForChildren({ target }: DueHook): boolean {
  return target.body.metadata.annotations?.[waitAnnotation] !== "false";
}
