import {
  dns1123Label,
  type FieldError,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  qualifiedName,
  textAt,
  textMapAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import { fixed, fixedStruct, missing, refused, required } from "./checks.ts";
import { base64Errors, dataErrors, immutableErrors, secretTypeErrors, textToBase64 } from "./config-data.ts";
import { otherVersions } from "./conversion.ts";
import type { KindRules } from "./kind-rules.ts";

/** Namespace, ConfigMap, Secret, and events. */

/** Keeps a namespace until its contents are deleted. */
const namespaceFinalizer = "kubernetes";

export function finalizersOf(namespace: KubernetesObject): readonly string[] {
  return textsAt(namespace, "spec", "finalizers");
}

/** Removes the namespace controller's own finalizer and leaves all others. */
export function withoutNamespaceFinalizer(namespace: KubernetesObject): KubernetesObject {
  const finalizers = finalizersOf(namespace).filter((finalizer) => finalizer !== namespaceFinalizer);
  return { ...namespace, spec: { finalizers } };
}

const standardFinalizers: ReadonlySet<string> = new Set(["kubernetes", "orphan", "foregroundDeletion"]);

/** Refuses finalizers without a domain, except those of Kubernetes. */
export function finalizerErrors({ metadata: { finalizers = [] } }: KubernetesObject): FieldError[] {
  return finalizers.flatMap((finalizer, index) => unknownFinalizer(finalizer, `metadata.finalizers[${index}]`));
}

function unknownFinalizer(finalizer: string, field: string): FieldError[] {
  if (finalizer.includes("/") || standardFinalizers.has(finalizer)) return [];
  return [refused(field, finalizer, "name is neither a standard finalizer name nor is it fully qualified")];
}

export function specFinalizerErrors(finalizer: string, field: string): FieldError[] {
  return [
    ...qualifiedName(finalizer).map((detail) => refused(field, finalizer, detail)),
    ...unknownFinalizer(finalizer, field),
  ];
}

/** The server sets `kubernetes.io/metadata.name`, so that selectors can match a namespace by name. */
export function withNameLabel(object: KubernetesObject): KubernetesObject {
  const { name = "", labels } = object.metadata;
  if (name === "") return object;
  return { ...object, metadata: { ...object.metadata, labels: { ...labels, "kubernetes.io/metadata.name": name } } };
}

/** @see Kubernetes, ValidateNamespaceStatusUpdate in pkg/apis/core/validation */
function phaseErrors(namespace: KubernetesObject): FieldError[] {
  const isGoing = namespace.metadata.deletionTimestamp !== undefined;
  const [phase, condition] = isGoing ? ["Terminating", "is not empty"] : ["Active", "is empty"];
  const value = textAt(namespace, "status", "phase");
  const detail = `may only be '${phase}' if \`deletionTimestamp\` ${condition}`;
  return value === phase ? [] : [refused("status.Phase", value, detail)];
}

const namespace: KindRules = {
  name: dns1123Label,
  accept: withNameLabel,
  create: (object) => {
    const own = finalizersOf(object);
    const finalizers = own.includes(namespaceFinalizer) ? own : [...own, namespaceFinalizer];
    return { ...withNameLabel(object), spec: { finalizers }, status: { phase: "Active" } };
  },
  update: (object, old) => withNameLabel(withValueAt(object, ["spec"], valueAt(old, "spec")) as KubernetesObject),
  check: (object) => finalizersOf(object).flatMap((name) => specFinalizerErrors(name, "spec.finalizers")),
  checkUpdate: () => [],
  checkStatus: phaseErrors,
};

const configMapErrors = (object: KubernetesObject): FieldError[] => [
  ...dataErrors(object, ["data", "binaryData"], { base64: ["binaryData"], whole: "[]" }),
  ...base64Errors(object, "binaryData"),
];

const secretErrors = (object: KubernetesObject): FieldError[] => [
  ...dataErrors(object, ["data"], { base64: ["data"], whole: "data" }),
  ...secretTypeErrors(object),
  ...base64Errors(object, "data"),
];

/** Moves `stringData` into `data`, where it replaces entries of the same name. */
function withTexts(object: KubernetesObject): KubernetesObject {
  const { stringData, ...secret } = object;
  if (!isJsonObject(stringData)) return secret as KubernetesObject;
  const texts = Object.entries(textMapAt(stringData)).map(([key, text]) => [key, textToBase64(text)]);
  return { ...secret, data: { ...objectAt(object, "data"), ...Object.fromEntries(texts) } } as KubernetesObject;
}

/** Invalid certificates and keys are stored, with a warning. */
function certificateWarnings(secret: KubernetesObject): string[] {
  if (secret.type !== "kubernetes.io/tls") return [];
  const isPem = (name: string): boolean => atob(textAt(secret, "data", name)).includes("-----BEGIN ");
  const wrong = [
    ["certificate", "tls.crt"],
    ["key", "tls.key"],
  ].find(([, name = ""]) => !isPem(name));
  return wrong === undefined ? [] : [`tls: failed to find any PEM data in ${wrong[0]} input`];
}

/** @see Kubernetes, legacyValidateEvent in pkg/apis/core/validation */
function eventErrors(event: KubernetesObject): FieldError[] {
  const { namespace: own = "" } = event.metadata;
  const about = textAt(event, "involvedObject", "namespace");
  const mismatch = refused("involvedObject.namespace", about, "does not match event.namespace");
  if (valueAt(event, "eventTime") === undefined) {
    const fits = about === "" ? own === "" || own === "default" : about === own;
    return fits ? [] : [mismatch];
  }
  const reporter = textAt(event, "reportingComponent");
  return [
    ...(about === "" && own !== "default" && own !== "kube-system" ? [mismatch] : []),
    ...required("reportingComponent")(event, ""),
    ...qualifiedName(reporter).map((detail) => refused("reportingComponent", reporter, detail)),
    ...["reportingInstance", "action", "reason"].flatMap((name) => [
      ...required(name)(event, ""),
      ...tooLong(event, name, 128),
    ]),
    ...tooLong(event, "message", 1024),
  ];
}

function tooLong(object: JsonObject, field: string, most: number): FieldError[] {
  const isTooLong = new TextEncoder().encode(textAt(object, field)).length > most;
  return isTooLong ? [refused(field, "", `can have at most ${most} characters`)] : [];
}

/** Fields of core/v1 events that events.k8s.io/v1 must not set. */
const oldEventFields = ["firstTimestamp", "lastTimestamp", "count", "source"] as const;

/** Validates an events.k8s.io/v1 Event. Errors use the field names of core/v1, except for `reportingController`. */
function newEventErrors(event: KubernetesObject): FieldError[] {
  const core = asCoreEvent(event);
  const type = textAt(event, "type");
  const errors = [...eventErrors(core).map(withNewFieldName), ...seriesErrors(core)];
  if (valueAt(event, "eventTime") === undefined) errors.push(missing("eventTime"));
  if (type !== "Normal" && type !== "Warning") errors.push(refused("type", "", `has invalid value: ${type}`));
  const old = oldEventFields.filter(
    (name) =>
      Object.keys(objectAt({ of: core[name] ?? {} }, "of")).length > 0 ||
      (typeof core[name] !== "object" && core[name] !== undefined),
  );
  return [...errors, ...old.map((name) => refused(name, "", "needs to be unset"))];
}

function asCoreEvent(event: KubernetesObject): KubernetesObject {
  return otherVersions["events.v1.Event"]?.toStored(event) ?? event;
}

function withNewFieldName(error: FieldError): FieldError {
  return error.field === "reportingComponent" ? { ...error, field: "reportingController" } : error;
}

function seriesErrors({ series }: KubernetesObject): FieldError[] {
  if (series === undefined) return [];
  const tooFew = (numberAt(series, "count") ?? 0) < 2 ? [refused("series.count", "", "should be at least 2")] : [];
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
  const unchanged = (...names: readonly string[]): FieldError[] => names.flatMap((name) => fixed(event, old, name));
  return [
    ...eventErrors(event),
    ...(jsonEquals(event.series, old.series) ? [] : seriesErrors(event)),
    ...fixedStruct("core.ObjectReference", event, old, "involvedObject"),
    ...unchanged("reason", "message"),
    ...fixedStruct("core.EventSource", event, old, "source"),
    ...unchanged("firstTimestamp", "lastTimestamp", "count", "type", "eventTime", "action"),
    ...fixedStruct("core.ObjectReference", event, old, "related"),
    ...unchanged("reportingComponent", "reportingInstance"),
  ].map(withNewFieldName);
}

export const configRules: Readonly<Record<string, KindRules>> = {
  "core.v1.ConfigMap": {
    check: configMapErrors,
    checkUpdate: (object, old) => [...immutableErrors(object, old, ["data", "binaryData"]), ...configMapErrors(object)],
  },
  "core.v1.Event": { name: pathSegmentProblems, check: eventErrors },
  "core.v1.Namespace": namespace,
  "core.v1.Secret": {
    warnings: certificateWarnings,
    accept: withTexts,
    create: withTexts,
    update: withTexts,
    check: secretErrors,
    checkUpdate: (object, old) => [
      ...fixed(object, old, "type"),
      ...immutableErrors(object, old, ["data"]),
      ...secretErrors(object),
    ],
  },
  "events.v1.Event": { check: newEventErrors, checkUpdate: changedEventErrors },
};
