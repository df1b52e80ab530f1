import {
  type FieldError,
  type JsonObject,
  labelValue,
  qualifiedName,
  textAt,
  textMapAt,
  textsAt,
  validateLabels,
} from "@slipway/objects";
import { all, type Check, each, forbidden, invalidValue, missing } from "./checks.ts";

export function labelKeyErrors(key: string, at: string): FieldError[] {
  return qualifiedName(key).map((detail) => invalidValue(at, key, detail));
}

export function labelValueErrors(values: readonly string[], at: string): FieldError[] {
  return values.flatMap((value, index) =>
    labelValue(value).map((detail) => invalidValue(`${at}[${index}]`, value, detail)),
  );
}

export const labelRequirement: Check = (requirement, at) => {
  const operator = textAt(requirement, "operator");
  const values = textsAt(requirement, "values");
  const errors: FieldError[] = [];
  if (operator === "In" || operator === "NotIn") {
    if (values.length === 0)
      errors.push(missing(`${at}.values`, "must be specified when `operator` is 'In' or 'NotIn'"));
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    const detail = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
    if (values.length > 0) errors.push(forbidden(`${at}.values`, detail));
  } else {
    errors.push(invalidValue(`${at}.operator`, operator, "not a valid selector operator"));
  }
  errors.push(...labelKeyErrors(textAt(requirement, "key"), `${at}.key`));
  return [...errors, ...labelValueErrors(values, `${at}.values`)];
};

/** @see Kubernetes, ValidateLabelSelector in apimachinery */
export const labelSelector: Check = all(
  (selector, at) => validateLabels(textMapAt(selector, "matchLabels"), `${at}.matchLabels`),
  each("matchExpressions", labelRequirement),
);

/** Whether all operators and keys of the selector are valid. */
export function isUsableSelector(selector: JsonObject): boolean {
  return labelSelector(selector, "").length === 0;
}
