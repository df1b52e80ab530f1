import {
  compareQuantities,
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textMapAt,
  textsAt,
  validateLabels,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import {
  all,
  append,
  type Check,
  each,
  fixed,
  forbidden,
  inside,
  missing,
  namedRequired,
  notNegative,
  numberIs,
  oneOf,
  oneOfRequired,
  refused,
  repeated,
  required,
  struct,
  unsupported,
  when,
} from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";
import {
  containerResourceNameErrors,
  isExtendedResource,
  isWhole,
  quantityOf,
  requirementErrors,
  resourceNameErrors,
  resourceValueErrors,
  toNumber,
} from "./resource-checks.ts";
import { labelSelector, toleration } from "./selector-checks.ts";
import { systemPriorities } from "./system-priorities.ts";
import { intOrPercent, notAboveAll } from "./workload-rules.ts";

/**
 * Rules for autoscalers, PodDisruptionBudgets, ResourceQuotas, LimitRanges, PriorityClasses, RuntimeClasses and Leases.
 */

const target: Check = (value, at) => {
  const type = textAt(value, "type");
  const errors: FieldError[] = [];
  if (type === "") errors.push(missing(`${at}.type`, "must specify a metric target type"));
  if (!["Utilization", "Value", "AverageValue"].includes(type)) {
    errors.push(refused(`${at}.type`, type, "must be either Utilization, Value, or AverageValue"));
  }
  for (const name of ["value", "averageValue"]) {
    const amount = valueAt(value, name);
    if (amount !== undefined && quantityOf(amount).unscaled <= 0n)
      errors.push(refused(`${at}.${name}`, amount, "must be positive"));
  }
  const use = numberAt(value, "averageUtilization");
  return use !== undefined && use < 1
    ? [...errors, refused(`${at}.averageUtilization`, use, "must be greater than 0")]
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
      ? [refused(`${at}.tolerance`, tolerance, "must be greater than or equal to 0")]
      : [],
);

function scaleTargetErrors(spec: JsonObject): FieldError[] {
  const reference = objectAt(spec, "scaleTargetRef");
  const at = "spec.scaleTargetRef";
  const version = textAt(reference, "apiVersion");
  const named = ["kind", "name"].flatMap((name) => {
    const text = textAt(reference, name);
    if (text === "") return [missing(`${at}.${name}`)];
    return pathSegmentProblems(text).map((detail) => refused(`${at}.${name}`, text, detail));
  });
  const isCore = !version.includes("/") && textAt(reference, "kind") !== "ReplicationController";
  return isCore ? [...named, refused(`${at}.apiVersion`, version, "apiVersion must specify API group")] : named;
}

function autoscalerErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const [least, most] = [numberAt(own, "minReplicas"), numberAt(own, "maxReplicas") ?? 0];
  const errors: FieldError[] = [];
  if (least !== undefined && least < 1)
    errors.push(refused("spec.minReplicas", least, "must be greater than or equal to 1"));
  if (most === 0) errors.push(missing("spec.maxReplicas", "must be set and greater than 0"));
  else if (most < 0) errors.push(refused("spec.maxReplicas", most, "must be greater than or equal to 1"));
  if (least !== undefined && most < least) {
    errors.push(refused("spec.maxReplicas", most, "must be greater than or equal to `minReplicas`"));
  }
  append(errors, scaleTargetErrors(own), each("metrics", metric)(own, "spec"));
  append(errors, inside("behavior", inside("scaleUp", scalingRules), inside("scaleDown", scalingRules))(own, "spec"));
  const scalesToZero = objectsAt(own, "metrics").some(({ type }) => type === "Object" || type === "External");
  const detail = "must specify at least one Object or External metric to support scaling to zero replicas";
  return least === 0 && !scalesToZero ? [...errors, forbidden("spec.metrics", detail)] : errors;
}

function budgetErrors({ spec }: KubernetesObject): FieldError[] {
  const own = objectAt(spec);
  const hasBoth = valueAt(own, "minAvailable") !== undefined && valueAt(own, "maxUnavailable") !== undefined;
  const shown = (): JsonObject => goObject(own, "policy.PodDisruptionBudgetSpec");
  const amounts = ["minAvailable", "maxUnavailable"].flatMap((name) => [intOrPercent(name), notAboveAll(name)]);
  return [
    ...(hasBoth ? [refused("spec", shown(), "minAvailable and maxUnavailable cannot be both set")] : []),
    ...all(
      ...amounts,
      inside("selector", labelSelector),
      oneOf("unhealthyPodEvictionPolicy", ["AlwaysAllow", "IfHealthyBudget"]),
    )(own, "spec"),
  ];
}

