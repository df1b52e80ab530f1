import { type DefinitionStatus, type RolloutStatus, statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { type ReconcileOutcome, reconciling } from "../../definition/outcome.ts";
import type { KindRevisions } from "../../rollout-model/assignment.ts";
import { outcomeOf } from "../../rollout-model/describe.ts";
import type { RolloutInstance } from "../../rollout-model/instance.ts";
import {
  deferRejection,
  type FailedCheck,
  findNestedWait,
  reconsiderRejection,
  spreadsRevision,
} from "../../rollout-model/nested-kinds.ts";
import { afterCheck, nextStep, type RolloutClock } from "../../rollout-model/next-step.ts";
import {
  dependsOnlyOnUnready,
  dependsOnlyOnWave,
  findFailed,
  isWaveMoving,
  type KindRollout,
  phaseOf,
  rolloutOf,
} from "../../rollout-model/phase.ts";
import { afterWaveLimit, waveLimitMs } from "../../rollout-model/wave-limit.ts";
import type { InstanceController } from "../instances/instance-controller.ts";
import { checkRevision } from "./check-revision.ts";

/** How long a new leader gets to look at the instances of a rollout that is under way, in milliseconds. */
const firstLookMs = 5_000;

interface StepResult {
  readonly outcome: ReconcileOutcome;
  readonly status: DefinitionStatus;
  readonly delayMs: number | undefined;
}

/** Carries out what the model decides about the rollouts of one kind. */
export class RolloutRunner {
  readonly #controller: InstanceController;
  /** The instances whose children the revision changes, from its check. It only orders the waves, so it may be lost. */
  #affected: ReadonlySet<string> = new Set();
  #failedCheck: FailedCheck | undefined;
  #informedMs: number | undefined;
  #wave: { readonly name: string; readonly sinceMs: number } | undefined;

  constructor(controller: InstanceController) {
    this.#controller = controller;
  }

  /**
   * Takes the next step in the rollout of the latest revision. The caller stores the status; only then do instances move.
   *
   * @param isObsolete ends a long check early
   * @param nested the present definitions of the kinds that this one nests
   */
  async step(
    definition: KindDefinition,
    revisions: KindRevisions,
    isObsolete: () => boolean,
    nested: () => readonly KindDefinition[],
  ): Promise<StepResult> {
    this.#informedMs ??= this.#clock().nowMs + (statusOf(definition).rollout?.waves ? firstLookMs : 0);
    let rollout = this.#load(definition, revisions);
    if (this.#waveTimeLeft(rollout) === 0) {
      rollout = { ...rollout, status: afterWaveLimit(rollout), instances: this.#instances() };
    }
    const { status, failed } = reconsiderRejection(rollout.status, nested(), this.#failedCheck);
    this.#failedCheck = failed;
    const { waitsFor, ...begun } = status;
    rollout = { ...rollout, status: begun };
    const awaitNested = (): StepResult | undefined => {
      const wait = findNestedWait(rollout.kind, { ...begun, waitsFor }, nested());
      return (
        wait && {
          outcome: wait.outcome,
          status: { rollout: { ...begun, waitsFor: wait.waitsFor } },
          delayMs: undefined,
        }
      );
    };
    let step = nextStep(rollout, this.#affected, this.#clock());
    while (step.action === "check") {
      const [early, checkedWith] = [awaitNested(), nested()];
      if (early !== undefined) return early;
      rollout = await this.#check(rollout, step.keys, revisions, isObsolete);
      const late = awaitNested() ?? (rollout.status.stopped && this.#deferRejection(begun, checkedWith));
      if (late !== undefined) return late;
      step = nextStep(rollout, this.#affected, this.#clock());
    }
    const after = { ...rollout, status: step.status };
    const phase = phaseOf(after);
    const isComplete = phase.name === "complete";
    const spreads = spreadsRevision(begun, step.status, isComplete, statusOf(definition).completedRevisions);
    const waiting = spreads ? awaitNested() : undefined;
    if (waiting !== undefined) return waiting;
    const completedRevisions = completedAfter(definition, revisions, isComplete);
    const delayMs = step.delayMs ?? this.#waveTimeLeft(after);
    const counts = this.#controller.kind.instances.revisions.counts(step.status.revision);
    return { outcome: outcomeOf(phase, after, counts), status: { rollout: step.status, completedRevisions }, delayMs };
  }

  #deferRejection(status: RolloutStatus, nested: readonly KindDefinition[]): StepResult | undefined {
    const { failed, delayMs } = deferRejection(status, nested, this.#failedCheck, this.#clock().nowMs);
    this.#failedCheck = failed;
    if (delayMs === 0) return undefined;
    return {
      outcome: reconciling("RollingOut", `checking revision ${status.revision}`),
      status: { rollout: status },
      delayMs,
    };
  }

  /** Whether the change of an instance may lead to the next step. */
  mayAdvance(definition: KindDefinition, key: string): boolean {
    const { wave = [], skipped = [], down = [] } = statusOf(definition).rollout ?? {};
    if (down.includes(key)) return this.#instances(down).every(({ isReady }) => isReady);
    if (!wave.includes(key) && !skipped.includes(key)) return false;
    const rollout = rolloutOf(definition, this.#instances(wave));
    return !isWaveMoving(rollout) || findFailed(rollout) !== undefined;
  }

  /** The rollout with as few instances as its next step depends on: the wave, also those that are not ready, or all. */
  #load(definition: KindDefinition, { latest, stable }: KindRevisions): KindRollout {
    const { revisions, unready } = this.#controller.kind.instances;
    const { wave = [] } = statusOf(definition).rollout ?? {};
    const { nowMs, informedMs } = this.#clock();
    const rollout = {
      ...rolloutOf(definition, this.#instances(wave), stable),
      updatedInstances: revisions.counts(latest).updatedInstances,
      isUninformed: nowMs < informedMs,
    };
    if (dependsOnlyOnWave(rollout)) return rollout;
    const wider = { ...rollout, instances: this.#instances([...new Set([...wave, ...unready])]) };
    return dependsOnlyOnUnready(wider) ? wider : { ...rollout, instances: this.#instances() };
  }

  /** In milliseconds; `undefined` unless a wave is moving. The time begins anew for a new leader, and after an outage. */
  #waveTimeLeft(rollout: KindRollout): number | undefined {
    const isInWave = phaseOf(rollout).name === "wave";
    if (!isInWave || rollout.status.down !== undefined) this.#wave = undefined;
    if (!isInWave || !isWaveMoving(rollout)) return undefined;
    const { nowMs } = this.#clock();
    const name = `${rollout.status.revision}/${rollout.status.waves}`;
    if (this.#wave?.name !== name) this.#wave = { name, sinceMs: nowMs };
    const sinceMs = Math.max(this.#wave.sinceMs, this.#controller.watchesChangedAtMs);
    return Math.max(sinceMs + waveLimitMs(rollout) - nowMs, 0);
  }

  #clock(): RolloutClock {
    return { nowMs: this.#controller.kind.options.host.now().getTime(), informedMs: this.#informedMs ?? 0 };
  }

  #instances(keys?: readonly string[]): readonly RolloutInstance[] {
    return this.#controller.kind.instances.summaries(keys);
  }

  async #check(
    rollout: KindRollout,
    keys: readonly string[],
    assigned: KindRevisions,
    isObsolete: () => boolean,
  ): Promise<KindRollout> {
    const { latest, revisions } = assigned;
    const revision = revisions.get(latest);
    if (revision === undefined) throw new Error(`revision ${latest} is not stored yet`);
    const { affected, failures } = await checkRevision(revision, assigned, keys, this.#controller, isObsolete);
    this.#affected = affected;
    return { ...rollout, status: afterCheck(rollout.status, keys.length, failures), instances: this.#instances() };
  }
}

/** The completed revisions that are stored or that a restore may bring back, the newest last. Any other counts as abandoned. */
function completedAfter(
  definition: KindDefinition,
  { latest, stable, revisions, withdrawn, recorded }: KindRevisions,
  isComplete: boolean,
): readonly string[] {
  const known = new Set([...revisions.keys(), stable, ...recorded.map(({ revision }) => revision)]);
  const earlier = (statusOf(definition).completedRevisions ?? []).filter(
    (each) => known.has(each) && !withdrawn.includes(each) && !(isComplete && each === latest),
  );
  return [...earlier, ...(isComplete ? [latest] : [])];
}
