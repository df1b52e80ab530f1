import { pause } from "@slipway/objects/cluster";
import { type DefinitionStatus, type RolloutStatus, statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { type ReconcileOutcome, reconciling } from "../../definition/outcome.ts";
import type { KindRevisions } from "../../rollout-model/assignment.ts";
import { lastCompleted } from "../../rollout-model/assignment.ts";
import { outcomeOf } from "../../rollout-model/describe.ts";
import { dueTimes } from "../../rollout-model/forecast.ts";
import type { RolloutInstance } from "../../rollout-model/instance.ts";
import { relatedKinds } from "../../rollout-model/kind-order.ts";
import { kindPhaseOf } from "../../rollout-model/kind-status.ts";
import {
  deferRejection,
  type FailedCheck,
  findNestedWait,
  isAtGate,
  nestedKinds,
  reconsiderRejection,
  sameReleaseMs,
  spreadsRevision,
} from "../../rollout-model/nested-kinds.ts";
import { afterCheck, nextStep, type RolloutClock, type RolloutStep } from "../../rollout-model/next-step.ts";
import {
  dependsOnlyOnUnready,
  dependsOnlyOnWave,
  findFailed,
  findLagging,
  isWaveMoving,
  type KindRollout,
  phaseOf,
  rolloutOf,
} from "../../rollout-model/phase.ts";
import { isUrgent } from "../../rollout-model/schedule.ts";
import { afterWaveLimit, waveLimitMs } from "../../rollout-model/wave-limit.ts";
import type { InstanceController } from "../instances/instance-controller.ts";
import { checkRevision } from "./check-revision.ts";
import { reserveForAll } from "./reserve-values.ts";
import { RevisionEffects } from "./revision-effects.ts";
import { findDependencies, findEarlierKinds, findUnread, type Surroundings, withSurroundings } from "./surroundings.ts";

/** How long a new leader gets to look at the instances of a rollout that is under way, in milliseconds. */
const firstLookMs = 5_000;

interface StepResult {
  readonly outcome: ReconcileOutcome;
  readonly status: DefinitionStatus;
  readonly delayMs: number | undefined;
}

/** What one step works with. */
interface Occasion {
  readonly definition: KindDefinition;
  readonly revisions: KindRevisions;
  readonly around: Surroundings;
  /** Ends a long check early. */
  readonly isObsolete: () => boolean;
}

/** Carries out what the model decides about the rollouts of one kind. */
export class RolloutRunner {
  readonly #controller: InstanceController;
  #effects = new RevisionEffects("");
  /** The revision for which the other definitions of its release have had time to arrive. */
  #gathered = "";
  #failedCheck: FailedCheck | undefined;
  #informedMs: number | undefined;
  #wave: { readonly name: string; readonly sinceMs: number } | undefined;

  constructor(controller: InstanceController) {
    this.#controller = controller;
  }

  get unaffected(): ReadonlySet<string> {
    return this.#effects.unaffected;
  }

  /** Takes the next step in the rollout of the latest revision. The caller stores the status; only then do instances move. */
  async step(occasion: Occasion): Promise<StepResult> {
    const { definition, revisions, around } = occasion;
    const { nowMs } = this.#clock();
    this.#informedMs ??= nowMs + (statusOf(definition).rollout?.waves ? firstLookMs : 0);
    if (this.#effects.revision !== revisions.latest)
      this.#effects = new RevisionEffects(revisions.latest, statusOf(definition).rollout);
    let rollout = this.#load(definition, revisions);
    if (this.#waveTimeLeft(rollout) === 0) {
      rollout = { ...rollout, status: afterWaveLimit(rollout), instances: this.#instances() };
    }
    const isBetweenWaves = !dependsOnlyOnWave(rollout) && !dependsOnlyOnUnready(rollout);
    if (!isBetweenWaves) return this.#decide(rollout, occasion);
    const unread = ["checking", "wave"].includes(phaseOf(rollout).name) ? findUnread(definition, around) : undefined;
    if (unread !== undefined)
      return {
        outcome: unread,
        status: { rollout: rollout.status },
        delayMs: unread.state === "stalled" ? 5_000 : 250,
      };
    await this.#gatherRelease(rollout, occasion);
    rollout = this.#widen(rollout, occasion);
    const result = await this.#decide(rollout, occasion);
    this.#controller.showDue(dueTimes({ ...rollout, status: result.status.rollout ?? rollout.status }));
    return result;
  }

  async #decide(loaded: KindRollout, occasion: Occasion): Promise<StepResult> {
    const { definition, revisions, around } = occasion;
    const nested = (): readonly KindDefinition[] => nestedKinds(definition, around.definitions());
    const { status, failed } = reconsiderRejection(loaded.status, nested(), this.#failedCheck);
    this.#failedCheck = failed;
    const { waitsFor: _, ...begun } = status;
    const awaitNested = (): StepResult | undefined => awaitKinds(loaded.kind, status, nested());
    let rollout: KindRollout = { ...loaded, status: begun };
    let step: RolloutStep;
    for (let isSurveyed = false; ; ) {
      step = nextStep(rollout, this.#effects.affected, this.#clock());
      if (step.action === "check") {
        const [early, checkedWith] = [awaitNested(), nested()];
        if (early !== undefined) return early;
        const failures = await this.#check(step.keys, occasion);
        rollout = this.#widen(
          { ...rollout, status: afterCheck({ ...begun, gate: undefined }, step.keys.length, failures) },
          occasion,
        );
        const late = awaitNested() ?? (rollout.status.stopped && this.#deferRejection(begun, checkedWith));
        if (late !== undefined) return late;
        continue;
      }
      const isOver = rollout.isWithdrawn || rollout.status.stopped !== undefined;
      const unknown = isSurveyed || isOver || rollout.calendar === undefined ? [] : this.#effects.findUnknown(rollout);
      if (unknown.length === 0) break;
      await this.#check(unknown, occasion); // these are held, or were checked by an earlier leader, so they reject nothing
      [rollout, isSurveyed] = [this.#widen(rollout, occasion), true];
    }
    await this.#reserve(rollout, occasion);
    const after = { ...rollout, status: step.status };
    const phase = phaseOf(after);
    const isStable = phase.name === "complete" || step.isProved === true;
    const spreads = spreadsRevision(begun, step.status, isStable, statusOf(definition).completedRevisions);
    const checked = { ...status, isChecked: rollout.status.isChecked };
    const waiting = spreads ? (awaitNested() ?? this.#awaitDependencies(checked, after, occasion)) : undefined;
    if (waiting !== undefined) return waiting;
    const earlier = step.status.gate === undefined || isStable ? [] : findEarlierKinds(definition, around);
    // The status names a kind of the same release, so that an undo of that stops this rollout at its gate too.
    const undone = awaitKinds(
      loaded.kind,
      status,
      earlier.filter((each) => kindPhaseOf(each) === "Withdrawn"),
    );
    if (undone !== undefined) return undone;
    const waitsFor = earlier.find(
      (each) =>
        (isAtGate(each) || each.metadata.name === status.waitsFor) && lastCompleted(each) !== statusOf(each).revision,
    )?.metadata.name;
    const completedRevisions = completedAfter(definition, revisions, isStable);
    const delayMs = step.delayMs ?? this.#waveTimeLeft(after);
    const counts = this.#controller.kind.instances.revisions.counts(step.status.revision);
    return {
      outcome: outcomeOf(phase, after, counts),
      status: { rollout: { ...step.status, waitsFor }, completedRevisions },
      delayMs,
    };
  }

  /** Comes before the check's result is stored. From then on, the passes look after the values. */
  async #reserve({ status, isWithdrawn }: KindRollout, { revisions, isObsolete }: Occasion): Promise<void> {
    const isOver = isWithdrawn || status.stopped?.reason === "RevisionRejected";
    if (isOver) this.#controller.reservedFor = "";
    const isStored = revisions.rollout?.isChecked === true || revisions.stable === revisions.latest;
    if (isOver || isStored || this.#controller.reservedFor === revisions.latest) return;
    await reserveForAll(revisions, this.#controller, isObsolete);
    if (!isObsolete()) this.#controller.reservedFor = revisions.latest;
  }

  /** Gives the other definitions of a release time to arrive, if they would hold this one up. A test's clock does not govern that. */
  async #gatherRelease(rollout: KindRollout, { definition, around }: Occasion): Promise<void> {
    const { status, settings, isSaved } = rollout;
    if (this.#gathered === status.revision || isSaved || phaseOf(rollout).name !== "checking") return;
    this.#gathered = status.revision;
    const isStaged = settings.stages !== undefined && relatedKinds(definition, around.definitions()).length > 1;
    if (!isStaged && findDependencies(definition, around).length === 0) return;
    if (!findLagging(rollout).some((each) => isUrgent(each, rollout)))
      await pause(sameReleaseMs, this.#controller.kind.options.signal);
  }

  /** Holds a wave back for the kinds that this one depends on, unless it may be a fix. */
  #awaitDependencies(
    status: RolloutStatus,
    next: KindRollout,
    { definition, around }: Occasion,
  ): StepResult | undefined {
    const isFix = this.#instances(next.status.wave ?? []).every(
      (each) => isUrgent(each, next) || each.stall !== undefined,
    );
    return next.isSaved || isFix
      ? undefined
      : awaitKinds(next.kind, status, findDependencies(definition, around), "its dependency");
  }

  /** The rollout with all its instances and its surroundings, as they are now. */
  #widen(rollout: KindRollout, { definition, around }: Occasion): KindRollout {
    const instances = this.#instances();
    this.#effects.forgetOutdated(instances);
    return withSurroundings({ ...rollout, instances }, definition, around, this.#clock().nowMs);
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
      unaffected: this.#effects.unaffected,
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

  /** Returns the failures. */
  async #check(keys: readonly string[], { revisions: assigned, isObsolete }: Occasion): Promise<readonly string[]> {
    const { latest, revisions } = assigned;
    const revision = revisions.get(latest);
    if (revision === undefined) throw new Error(`revision ${latest} is not stored yet`);
    const instances = this.#instances(keys);
    const result = await checkRevision(revision, assigned, keys, this.#controller, isObsolete);
    if (!isObsolete()) this.#effects.note(instances, result);
    return result.failures;
  }
}

function awaitKinds(
  kind: string,
  status: RolloutStatus,
  others: readonly KindDefinition[],
  relation?: string,
): StepResult | undefined {
  const wait = findNestedWait(kind, status, others, relation);
  return (
    wait && {
      outcome: wait.outcome,
      status: { rollout: { ...status, gate: undefined, waitsFor: wait.waitsFor } },
      delayMs: undefined,
    }
  );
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