const quotaResources = new Set(
  (
    "cpu memory ephemeral-storage requests.cpu requests.memory requests.storage requests.ephemeral-storage limits.cpu limits.memory " +
    "limits.ephemeral-storage pods resourcequotas services replicationcontrollers secrets persistentvolumeclaims configmaps " +
    "services.nodeports services.loadbalancers"
  ).split(" "),
);

function quotaAmountErrors(quota: KubernetesObject, at: string): FieldError[] {
  return Object.entries(objectAt(quota, ...at.split("."))).flatMap(([name, value = null]) => {
    const field = `${at}[${name}]`;
    const isForeign = name.includes("/") || quotaResources.has(name) || /^(?:requests\.)?hugepages-/.test(name);
    const isCount = name.startsWith("count/") && !isWhole(quantityOf(value));
    return [
      ...resourceNameErrors(name, field),
      ...(isForeign ? [] : [refused(field, name, "must be a standard resource for quota")]),
      ...resourceValueErrors(name, value, field),
      ...(isCount && !isExtendedResource(name) ? [refused(field, value, "must be an integer")] : []),
    ];
  });
}

const scopes = [
  "Terminating",
  "NotTerminating",
  "BestEffort",
  "NotBestEffort",
  "PriorityClass",
  "CrossNamespacePodAffinity",
  "VolumeAttributesClass",
];
const terminatingOnly = /^(?:pods|(?:requests\.|limits\.)?(?:cpu|memory|ephemeral-storage))$/;

function fitsScope(scope: string, resource: string): boolean {
  if (scope === "BestEffort") return resource === "pods";
  const isPodScope = ["Terminating", "NotTerminating", "NotBestEffort", "PriorityClass"].includes(scope);
  return !isPodScope || terminatingOnly.test(resource);
}

/** Boolean scopes, which take no values. */
const plainScopes = ["Terminating", "NotTerminating", "BestEffort", "NotBestEffort", "CrossNamespacePodAffinity"];

function scopeErrors(quota: KubernetesObject): FieldError[] {
  const given = textsAt(quota, "spec", "scopes");
  const errors = given.flatMap((scope) => [
    ...(scopes.includes(scope) ? [] : [refused("spec.scopes", given, "unsupported scope")]),
    ...misfitErrors(quota, scope, "spec.scopes", given),
  ]);
  return [...errors, ...conflictErrors(quota, given, "spec.scopes"), ...scopeSelectorErrors(quota)];
}

function misfitErrors(quota: KubernetesObject, scope: string, at: string, shown: JsonValue): FieldError[] {
  const amounts = Object.keys(objectAt(quota, "spec", "hard"));
  const fits = amounts.every((name) => name.includes("/") || fitsScope(scope, name));
  return fits ? [] : [refused(at, shown, "unsupported scope applied to resource")];
}

function conflictErrors(quota: KubernetesObject, given: readonly string[], at: string): FieldError[] {
  const conflicts = [
    ["BestEffort", "NotBestEffort"],
    ["Terminating", "NotTerminating"],
  ].some((pair) => pair.every((scope) => given.includes(scope)));
  return conflicts ? [refused(at, valueAt(quota, "spec", "scopes") ?? null, "conflicting scopes")] : [];
}

function scopeSelectorErrors(quota: KubernetesObject): FieldError[] {
  const at = "spec.scopeSelector.matchExpressions";
  const expressions = objectsAt(quota, "spec", "scopeSelector", "matchExpressions");
  const names = expressions.map((expression) => textAt(expression, "scopeName"));
  const shown = goObject(objectAt(quota, "spec", "scopeSelector"), "core.ScopeSelector");
  const errors = expressions.flatMap((expression) => {
    const [scope, operator] = [textAt(expression, "scopeName"), textAt(expression, "operator")];
    const values = textsAt(expression, "values");
    const only =
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, " +
      "ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
    return [
      ...(scopes.includes(scope) ? [] : [refused(`${at}.scopeName`, scope, "unsupported scope")]),
      ...misfitErrors(quota, scope, at, shown),
      ...(plainScopes.includes(scope) && operator !== "Exists" ? [refused(`${at}.operator`, operator, only)] : []),
      ...selectorValueErrors(operator, values, at),
    ];
  });
  return [...errors, ...conflictErrors(quota, names, at)];
}

