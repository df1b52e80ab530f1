/** A kind rolls out after the kinds that it nests, because its new code may use what theirs adds. */
import type { RolloutStatus } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../definition/outcome.ts";
import { kindPhaseOf } from "./kind-status.ts";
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
export function removesUsedField({ reason, message }: { readonly reason: string; readonly message: string }): boolean {
  return reason === "IncompatibleSchema" && message.includes(" would be removed");
}

export interface NestedWait {
  readonly waitsFor: string;
  readonly outcome: ReconcileOutcome;
}

/**
 * Says why a rollout may neither check its revision nor begin a wave. A withdrawn inner revision holds up only a rollout
 * that was waiting for it, since the two were then released together.
 */
export function findNestedWait(
  kind: string,
  { revision, waitsFor }: RolloutStatus,
  nested: readonly KindDefinition[],
): NestedWait | undefined {
  for (const inner of nested.toReversed()) {
    const [phase, name] = [kindPhaseOf(inner), inner.metadata.name ?? ""];
    if (phase === "Complete" || phase === "Deleting" || (phase === "Withdrawn" && waitsFor !== name)) continue;
    if (phase === "Refused" && removesUsedField(stateOf(inner))) continue;
    const fact = `revision ${revision} waits for the rollout of the nested kind ${inner.spec.kind}`;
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
