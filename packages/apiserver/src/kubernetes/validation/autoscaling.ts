import {
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import {
  all,
  append,
  type Check,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  numberIs,
  oneOf,
  required,
  struct,
  unsupported,
  when,
} from "./checks.ts";
import { quantityOf } from "./core/resource-requirements.ts";
import type { KindRules } from "./kind-rules.ts";

const target: Check = (value, at) => {
  const type = textAt(value, "type");
  const errors: FieldError[] = [];
  if (type === "") errors.push(missing(`${at}.type`, "must specify a metric target type"));
  if (!["Utilization", "Value", "AverageValue"].includes(type)) {
    errors.push(invalidValue(`${at}.type`, type, "must be either Utilization, Value, or AverageValue"));
  }
  for (const name of ["value", "averageValue"]) {
    const amount = valueAt(value, name);
    if (amount !== undefined && quantityOf(amount).unscaled <= 0n)
      errors.push(invalidValue(`${at}.${name}`, amount, "must be positive"));
  }
  const use = numberAt(value, "averageUtilization");
  return use !== undefined && use < 1
    ? [...errors, invalidValue(`${at}.averageUtilization`, use, "must be greater than 0")]
    : errors;
};

const resourceMetric: Check = all(
  required("name", "must specify a resource name"),
  struct("target", target),
  (value, at) => {
    const [use, average] = [valueAt(value, "target", "averageUtilization"), valueAt(value, "target", "averageValue")];
    const none = "must set either a target raw value or a target utilization";
    const both = "may not set both a target raw value and a target utilization";
    if (use === undefined && average === undefined) return [missing(`${at}.target.averageUtilization`, none)];
    return use !== undefined && average !== undefined ? [forbidden(`${at}.target.averageValue`, both)] : [];
  },
);

/** An external metric must target either a total value or a per-pod average. */
const eitherTotal: Check = (source, at) => {
  const given = ["value", "averageValue"].filter((name) => valueAt(source, "target", name) !== undefined);
  const of = "a target value for metric or a per-pod target";
  if (given.length === 0) return [missing(`${at}.target.averageValue`, `must set either ${of}`)];
  const both = "may not set both a target value for metric and a per-pod target";
  return given.length === 2 ? [forbidden(`${at}.target.value`, both)] : [];
};

const objectTarget = when(
  ({ value }) => value === undefined,
  required("averageValue", "must set either a target value or averageValue"),
);

const metricTypes = ["ContainerResource", "External", "Object", "Pods", "Resource"] as const;

const metricOf = struct("metric", required("name", "must specify a metric name"));

/** In the order in which Kubernetes looks for them. */
const metricSources: Readonly<Record<string, Check>> = {
  object: all(
    struct("describedObject", required("kind"), required("name")),
    metricOf,
    struct("target", target, objectTarget),
  ),
  external: all(metricOf, struct("target", target), eitherTotal),
  pods: all(
    metricOf,
    struct("target", target, required("averageValue", "must specify a positive target averageValue")),
  ),
  resource: resourceMetric,
  containerResource: all(required("container", "must specify a container"), resourceMetric),
};

const metric: Check = (value, at) => {
  const type = textAt(value, "type");
  const isKnown = (metricTypes as readonly string[]).includes(type);
  const wrongType = unsupported(`${at}.type`, type, metricTypes);
  const own = type.charAt(0).toLowerCase() + type.slice(1);
  const given = Object.keys(metricSources).filter((name) => isJsonObject(valueAt(value, name)));
  const [first] = given;
  const others = given.length === 1 ? [] : given.filter((name) => name !== own);
  const isMissing = isKnown && !given.includes(own);
  return [
    ...(type === "" ? [missing(`${at}.type`, "must specify a metric source type")] : []),
    ...(isKnown ? [] : [wrongType]),
    ...(first === undefined ? [] : (metricSources[first]?.(objectAt(value, first), `${at}.${first}`) ?? [])),
    ...(isMissing ? [missing(`${at}.${own}`, "must populate information for the given metric source")] : []),
    ...(isKnown ? [] : [wrongType]),
    ...others.map((name) => forbidden(`${at}.${name}`, "must populate the given metric source only")),
  ];
};

const scalingRules: Check = all(
  numberIs("stabilizationWindowSeconds", (seconds) => seconds >= 0, "must be greater than or equal to zero"),
  numberIs("stabilizationWindowSeconds", (seconds) => seconds <= 3_600, "must be less than or equal to 3600"),
  oneOf("selectPolicy", ["Disabled", "Max", "Min"]),
  required("policies", "must specify at least one Policy"),
  each(
    "policies",
    (policy, at) => oneOf("type", ["Percent", "Pods"])({ type: "", ...policy }, at),
    numberIs("value", (value) => value > 0, "must be greater than zero"),
    numberIs("periodSeconds", (seconds) => seconds > 0, "must be greater than zero"),
    numberIs("periodSeconds", (seconds) => seconds <= 1_800, "must be less than or equal to 1800"),
  ),
  ({ tolerance }, at) =>
    tolerance && quantityOf(tolerance).unscaled < 0n
      ? [invalidValue(`${at}.tolerance`, tolerance, "must be greater than or equal to 0")]
      : [],
);

function scaleTargetErrors(spec: JsonObject): FieldError[] {
  const reference = objectAt(spec, "scaleTargetRef");
  const at = "spec.scaleTargetRef";
  const version = textAt(reference, "apiVersion");
  const named = ["kind", "name"].flatMap((name) => {
    const text = textAt(reference, name);
    if (text === "") return [missing(`${at}.${name}`)];
    return pathSegmentProblems(text).map((detail) => invalidValue(`${at}.${name}`, text, detail));
  });
  const isCore = !version.includes("/") && textAt(reference, "kind") !== "ReplicationController";
  return isCore ? [...named, invalidValue(`${at}.apiVersion`, version, "apiVersion must specify API group")] : named;
}

function autoscalerErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const [least, most] = [numberAt(own, "minReplicas"), numberAt(own, "maxReplicas") ?? 0];
  const errors: FieldError[] = [];
  const scalesToZero = objectsAt(own, "metrics").some(({ type }) => type === "Object" || type === "External");
  if (least !== undefined && least < 1 && !(least === 0 && scalesToZero))
    errors.push(invalidValue("spec.minReplicas", least, "must be greater than or equal to 1"));
  if (most === 0) errors.push(missing("spec.maxReplicas", "must be set and greater than 0"));
  else if (most < 0) errors.push(invalidValue("spec.maxReplicas", most, "must be greater than or equal to 1"));
  if (least !== undefined && most < least) {
    errors.push(invalidValue("spec.maxReplicas", most, "must be greater than or equal to `minReplicas`"));
  }
  append(errors, scaleTargetErrors(own), each("metrics", metric)(own, "spec"));
  append(errors, inside("behavior", inside("scaleUp", scalingRules), inside("scaleDown", scalingRules))(own, "spec"));
  const detail = "must specify at least one Object or External metric to support scaling to zero replicas";
  return least === 0 && !scalesToZero ? [...errors, forbidden("spec.metrics", detail)] : errors;
}

const autoscaler: KindRules = { name: dns1123Subdomain, validate: autoscalerErrors };

export const autoscalingRules: Readonly<Record<string, KindRules>> = {
  "autoscaling.v2.HorizontalPodAutoscaler": autoscaler,
};
