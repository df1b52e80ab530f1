import {
  compareQuantities,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  valueAt,
} from "@slipway/objects";
import { append, type Check, duplicateValue, forbidden, invalidValue, missing } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { containerResourceNameErrors, quantityOf, resourceNameErrors, toNumber } from "./resource-requirements.ts";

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
  const errors = qualifiedName(type).map((detail) => invalidValue(`${at}.type`, type, detail));
  if (errors.length === 0 && !type.includes("/") && !rangeTypes.has(type)) {
    errors.push(invalidValue(`${at}.type`, type, "must be a standard limit type or fully qualified"));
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
      errors.push(invalidValue(`${at}.${place}[${resource}]`, valueAt(item, shown, resource) ?? null, detail));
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
      ...(toNumber(quantityOf(ratio)) < 1 ? [invalidValue(field, ratio, `ratio ${ratio} is less than 1`)] : []),
      ...(isTooWide
        ? [invalidValue(field, ratio, `ratio ${ratio} is greater than max/min = ${widest.toFixed(6)}`)]
        : []),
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
      ...(isRepeated ? [duplicateValue(`${field}.type`, type)] : []),
      ...rangeItem(item, field),
    ];
  });
}

export const limitRangeRules: Readonly<Record<string, KindRules>> = {
  "core.v1.LimitRange": {
    prepareForCreate: (range) => {
      const { name = "", uid = "" } = range.metadata;
      return name === "" ? { ...range, metadata: { ...range.metadata, name: uid } } : range;
    },
    validate: limitRangeErrors,
  },
};
