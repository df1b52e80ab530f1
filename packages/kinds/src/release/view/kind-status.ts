import { definitionStatusOf, type RolloutGate } from "../../definition/definition-status.ts";
import type { ScheduledRelease } from "../decide/schedule.ts";
import { lags, memberKeysOf } from "../decide/trees.ts";
import { forecastWaves } from "../decide/waves.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import type { Kind } from "../stored/kind.ts";
import type { KindPhase, RevisionState } from "../stored/report.ts";
import { kindPhaseOf, revisionStateOf, stateOf } from "../stored/report.ts";
import { type FailureGroup, groupFailures } from "./failure-groups.ts";
import { describeStages, type StageStatus } from "./stage-status.ts";

export interface KindStatus {
  /** The name of the definition. */
  readonly name: string;
  readonly kind: string;
  readonly phase: KindPhase;
  /** The reason and the message of the definition's Ready condition. */
  readonly reason: string;
  readonly message: string;
  /** The latest accepted revision; `""` if there is none. */
  readonly revision: string;
  readonly instances: Readonly<Record<"total" | "ready" | "updated" | "stalled", number>>;
  /** The present wave, while a rollout that has begun to move instances is not complete. */
  readonly wave?: { readonly number: number; readonly of: number; readonly instances: readonly string[] } | undefined;
  /** The stages, while a rollout with stages is under way. */
  readonly stages?: readonly StageStatus[] | undefined;
  readonly gate?: RolloutGate | undefined;
  /** The revisions of other kinds that went out with the latest. */
  readonly releasedWith?: readonly string[] | undefined;
  /** `true` from `slipway kinds pause` until `resume`. */
  readonly isPaused?: boolean | undefined;
  /** The instances that stay on another revision than the latest, because they are held, skipped, paused or being deleted. */
  readonly leftOut: readonly string[];
  /** The revisions that are stored or in use, the newest last. */
  readonly revisions: readonly (StoredRevision & { readonly state: RevisionState; readonly instances: number })[];
  readonly failures: readonly FailureGroup[];
}

interface StoredRevision {
  readonly name: string;
  /** When the revision was stored. It is absent if the revision is known only by its name. */
  readonly created?: string | undefined;
}

/** The status of one kind of a release. `stored` has its revisions, the newest last. */
export function kindStatusOf(
  kind: Kind,
  scheduled: ScheduledRelease,
  stored: readonly StoredRevision[] = [],
): KindStatus {
  const { definition, instances } = kind;
  const { revision = "", completedRevisions = [], rollout } = definitionStatusOf(definition);
  const stages = describeStages(definition);
  const { reason, message } = stateOf(definition);
  const wave = presentWaveOf(kind, scheduled);
  const leftOut = scheduled.release.snapshot.forest
    .membersOf(kind)
    .flatMap(({ instance, leftOut }) => (leftOut !== undefined && instance.revision !== revision ? instance.key : []));
  const phase = kindPhaseOf(definition);
  const count = (matches: (each: RolloutInstance) => boolean): number => instances.filter(matches).length;
  const known = [...stored.map(({ name }) => name), ...completedRevisions, ...instances.map((each) => each.revision)];
  const names = [...new Set([...known, revision])].filter((name) => name !== "");
  const releasedWith = rollout?.release?.revisions.filter((each) => each !== revision) ?? [];
  const isUnderWay = wave.number > 0 && rollout?.gate === undefined && (phase === "RollingOut" || phase === "Stopped");
  return {
    name: definition.metadata.name ?? "",
    kind: definition.spec.kind,
    ...{ phase, reason, message, revision },
    instances: {
      total: instances.length,
      ready: count(({ isReady }) => isReady),
      updated: count((each) => each.revision === revision),
      stalled: count(({ stall }) => stall !== undefined),
    },
    ...(isUnderWay && { wave }),
    ...(stages.length > 0 && { stages }),
    ...(rollout?.gate && { gate: rollout.gate }),
    ...(releasedWith.length > 0 && { releasedWith }),
    ...(rollout?.paused !== undefined && { isPaused: true }),
    leftOut,
    revisions: names.map((name) => ({
      ...(stored.find((each) => each.name === name) ?? { name }),
      state: revisionStateOf(name, definition),
      instances: count((each) => each.revision === name),
    })),
    failures: groupFailures(definition.spec.kind, instances),
  };
}

function presentWaveOf(kind: Kind, { release, standings }: ScheduledRelease): NonNullable<KindStatus["wave"]> {
  const { waves: number = 0, wave = [] } = kind.state;
  const members = release.snapshot.forest
    .membersOf(kind, wave)
    .filter((each) => lags(each) || each.instance.revision === kind.latest);
  const later = forecastWaves(kind, standings, release, wave.length);
  return { number, of: number + later.length, instances: memberKeysOf(members) };
}
