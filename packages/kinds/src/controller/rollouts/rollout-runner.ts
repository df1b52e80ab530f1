import { type DefinitionStatus, statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import type { ReconcileOutcome } from "../../definition/outcome.ts";
import { keptRevisions } from "../../definition/revision.ts";
import type { KindRevisions } from "../../rollout-model/assignment.ts";
import { outcomeOf } from "../../rollout-model/describe.ts";
import type { RolloutInstance } from "../../rollout-model/instance.ts";
import { afterCheck, nextStep, type RolloutClock } from "../../rollout-model/next-step.ts";
import {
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

/** How long a new leader gets to look at the instances of a wave, in milliseconds. */
const firstLookMs = 5_000;

/** Carries out what the model decides about the rollouts of one kind. */
export class RolloutRunner {
  readonly #controller: InstanceController;
  /** The instances whose children the revision changes, from its check. It only orders the waves, so it may be lost. */
  #affected: ReadonlySet<string> = new Set();
  #informedMs: number | undefined;
  #wave: { readonly name: string; readonly sinceMs: number } | undefined;

  constructor(controller: InstanceController) {
    this.#controller = controller;
  }

  /**
   * Takes the next step in the rollout of the latest revision. The caller stores the status; only then do instances move.
   *
   * @param isObsolete ends a long check early
   */
  async step(
    definition: KindDefinition,
    revisions: KindRevisions,
    isObsolete: () => boolean,
  ): Promise<{
    readonly outcome: ReconcileOutcome;
    readonly status: DefinitionStatus;
    readonly delayMs: number | undefined;
  }> {
    let rollout = rolloutOf(definition, this.#instances(statusOf(definition).rollout?.wave ?? []), revisions.stable);
    if (!dependsOnlyOnWave(rollout)) rollout = { ...rollout, instances: this.#instances() };
    if (this.#waveTimeLeft(rollout) === 0) {
      rollout = { ...rollout, status: afterWaveLimit(rollout), instances: this.#instances() };
    }
    let step = nextStep(rollout, this.#affected, this.#clock());
    while (step.action === "check") {
      rollout = await this.#check(rollout, step.keys, revisions, isObsolete);
      step = nextStep(rollout, this.#affected, this.#clock());
    }
    const after = { ...rollout, status: step.status };
    const phase = phaseOf(after);
    const completedRevisions = completedAfter(definition, revisions, phase.name === "complete");
    const delayMs = step.delayMs ?? this.#waveTimeLeft(after);
    const counts = this.#controller.kind.instances.revisions.counts(step.status.revision);
    return { outcome: outcomeOf(phase, after, counts), status: { rollout: step.status, completedRevisions }, delayMs };
  }

  /** Whether the change of an instance may lead to the next step. */
  mayAdvance(definition: KindDefinition, key: string): boolean {
    const { wave = [], skipped = [] } = statusOf(definition).rollout ?? {};
    if (!wave.includes(key) && !skipped.includes(key)) return false;
    const rollout = rolloutOf(definition, this.#instances(wave));
    return !isWaveMoving(rollout) || findFailed(rollout) !== undefined;
  }

  /** In milliseconds; `undefined` unless a wave is moving. The time begins anew for a new leader, and after an outage. */
  #waveTimeLeft(rollout: KindRollout): number | undefined {
    const isInWave = phaseOf(rollout).name === "wave";
    if (!isInWave) this.#wave = undefined;
    if (!isInWave || !isWaveMoving(rollout)) return undefined;
    const { nowMs } = this.#clock();
    const name = `${rollout.status.revision}/${rollout.status.waves}`;
    if (this.#wave?.name !== name) this.#wave = { name, sinceMs: nowMs };
    const sinceMs = Math.max(this.#wave.sinceMs, this.#controller.watchesChangedAtMs);
    return Math.max(sinceMs + waveLimitMs(rollout) - nowMs, 0);
  }

  #clock(): RolloutClock {
    const nowMs = this.#controller.kind.options.host.now().getTime();
    this.#informedMs ??= nowMs + firstLookMs;
    return { nowMs, informedMs: this.#informedMs };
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

/** The completed revisions that instances can still return to, the newest last. */
function completedAfter(
  definition: KindDefinition,
  { latest, stable, revisions, withdrawn }: KindRevisions,
  isComplete: boolean,
): readonly string[] {
  const earlier = (statusOf(definition).completedRevisions ?? []).filter(
    (each) => (revisions.has(each) || each === stable) && !withdrawn.includes(each) && !(isComplete && each === latest),
  );
  return [...earlier, ...(isComplete ? [latest] : [])].slice(-keptRevisions);
}
