import { definitionStatusOf, kindPhaseOf, type ReleaseView, stateOf } from "@slipway/kinds/release";
import { conditionOf, type KubernetesObject, textAt, valueAt } from "@slipway/objects";
import type { State } from "../shell/parts.tsx";

export const kindDefinitions = "/apis/kinds.slipway/v1alpha1/kinddefinitions";

interface Health {
  readonly state: State;
  readonly label: string;
  readonly message: string;
}

const gateLabels: Readonly<Record<string, string>> = {
  Approval: "Needs approval",
  Window: "Waits for a window",
  Action: "Waits for an action",
  Paused: "Paused",
  Proof: "Waits for an instance to pass",
};

const phases: Readonly<Record<ReleaseView["phase"], Omit<Health, "message">>> = {
  Pending: { state: "waiting", label: "Waiting" },
  RollingOut: { state: "waiting", label: "Rolling out" },
  Complete: { state: "ready", label: "Up to date" },
  Stopped: { state: "failed", label: "Stopped" },
  Withdrawn: { state: "failed", label: "Undone" },
  Refused: { state: "failed", label: "Refused" },
  Deleting: { state: "terminating", label: "Deleting" },
};

export function healthOfPhase(phase: ReleaseView["phase"], gate = ""): Omit<Health, "message"> {
  const { state, label } = phases[phase];
  return { state, label: (phase === "RollingOut" && gateLabels[gate]) || label };
}

/** What the conditions of a KindDefinition or an ApplicationDefinition say. */
export function healthOf(definition: KubernetesObject): Health {
  if (valueAt(definition, "spec", "application") !== undefined) return healthOfApplication(definition);
  const gate = definitionStatusOf(definition).rollout?.gate?.reason;
  return { ...healthOfPhase(kindPhaseOf(definition), gate), message: stateOf(definition).message };
}

function healthOfApplication(definition: KubernetesObject): Health {
  const accepted = conditionOf(definition, "Accepted");
  const message = textAt(accepted, "message");
  if (accepted?.status === undefined) return { state: "unknown", label: "No status", message };
  return accepted.status === "True"
    ? { state: "ready", label: "Served", message }
    : { state: "failed", label: "Refused", message };
}
