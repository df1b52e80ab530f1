import { formatReference, type ObjectRef } from "@slipway/objects";
import { causesAndSteps, type Failure, type NextStep, shellWord } from "@slipway/objects/facts";

/** What a reason means for what the instance runs already, and for who has to act. The others leave that open. */
const effects: Readonly<Record<string, string>> = {
  RenderFailed: "The kind's code has failed or has refused this spec, so none of its objects is created or changed.",
  NotAllowed:
    "The kind's author has to correct or allow that. Until then, none of the instance's objects is created or changed.",
  NotOwned: "The existing object stays as it is, and the instance gets no further objects.",
  SecretLost:
    "The kind's code is not at fault: that Secret was deleted, or a restore has left it out. The instance's objects stay as they are.",
  ApplyFailed:
    "The kind's code makes this object from the instance's spec. If neither that spec nor a rule of the cluster is the cause, the kind's author has to act.",
};

/** An instance that is not ready, from the reason of its condition `Ready` and the messages of its causes. */
export function failureOfInstance(
  ref: ObjectRef,
  reason: string,
  messages: readonly string[],
  steps: readonly NextStep[] = [],
): Failure {
  const effect = Object.hasOwn(effects, reason) ? effects[reason] : undefined;
  return {
    what: `${formatReference(ref)} is not ready`,
    reason,
    affected: effect ? [effect] : [],
    ...causesAndSteps(messages, steps),
  };
}

/** Names an instance in a command. It has the group, because another kind may have the same name. */
export function instanceArguments({ group, kind, namespace, name }: ObjectRef, ...more: readonly string[]): string {
  const words = [`${kind.toLowerCase()}.${group}/${name}`, ...more, ...(namespace === "" ? [] : ["-n", namespace])];
  return words.map(shellWord).join(" ");
}
