import { type FieldError, jsonEquals, type KubernetesObject, numberAt } from "@slipway/objects";
import { forbidden, immutable, oneOfRequired } from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";

function priorityErrors(object: KubernetesObject): FieldError[] {
  const { name = "" } = object.metadata;
  const value = numberAt(object, "value") ?? 0;
  const detail = `priority class names with 'system-' prefix are reserved for system use only. error: ${name} is not a known system priority class`;
  const errors = [...oneOfRequired("preemptionPolicy", ["PreemptLowerPriority", "Never"])(object, "")];
  if (name.startsWith("system-")) {
    return systemPriorities.get(name)?.value === value ? errors : [forbidden("metadata.name", detail), ...errors];
  }
  const most = "maximum allowed value of a user defined priority is 1000000000";
  return value > 1_000_000_000 ? [forbidden("value", most), ...errors] : errors;
}

/** The PriorityClasses that every cluster has, by name. */
export const systemPriorities: ReadonlyMap<string, { readonly value: number; readonly description: string }> = new Map([
  [
    "system-node-critical",
    {
      value: 2_000_001_000,
      description: "Used for system critical pods that must not be moved from their current node.",
    },
  ],
  [
    "system-cluster-critical",
    {
      value: 2_000_000_000,
      description:
        "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
    },
  ],
]);

export const schedulingRules: Readonly<Record<string, KindRules>> = {
  "scheduling.v1.PriorityClass": {
    validate: priorityErrors,
    validateUpdate: (object, old) => {
      const keeps = jsonEquals(object.value ?? 0, old.value ?? 0);
      const change = forbidden("value", "may not be changed in an update.");
      return [...(keeps ? [] : [change]), ...immutable(object, old, "preemptionPolicy")];
    },
  },
};
