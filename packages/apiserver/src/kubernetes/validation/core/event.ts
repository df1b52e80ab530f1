import {
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  qualifiedName,
  textAt,
  valueAt,
} from "@slipway/objects";
import { pathSegmentProblems } from "../../../generic/registry/metadata.ts";
import { invalidValue, required } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";

/** @see Kubernetes, legacyValidateEvent in pkg/apis/core/validation */
export function eventErrors(event: KubernetesObject): FieldError[] {
  const { namespace: own = "" } = event.metadata;
  const about = textAt(event, "involvedObject", "namespace");
  const mismatch = invalidValue("involvedObject.namespace", about, "does not match event.namespace");
  if (valueAt(event, "eventTime") === undefined) {
    const fits = about === "" ? own === "" || own === "default" : about === own;
    return fits ? [] : [mismatch];
  }
  const reporter = textAt(event, "reportingComponent");
  return [
    ...(about === "" && own !== "default" && own !== "kube-system" ? [mismatch] : []),
    ...required("reportingComponent")(event, ""),
    ...qualifiedName(reporter).map((detail) => invalidValue("reportingComponent", reporter, detail)),
    ...["reportingInstance", "action", "reason"].flatMap((name) => [
      ...required(name)(event, ""),
      ...tooLong(event, name, 128),
    ]),
    ...tooLong(event, "message", 1024),
  ];
}

function tooLong(object: JsonObject, field: string, most: number): FieldError[] {
  const isTooLong = new TextEncoder().encode(textAt(object, field)).length > most;
  return isTooLong ? [invalidValue(field, "", `can have at most ${most} characters`)] : [];
}

export const eventRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Event": { name: pathSegmentProblems, validate: eventErrors },
};
