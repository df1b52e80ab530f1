import { type FieldError, type JsonObject, type KubernetesObject, objectAt, valueAt } from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import { all, inside, invalidValue, oneOf } from "./checks.ts";
import { intOrPercent, notAboveAll } from "./int-or-percent.ts";
import type { KindRules } from "./kind-rules.ts";
import { labelSelector } from "./label-selector.ts";

function budgetErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const hasBoth = valueAt(own, "minAvailable") !== undefined && valueAt(own, "maxUnavailable") !== undefined;
  const shown = (): JsonObject => goObject(own, "policy.PodDisruptionBudgetSpec");
  const amounts = ["minAvailable", "maxUnavailable"].flatMap((name) => [intOrPercent(name), notAboveAll(name)]);
  return [
    ...(hasBoth ? [invalidValue("spec", shown(), "minAvailable and maxUnavailable cannot be both set")] : []),
    ...all(
      ...amounts,
      inside("selector", labelSelector),
      oneOf("unhealthyPodEvictionPolicy", ["AlwaysAllow", "IfHealthyBudget"]),
    )(own, "spec"),
  ];
}

export const policyRules: Readonly<Record<string, KindRules>> = {
  "policy.v1.PodDisruptionBudget": { name: pathSegmentProblems, validate: budgetErrors },
};
