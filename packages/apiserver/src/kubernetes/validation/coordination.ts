import { type FieldError, type KubernetesObject, numberAt, objectAt } from "@slipway/objects";
import { invalidValue, notNegative } from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";

const leaseErrors = ({ spec }: KubernetesObject): FieldError[] => {
  const seconds = numberAt(spec, "leaseDurationSeconds");
  return [
    ...(seconds !== undefined && seconds <= 0
      ? [invalidValue("spec.leaseDurationSeconds", seconds, "must be greater than 0")]
      : []),
    ...notNegative("leaseTransitions")(objectAt(spec), "spec"),
  ];
};

export const coordinationRules: Readonly<Record<string, KindRules>> = {
  "coordination.v1.Lease": { validate: leaseErrors },
};
