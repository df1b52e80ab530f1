/** A kind rolls out after the kinds that it nests, because its new code may use what theirs adds. */
import { byCodeUnit } from "@slipway/objects";
import { type RolloutStatus, statusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../definition/outcome.ts";
import { kindPhaseOf } from "./kind-status.ts";
import { withoutProgress } from "./phase.ts";
import { stateOf } from "./reported-state.ts";

/** The definitions of the kinds that a kind creates, at any depth. */
export function nestedKinds(outer: KindDefinition, all: readonly KindDefinition[]): readonly KindDefinition[] {
  const found = new Set([outer]);
  for (const { spec } of found) {
    for (const each of all) {
      const { name = "" } = each.metadata;
      if (name !== outer.metadata.name && spec.creates.includes(name)) found.add(each);
    }
  }
  return [...found].slice(1);
}

/** Whether a definition is refused because instances still set a field that it removes. An outer kind may be about to unset it. */
function removesUsedField(definition: KindDefinition): boolean {
  const { reason, message } = stateOf(definition);
  // A status that was stored by an earlier release, or under its CRD, has only the message.
  return (
    reason === "IncompatibleSchema" && (statusOf(definition).removesUsedField ?? message.includes(" would be removed"))
  );
}

/** Whether a rollout stands between two waves. Later kinds may then follow it into the namespaces that it has passed. */
export function isAtGate(definition: KindDefinition): boolean {
  const { gate } = statusOf(definition).rollout ?? {};
  return gate !== undefined && gate.reason !== "Settling" && kindPhaseOf(definition) === "RollingOut";
}

export interface NestedWait {
  readonly waitsFor: string;
  readonly outcome: ReconcileOutcome;
}

/**
 * Says why a rollout may neither check its revision nor begin a wave. A withdrawn inner revision delays only a rollout
 * that was waiting for it, since the two were then released together.
 *
 * @param relation what those kinds are to this one
 */
export function findNestedWait(
  kind: string,
  { revision, waitsFor }: RolloutStatus,
  nested: readonly KindDefinition[],
  relation = "the nested kind",
): NestedWait | undefined {
  for (const inner of nested.toReversed()) {
    const [phase, name] = [kindPhaseOf(inner), inner.metadata.name ?? ""];
    if (phase === "Complete" || phase === "Deleting" || (phase === "Withdrawn" && waitsFor !== name)) continue;
    if (isAtGate(inner)) continue;
    if (phase === "Refused" && removesUsedField(inner)) continue;
    const fact = `revision ${revision} waits for the rollout of ${relation} ${inner.spec.kind}`;
    if (phase === "Pending" || phase === "RollingOut")
      return { waitsFor: name, outcome: reconciling("RollingOut", fact) };
    const remedy =
      phase === "Withdrawn"
        ? `To go on without it: slipway kinds resume ${kind}. To give up: slipway kinds undo ${kind}`
        : `To see why: slipway kinds status ${inner.spec.kind}`;
    return {
      waitsFor: name,
      outcome: stalled("RolloutStopped", `${fact}, which is ${phase.toLowerCase()}. ${remedy}`),
    };
  }
  return undefined;
}

/** Whether a step gives the revision to more instances, and so has to wait for the nested kinds. */
export function spreadsRevision(
  before: RolloutStatus,
  after: RolloutStatus,
  isComplete: boolean,
  completed: readonly string[] = [],
): boolean {
  // Without instances there is no wave, but new ones would get a completed revision.
  const skipsWaves = isComplete && !before.waves && completed.length > 0 && !completed.includes(before.revision);
  return skipsWaves || (after.waves ?? 0) > (before.waves ?? 0);
}

/** A revision's failed check. Only the leader remembers it. */
export interface FailedCheck {
  /** The revision, and the nested kinds that it was checked with. */
  readonly key: string;
  /** When it first failed with them, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/** A GitOps tool writes the definitions of one commit within this time, and a server takes up a new schema, in milliseconds. */
export const sameReleaseMs = 5_000;

/** Has a failed check repeated after `delayMs`, in case a nested kind of the same release is still on its way. With 0, it stands. */
export function deferRejection(
  status: RolloutStatus,
  nested: readonly KindDefinition[],
  known: FailedCheck | undefined,
  nowMs: number,
): { readonly failed: FailedCheck; readonly delayMs: number } {
  const key = keyOfCheck(status, nested);
  const failed = known?.key === key ? known : { key, sinceMs: nowMs };
  return { failed, delayMs: nested.length === 0 ? 0 : Math.max(failed.sinceMs + sameReleaseMs - nowMs, 0) };
}

/** Has a rejected revision checked again once a nested kind has changed, because it may have lacked a field of that. */
export function reconsiderRejection(
  status: RolloutStatus,
  nested: readonly KindDefinition[],
  known: FailedCheck | undefined,
): { readonly failed: FailedCheck | undefined; readonly status: RolloutStatus } {
  if (status.stopped?.reason !== "RevisionRejected" || nested.length === 0) return { failed: known, status };
  const key = keyOfCheck(status, nested);
  const failed = known ?? { key, sinceMs: 0 };
  return { failed, status: failed.key === key ? status : withoutProgress(status) };
}

function keyOfCheck({ revision }: RolloutStatus, nested: readonly KindDefinition[]): string {
  return [revision, ...nested.map(({ metadata }) => `${metadata.uid}/${metadata.generation}`).sort(byCodeUnit)].join();
}
