import { type FieldError, type KubernetesObject, numberAt, objectAt, textMapAt, valueAt } from "@slipway/objects";
import { all, type Check, invalidValue, missing, notNegative } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { alwaysRunning, mismatch, templateErrors } from "./pod-template.ts";

const atMost = (names: readonly string[], most: string, detail: string): Check => {
  return (status, at) =>
    names.flatMap((name) => {
      const value = numberAt(status, name) ?? 0;
      return value > (numberAt(status, most) ?? 0) ? [invalidValue(`${at}.${name}`, value, detail)] : [];
    });
};

export function statusRules(
  counts: string,
  bounded: string,
  ready = "cannot be greater than readyReplicas",
): NonNullable<KindRules["validateStatusUpdate"]> {
  const check = all(
    notNegative(...counts.split(" ")),
    atMost(bounded.split(" "), "replicas", "cannot be greater than status.replicas"),
    atMost(["availableReplicas"], "readyReplicas", ready),
  );
  return ({ status }) => check(objectAt(status), "status");
}

function replicationControllerErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const labels = textMapAt(own, "selector");
  const isSelecting = Object.keys(labels).length > 0;
  const errors = [
    ...notNegative("minReadySeconds")(own, "spec"),
    ...(isSelecting ? [] : [missing("spec.selector")]),
    ...notNegative("replicas")(own, "spec"),
  ];
  const template = valueAt(own, "template");
  if (template === undefined) return [...errors, missing("spec.template")];
  const given = objectAt(template);
  return [
    ...errors,
    ...(isSelecting ? mismatch({ matchLabels: labels }, given) : []),
    ...templateErrors(given, "spec.template"),
    ...alwaysRunning(given, "spec.template", "ReplicationController"),
  ];
}

export const replicationControllerRules: Readonly<Record<string, KindRules>> = {
  "core.v1.ReplicationController": {
    orphansByDefault: true,
    validate: replicationControllerErrors,
    validateStatusUpdate: statusRules(
      "replicas fullyLabeledReplicas readyReplicas availableReplicas observedGeneration",
      "fullyLabeledReplicas readyReplicas availableReplicas",
    ),
  },
};
