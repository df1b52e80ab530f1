import {
  type FieldError,
  type JsonValue,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import { immutable, invalidValue, missing } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import {
  isExtendedResource,
  isWhole,
  quantityOf,
  resourceNameErrors,
  resourceValueErrors,
} from "./resource-requirements.ts";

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
      ...(isForeign ? [] : [invalidValue(field, name, "must be a standard resource for quota")]),
      ...resourceValueErrors(name, value, field),
      ...(isCount && !isExtendedResource(name) ? [invalidValue(field, value, "must be an integer")] : []),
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
    ...(scopes.includes(scope) ? [] : [invalidValue("spec.scopes", given, "unsupported scope")]),
    ...misfitErrors(quota, scope, "spec.scopes", given),
  ]);
  return [...errors, ...conflictErrors(quota, given, "spec.scopes"), ...scopeSelectorErrors(quota)];
}

function misfitErrors(quota: KubernetesObject, scope: string, at: string, shown: JsonValue): FieldError[] {
  const amounts = Object.keys(objectAt(quota, "spec", "hard"));
  const fits = amounts.every((name) => name.includes("/") || fitsScope(scope, name));
  return fits ? [] : [invalidValue(at, shown, "unsupported scope applied to resource")];
}

function conflictErrors(quota: KubernetesObject, given: readonly string[], at: string): FieldError[] {
  const conflicts = [
    ["BestEffort", "NotBestEffort"],
    ["Terminating", "NotTerminating"],
  ].some((pair) => pair.every((scope) => given.includes(scope)));
  return conflicts ? [invalidValue(at, valueAt(quota, "spec", "scopes") ?? null, "conflicting scopes")] : [];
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
      ...(scopes.includes(scope) ? [] : [invalidValue(`${at}.scopeName`, scope, "unsupported scope")]),
      ...misfitErrors(quota, scope, at, shown),
      ...(plainScopes.includes(scope) && operator !== "Exists" ? [invalidValue(`${at}.operator`, operator, only)] : []),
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
      return values.length === 0 ? [] : [invalidValue(`${at}.values`, values, detail)];
    }
    default:
      return [invalidValue(`${at}.operator`, operator, "not a valid selector operator")];
  }
}

const sameSet = (a: readonly string[], b: readonly string[]): boolean =>
  a.every((item) => b.includes(item)) && b.every((item) => a.includes(item));

const quota: KindRules = {
  validate: (object) => [...quotaAmountErrors(object, "spec.hard"), ...scopeErrors(object)],
  validateUpdate: (object, old) => [
    ...quotaAmountErrors(object, "spec.hard"),
    ...scopeErrors(object),
    ...(sameSet(textsAt(object, "spec", "scopes"), textsAt(old, "spec", "scopes"))
      ? []
      : immutable(object, old, "spec", "scopes")),
  ],
  validateStatusUpdate: (object) => [
    ...quotaAmountErrors(object, "status.hard"),
    ...quotaAmountErrors(object, "status.used"),
  ],
};

export const resourceQuotaRules: Readonly<Record<string, KindRules>> = {
  "core.v1.ResourceQuota": quota,
};
