import {
  type FieldError,
  type JsonObject,
  type JsonValue,
  objectAt,
  objectsAt,
  selectorMatches,
  textAt,
  textMapAt,
  validateAnnotations,
  validateLabels,
  valueAt,
} from "@slipway/objects";
import { forbidden, invalidValue, unsupported } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { podSpecErrors } from "./pod-spec.ts";

const notMatching = "`selector` does not match template `labels`";

export function templateErrors(template: JsonObject, at: string): FieldError[] {
  const labels = textMapAt(template, "metadata", "labels");
  const annotations = textMapAt(template, "metadata", "annotations");
  const ephemeral = objectsAt(template, "spec", "ephemeralContainers").length > 0;
  return [
    ...validateLabels(labels, `${at}.labels`),
    ...validateAnnotations(annotations, `${at}.annotations`),
    ...podSpecErrors(objectAt(template, "spec"), `${at}.spec`, { isPod: false }),
    ...(ephemeral
      ? [forbidden(`${at}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template")]
      : []),
  ];
}

/** Workloads allow only the restart policy `Always`. */
export function alwaysRunning(template: JsonObject, at: string, kind: string): FieldError[] {
  const policy = textAt(template, "spec", "restartPolicy");
  const isLimited = valueAt(template, "spec", "activeDeadlineSeconds") !== undefined;
  const detail = `activeDeadlineSeconds in ${kind} is not Supported`;
  return [
    ...(policy === "Always" ? [] : [unsupported(`${at}.spec.restartPolicy`, policy, ["Always"])]),
    ...(isLimited ? [forbidden(`${at}.spec.activeDeadlineSeconds`, detail)] : []),
  ];
}

export function mismatch(selector: JsonValue | undefined, template: JsonObject): FieldError[] {
  const labels = valueAt(template, "metadata", "labels");
  const matches = selector !== undefined && selectorMatches(objectAt(selector), textMapAt(labels));
  return matches ? [] : [invalidValue("spec.template.metadata.labels", labels ?? null, notMatching)];
}

export const podTemplateRules: Readonly<Record<string, KindRules>> = {
  "core.v1.PodTemplate": { validate: (object) => templateErrors(objectAt(object, "template"), "template") },
};