function selectorValueErrors(operator: string, values: readonly string[], at: string): FieldError[] {
  switch (operator) {
    case "In":
    case "NotIn": {
      const detail = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
      return values.length === 0 ? [missing(`${at}.values`, detail)] : [];
    }
    case "Exists":
    case "DoesNotExist": {
      const detail = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
      return values.length === 0 ? [] : [refused(`${at}.values`, values, detail)];
    }
    default:
      return [refused(`${at}.operator`, operator, "not a valid selector operator")];
  }
}

const sameSet = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((item) => b.includes(item)) && b.every((item) => a.includes(item));

const quota: KindRules = {
  check: (object) => [...quotaAmountErrors(object, "spec.hard"), ...scopeErrors(object)],
  checkUpdate: (object, old) => [
    ...quotaAmountErrors(object, "spec.hard"),
    ...scopeErrors(object),
    ...(sameSet(textsAt(object, "spec", "scopes"), textsAt(old, "spec", "scopes"))
      ? []
      : fixed(object, old, "spec", "scopes")),
  ],
  checkStatus: (object) => [...quotaAmountErrors(object, "status.hard"), ...quotaAmountErrors(object, "status.used")],
};

interface Bound {
  readonly low: string;
  readonly high: string;
  /** The field that the error names. */
  readonly at: string;
  readonly shown: string;
  readonly words: readonly [low: string, high: string];
}

const bounds: readonly Bound[] = [
  { low: "min", high: "max", at: "min", shown: "min", words: ["min value", "max value"] },
  {
    low: "min",
    high: "defaultRequest",
    at: "defaultRequest",
    shown: "defaultRequest",
    words: ["min value", "default request value"],
  },
  {
    low: "defaultRequest",
    high: "max",
    at: "defaultRequest",
    shown: "defaultRequest",
    words: ["default request value", "max value"],
  },
  {
    low: "defaultRequest",
    high: "default",
    at: "defaultRequest",
    shown: "defaultRequest",
    words: ["default request value", "default limit value"],
  },
  { low: "min", high: "default", at: "default", shown: "min", words: ["min value", "default value"] },
  { low: "default", high: "max", at: "default", shown: "max", words: ["default value", "max value"] },
];

const rangeTypes: ReadonlySet<string> = new Set(["Container", "PersistentVolumeClaim", "Pod"]);

const rangeType: Check = (item, at) => {
  const type = textAt(item, "type");
  const errors = qualifiedName(type).map((detail) => refused(`${at}.type`, type, detail));
  if (errors.length === 0 && !type.includes("/") && !rangeTypes.has(type)) {
    errors.push(refused(`${at}.type`, type, "must be a standard limit type or fully qualified"));
  }
  return errors;
};

const rangeItem: Check = (item, at) => {
  const type = textAt(item, "type");
  const errors: FieldError[] = [];
  if (type === "Pod") {
    for (const name of ["default", "defaultRequest"]) {
      if (Object.keys(objectAt(item, name)).length > 0)
        errors.push(forbidden(`${at}.${name}`, "may not be specified when `type` is 'Pod'"));
    }
  }
  for (const name of type === "Pod"
    ? ["max", "min", "maxLimitRequestRatio"]
    : ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"]) {
    const names = Object.keys(objectAt(item, name));
    const nameErrors = type === "Container" || type === "Pod" ? containerResourceNameErrors : resourceNameErrors;
    append(
      errors,
      names.flatMap((resource) => nameErrors(resource, `${at}.${name}[${resource}]`)),
    );
  }
  const amounts = new Set(
    ["max", "min", "default", "defaultRequest"].flatMap((name) => Object.keys(objectAt(item, name))),
  );
  for (const resource of amounts) {
    for (const { low, high, at: place, shown, words } of bounds) {
      const [small, large] = [valueAt(item, low, resource), valueAt(item, high, resource)];
      if (small === undefined || large === undefined) continue;
      if (compareQuantities(quantityOf(small), quantityOf(large)) <= 0) continue;
      const detail = `${words[0]} ${small} is greater than ${words[1]} ${large}`;
      errors.push(refused(`${at}.${place}[${resource}]`, valueAt(item, shown, resource) ?? null, detail));
    }
  }
  const sizes = [valueAt(item, "min", "storage"), valueAt(item, "max", "storage")];
  if (type === "PersistentVolumeClaim" && sizes.every((size) => size === undefined)) {
    const detail = "either minimum or maximum storage value is required, but neither was provided";
    errors.push(missing(`${at}.limits`, detail));
  }
  return [...errors, ...ratioErrors(item, `${at}.maxLimitRequestRatio`)];
};

