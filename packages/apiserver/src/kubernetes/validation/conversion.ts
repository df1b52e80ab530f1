import {
  formatApiVersion,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectAt,
  objectsAt,
  parseApiVersion,
  textAt,
  valueAt,
} from "@slipway/objects";
import type { KindFamily } from "../../generic/kinds/kind.ts";
import type { InVersion } from "../../generic/managed-fields/converting-field-manager.ts";

/** A kind whose objects are stored in another group or version. */
export interface OtherVersion {
  /** `core.v1.Event` */
  readonly storedAs: string;
  toStored(object: KubernetesObject): KubernetesObject;
  fromStored(object: KubernetesObject): KubernetesObject;
}

/** Field names of events.k8s.io/v1 and their names in core/v1. */
const eventNames: readonly (readonly [newer: string, core: string])[] = [
  ["regarding", "involvedObject"],
  ["note", "message"],
  ["reportingController", "reportingComponent"],
  ["deprecatedSource", "source"],
  ["deprecatedFirstTimestamp", "firstTimestamp"],
  ["deprecatedLastTimestamp", "lastTimestamp"],
  ["deprecatedCount", "count"],
];

function renamed(object: JsonObject, names: ReadonlyMap<string, string>): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [names.get(name) ?? name, value]));
}

const toCoreName = new Map(eventNames);
const fromCoreName = new Map(eventNames.map(([newer, core]) => [core, newer]));

const events: OtherVersion = {
  storedAs: "core.v1.Event",
  toStored: (event) => ({ ...renamed(event, toCoreName), apiVersion: "v1" }) as KubernetesObject,
  fromStored: (event) => ({ ...renamed(event, fromCoreName), apiVersion: "events.k8s.io/v1" }) as KubernetesObject,
};

const prefix = "autoscaling.alpha.kubernetes.io/";
/** The annotations in which autoscaling/v1 preserves fields that exist only in v2. */
const carried = ["metrics", "current-metrics", "behavior", "conditions"].map((name) => prefix + name);

const defined = (object: JsonObject): JsonObject =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));

const isCpuUse = (metric: JsonObject): boolean =>
  textAt(metric, "resource", "name") === "cpu" &&
  valueAt(metric, "resource", "target", "averageUtilization") !== undefined;

const sourceOf = (metric: JsonObject): string => {
  const type = textAt(metric, "type");
  return type.charAt(0).toLowerCase() + type.slice(1);
};

/** Converts a metric of autoscaling/v2 to the form in the annotation of autoscaling/v1. */
function oldMetric(metric: JsonObject): JsonObject {
  const name = sourceOf(metric);
  const source = objectAt(metric, name);
  const target = objectAt(source, "target");
  const { name: metricName, selector } = objectAt(source, "metric");
  const use = { targetAverageUtilization: target.averageUtilization, targetAverageValue: target.averageValue };
  const forms: Readonly<Record<string, JsonObject>> = {
    containerResource: { name: source.name, ...use, container: source.container },
    external: {
      metricName,
      metricSelector: selector,
      targetValue: target.value,
      targetAverageValue: target.averageValue,
    },
    object: {
      target: source.describedObject,
      metricName,
      targetValue: target.value ?? "0",
      selector,
      averageValue: target.averageValue,
    },
    pods: { metricName, targetAverageValue: target.averageValue, selector },
    resource: { name: source.name, ...use },
  };
  return { type: metric.type, [name]: defined(forms[name] ?? {}) };
}

function newMetric(metric: JsonObject): JsonObject {
  const name = sourceOf(metric);
  const source = objectAt(metric, name);
  const { metricName, selector = source.metricSelector, targetAverageUtilization: averageUtilization } = source;
  const averageValue = source.targetAverageValue ?? source.averageValue;
  const value = averageValue === undefined ? source.targetValue : undefined;
  const type = averageUtilization !== undefined ? "Utilization" : averageValue !== undefined ? "AverageValue" : "Value";
  const of = metricName === undefined ? {} : { metric: defined({ name: metricName, selector }) };
  const own = defined({ name: source.name, container: source.container, describedObject: source.target });
  return {
    type: metric.type,
    [name]: { ...own, ...of, target: defined({ type, value, averageValue, averageUtilization }) },
  };
}

/** Kubernetes writes the internal Go type into this annotation: field names start with capitals, and empty fields are written. */
function shownBehavior(behavior: JsonObject): JsonObject {
  const rules = (name: string): JsonValue => {
    const given = valueAt(behavior, name);
    if (given === undefined) return null;
    const policies = objectsAt(given, "policies").map(({ type, value, periodSeconds }) => ({
      Type: type,
      Value: value,
      PeriodSeconds: periodSeconds,
    }));
    return {
      StabilizationWindowSeconds: valueAt(given, "stabilizationWindowSeconds") ?? null,
      SelectPolicy: valueAt(given, "selectPolicy") ?? null,
      Policies: policies,
      Tolerance: valueAt(given, "tolerance") ?? null,
    };
  };
  return { ScaleUp: rules("scaleUp"), ScaleDown: rules("scaleDown") };
}

