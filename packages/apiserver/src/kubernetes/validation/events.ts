import {
  type FieldError,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { immutable, immutableStruct, invalidValue, missing, required } from "./checks.ts";
import { otherVersions } from "./conversion.ts";
import { eventErrors } from "./core/event.ts";
import type { KindRules } from "./kind-rules.ts";

/** Fields of core/v1 events that events.k8s.io/v1 must not set. */
const oldEventFields = ["firstTimestamp", "lastTimestamp", "count", "source"] as const;

/** Validates an events.k8s.io/v1 Event. Errors use the field names of core/v1, except for `reportingController`. */
function newEventErrors(event: KubernetesObject): FieldError[] {
  const core = asCoreEvent(event);
  const type = textAt(event, "type");
  const errors = [...eventErrors(core).map(withNewFieldName), ...seriesErrors(core)];
  if (valueAt(event, "eventTime") === undefined) errors.push(missing("eventTime"));
  if (type !== "Normal" && type !== "Warning") errors.push(invalidValue("type", "", `has invalid value: ${type}`));
  const old = oldEventFields.filter(
    (name) =>
      Object.keys(objectAt({ of: core[name] ?? {} }, "of")).length > 0 ||
      (typeof core[name] !== "object" && core[name] !== undefined),
  );
  return [...errors, ...old.map((name) => invalidValue(name, "", "needs to be unset"))];
}

function asCoreEvent(event: KubernetesObject): KubernetesObject {
  return otherVersions["events.v1.Event"]?.toStored(event) ?? event;
}

function withNewFieldName(error: FieldError): FieldError {
  return error.field === "reportingComponent" ? { ...error, field: "reportingController" } : error;
}

function seriesErrors({ series }: KubernetesObject): FieldError[] {
  if (series === undefined) return [];
  const tooFew = (numberAt(series, "count") ?? 0) < 2 ? [invalidValue("series.count", "", "should be at least 2")] : [];
  return [...tooFew, ...required("lastObservedTime")(objectAt(series), "series")];
}

/** Through events.k8s.io/v1, only the series and the metadata of an Event can change. */
function changedEventErrors(changed: KubernetesObject, before: KubernetesObject): FieldError[] {
  const zeros = {
    reason: "",
    message: "",
    count: 0,
    type: "",
    action: "",
    reportingComponent: "",
    reportingInstance: "",
  };
  const event: KubernetesObject = { ...zeros, ...asCoreEvent(changed) };
  const old: KubernetesObject = { ...zeros, ...asCoreEvent(before) };
  const unchanged = (...names: readonly string[]): FieldError[] => names.flatMap((name) => immutable(event, old, name));
  return [
    ...eventErrors(event),
    ...(jsonEquals(event.series, old.series) ? [] : seriesErrors(event)),
    ...immutableStruct("core.ObjectReference", event, old, "involvedObject"),
    ...unchanged("reason", "message"),
    ...immutableStruct("core.EventSource", event, old, "source"),
    ...unchanged("firstTimestamp", "lastTimestamp", "count", "type", "eventTime", "action"),
    ...immutableStruct("core.ObjectReference", event, old, "related"),
    ...unchanged("reportingComponent", "reportingInstance"),
  ].map(withNewFieldName);
}

export const eventsRules: Readonly<Record<string, KindRules>> = {
  "events.v1.Event": { validate: newEventErrors, validateUpdate: changedEventErrors },
};