function ratioErrors(item: JsonObject, at: string): FieldError[] {
  return Object.entries(objectAt(item, "maxLimitRequestRatio")).flatMap(([resource, ratio = null]) => {
    const field = `${at}[${resource}]`;
    const [least, most] = [valueAt(item, "min", resource), valueAt(item, "max", resource)];
    const widest = toNumber(quantityOf(most)) / toNumber(quantityOf(least));
    const isTooWide = least !== undefined && most !== undefined && toNumber(quantityOf(ratio)) > widest;
    return [
      ...(toNumber(quantityOf(ratio)) < 1 ? [refused(field, ratio, `ratio ${ratio} is less than 1`)] : []),
      ...(isTooWide ? [refused(field, ratio, `ratio ${ratio} is greater than max/min = ${widest.toFixed(6)}`)] : []),
    ];
  });
}

function limitRangeErrors(range: KubernetesObject): FieldError[] {
  const types = new Set<string>();
  return objectsAt(range, "spec", "limits").flatMap((item, index) => {
    const type = textAt(item, "type");
    const field = `spec.limits[${index}]`;
    const isRepeated = types.has(type);
    types.add(type);
    return [
      ...rangeType(item, field),
      ...(isRepeated ? [repeated(`${field}.type`, type)] : []),
      ...rangeItem(item, field),
    ];
  });
}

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

const leaseErrors = ({ spec }: KubernetesObject): FieldError[] => {
  const seconds = numberAt(spec, "leaseDurationSeconds");
  return [
    ...(seconds !== undefined && seconds <= 0
      ? [refused("spec.leaseDurationSeconds", seconds, "must be greater than 0")]
      : []),
    ...notNegative("leaseTransitions")(objectAt(spec), "spec"),
  ];
};

function runtimeErrors(object: KubernetesObject): FieldError[] {
  const limits = objectAt(object, "overhead", "podFixed");
  return [
    ...namedRequired("handler", dns1123Label)(object, ""),
    ...requirementErrors({ limits }, "overhead", new Set()),
    ...validateLabels(textMapAt(object, "scheduling", "nodeSelector"), "scheduling.nodeSelector"),
    ...inside("scheduling", each("tolerations", toleration))(object, ""),
  ];
}

const autoscaler: KindRules = { name: dns1123Subdomain, check: autoscalerErrors };

export const policyRules: Readonly<Record<string, KindRules>> = {
  "autoscaling.v2.HorizontalPodAutoscaler": autoscaler,
  "coordination.v1.Lease": { check: leaseErrors },
  "core.v1.LimitRange": {
    create: (range) => {
      const { name = "", uid = "" } = range.metadata;
      return name === "" ? { ...range, metadata: { ...range.metadata, name: uid } } : range;
    },
    check: limitRangeErrors,
  },
  "core.v1.ResourceQuota": quota,
  "node.v1.RuntimeClass": {
    check: runtimeErrors,
    checkUpdate: (object, old) => [...runtimeErrors(object), ...fixed(object, old, "handler")],
  },
  "policy.v1.PodDisruptionBudget": { name: pathSegmentProblems, check: budgetErrors },
  "scheduling.v1.PriorityClass": {
    check: priorityErrors,
    checkUpdate: (object, old) => {
      const keeps = jsonEquals(object.value ?? 0, old.value ?? 0);
      const change = forbidden("value", "may not be changed in an update.");
      return [...(keeps ? [] : [change]), ...fixed(object, old, "preemptionPolicy")];
    },
  },
};
