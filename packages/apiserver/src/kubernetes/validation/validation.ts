import type { FieldError, JsonObject } from "@slipway/objects";
import type { KubernetesKind } from "@slipway/objects/kubernetes";
import { admissionRules } from "./admissionregistration.ts";
import { definitionRules } from "./apiextensions/custom-resource-definition.ts";
import { findBuiltInErrors } from "./find-errors.ts";

export { compilePredicate } from "@slipway/cel";
export { readCustomSchema } from "../crd/read-custom-schema.ts";

/**
 * Validates a new CustomResourceDefinition, admission policy or webhook configuration as kube-apiserver would,
 * including its CEL expressions.
 */
export function findErrorsWithExpressions(object: JsonObject, kind: KubernetesKind): readonly FieldError[] {
  return findBuiltInErrors(object, kind, definitionRules[kind.type] ?? admissionRules[kind.type]);
}
