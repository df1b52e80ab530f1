import type { KubernetesObject } from "@slipway/objects";
import { storedFindingsOf } from "@slipway/objects/facts";

const reasons = [
  "ConditionFailing",
  "PodTrouble",
  "OldTemplate",
  "ChildDiffers",
  "ClaimUnmounted",
  "UndoDeclined",
  "UndoWouldStall",
];

/** What is wrong with an instance, or has not happened, although it is ready. */
export function Warnings({ object }: { object: KubernetesObject }) {
  const findings = storedFindingsOf(object).filter(({ reason }) => reasons.includes(reason));
  return (
    <>
      {findings.map(({ message }) => (
        <p key={message} class="notice warning">
          {message}
        </p>
      ))}
    </>
  );
}