function readBehavior(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(readBehavior);
  if (!isJsonObject(value)) return value;
  const members = Object.entries(value).filter(([, member]) => member !== null && member !== undefined);
  return Object.fromEntries(
    members.map(([name, member]) => [name.charAt(0).toLowerCase() + name.slice(1), readBehavior(member ?? null)]),
  );
}

function parsed(text: string | undefined): JsonValue | undefined {
  try {
    return text === undefined ? undefined : (JSON.parse(text) as JsonValue);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

const cpuMetric = (averageUtilization: JsonValue): JsonObject => ({
  type: "Resource",
  resource: { name: "cpu", target: { type: "Utilization", averageUtilization } },
});

/** @see Kubernetes, pkg/apis/autoscaling/v1 */
const autoscalers: OtherVersion = {
  storedAs: "autoscaling.v2.HorizontalPodAutoscaler",
  toStored(scaler) {
    const { targetCPUUtilizationPercentage: use, ...spec } = objectAt(scaler, "spec");
    const { currentCPUUtilizationPercentage: present, ...status } = objectAt(scaler, "status");
    const { annotations = {} } = scaler.metadata;
    const [others, , behavior, conditions] = carried.map((name) => parsed(annotations[name]));
    const metrics = [
      ...(isJsonArray(others) ? others.filter(isJsonObject).map(newMetric) : []),
      ...(use === undefined ? [] : [cpuMetric(use)]),
    ];
    const kept = Object.entries(annotations).filter(([name]) => !carried.includes(name));
    const currentMetrics = [{ type: "Resource", resource: { name: "cpu", current: { averageUtilization: present } } }];
    return {
      ...scaler,
      apiVersion: "autoscaling/v2",
      metadata: { ...scaler.metadata, annotations: kept.length === 0 ? undefined : Object.fromEntries(kept) },
      spec: {
        ...spec,
        metrics: metrics.length === 0 ? [cpuMetric(80)] : metrics,
        ...(behavior === undefined ? {} : { behavior: readBehavior(behavior) }),
      },
      status: {
        ...status,
        ...(present === undefined ? {} : { currentMetrics }),
        ...(conditions === undefined ? {} : { conditions }),
      },
    };
  },
  fromStored(scaler) {
    const { metrics: _m, behavior, ...spec } = objectAt(scaler, "spec");
    const { currentMetrics: _c, conditions, ...status } = objectAt(scaler, "status");
    const metrics = objectsAt(scaler, "spec", "metrics");
    const use = valueAt(metrics.find(isCpuUse), "resource", "target", "averageUtilization");
    const present = objectsAt(scaler, "status", "currentMetrics").find(
      (metric) => textAt(metric, "resource", "name") === "cpu",
    );
    const currentUse = valueAt(present, "resource", "current", "averageUtilization");
    const others = metrics.filter((metric) => !isCpuUse(metric)).map(oldMetric);
    const annotations = {
      ...scaler.metadata.annotations,
      ...(isJsonObject(behavior) ? { [`${prefix}behavior`]: JSON.stringify(shownBehavior(behavior)) } : {}),
      ...(isJsonArray(conditions) ? { [`${prefix}conditions`]: JSON.stringify(conditions) } : {}),
      ...(others.length === 0 ? {} : { [`${prefix}metrics`]: JSON.stringify(others) }),
    };
    return {
      ...scaler,
      apiVersion: "autoscaling/v1",
      metadata: { ...scaler.metadata, annotations: Object.keys(annotations).length === 0 ? undefined : annotations },
      spec: { ...spec, ...(use === undefined ? {} : { targetCPUUtilizationPercentage: use }) },
      status: { ...status, ...(currentUse === undefined ? {} : { currentCPUUtilizationPercentage: currentUse }) },
    };
  },
};

/** Keyed by type name. */
export const otherVersions: Readonly<Record<string, OtherVersion>> = {
  "autoscaling.v1.HorizontalPodAutoscaler": autoscalers,
  "events.v1.Event": events,
};

/** Maps the type name of either version to their shared family. */
export const families: ReadonlyMap<string, BuiltInFamily> = new Map(
  Object.entries(otherVersions).flatMap(([type, other]) => {
    const family = familyOf(other);
    return [
      [type, family],
      [other.storedAs, family],
    ] as const;
  }),
);

function familyOf({ storedAs, toStored, fromStored }: OtherVersion): BuiltInFamily {
  const [group, version] = storedAs.split(".");
  const isStored = (apiVersion: string): boolean => {
    const parsed = parseApiVersion(apiVersion);
    return parsed.version === version && (parsed.group.split(".", 1)[0] || "core") === group;
  };
  const inVersion = (given: JsonObject, apiVersion: string): KubernetesObject => {
    const object = given as KubernetesObject;
    const stored = isStored(object.apiVersion) ? object : toStored(object);
    return isStored(apiVersion) ? stored : fromStored(stored);
  };
  return { inVersion, convert: async (object, to) => inVersion(object, formatApiVersion(to.group, to.version)) };
}

interface BuiltInFamily extends KindFamily {
  readonly inVersion: InVersion;
}
