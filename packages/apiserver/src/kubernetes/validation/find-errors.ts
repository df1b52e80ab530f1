import {
  type FieldError,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
} from "@slipway/objects";
import type { KubernetesKind } from "@slipway/objects/kubernetes";
import { readTypedObject, TypedObjectError } from "../../generic/go/typed-object.ts";
import { validateMetadata } from "../../generic/registry/metadata.ts";
import type { ObjectRules } from "../../generic/registry/own-lifecycle.ts";
import { withoutGatedValues } from "./feature-gates.ts";
import type { KindRules } from "./kind-rules.ts";
import { kindRules, objectRules } from "./object-rules.ts";

const rulesByType = new Map<string, ObjectRules>();

/**
 * Validates a new built-in object as kube-apiserver would. Its fields must already match its type. The namespace may be
 * omitted, since it can be set at apply time. Use `findErrorsWithExpressions` for kinds that {@link holdExpressions}.
 */
export function findBuiltInErrors(
  object: JsonObject,
  kind: KubernetesKind,
  own: KindRules = kindRules(kind.type),
): readonly FieldError[] {
  // Skip kinds that are never stored, and Events, whose validity depends on the request's namespace.
  if (!kind.verbs.includes("list") || kind.kind === "Event") return [];
  let rules = rulesByType.get(kind.type);
  if (rules === undefined) {
    rules = objectRules(kind, own);
    rulesByType.set(kind.type, rules);
  }
  const { namespaced, type } = kind;
  try {
    const read = readTypedObject(object, type, "body").object as KubernetesObject;
    const { namespace = "default", ...rest } = read.metadata;
    const { generateName, name = generateName && `${generateName}00000` } = rest;
    const metadata = { ...rest, ...(name && { name }), ...(namespaced && { namespace }) };
    const created = rules.prepareForCreate(withoutGatedValues({ ...read, metadata }, type), nobody);
    const errors = [
      ...validateMetadata(created.metadata, { namespaced, name: rules.name }),
      ...rules.validate(created),
    ];
    return errors.filter((error, index) => isSent(object, error.field) || !repeats(error, errors.slice(0, index)));
  } catch (error) {
    if (!(error instanceof TypedObjectError)) throw error;
    return [{ type: "FieldValueInvalid", field: "<nil>", hidesValue: true, detail: error.message }];
  }
}

/** Whether an error repeats an earlier one, as when `targetPort` is defaulted from an invalid `port`. */
function repeats({ value, detail }: FieldError, earlier: readonly FieldError[]): boolean {
  return value !== undefined && earlier.some((error) => error.value === value && error.detail === detail);
}

function isSent(object: JsonObject, field: string): boolean {
  const path = field.split(/\.|\[|\]\.?/).filter((name) => name !== "");
  let value: JsonValue | undefined = object;
  for (const name of path)
    value = isJsonArray(value) ? value[Number(name)] : isJsonObject(value) ? value[name] : undefined;
  return value !== undefined;
}

/** Whether the kind can contain CEL expressions: CRDs, admission policies and webhook configurations. */
export function holdExpressions({ group }: Pick<KubernetesKind, "group">): boolean {
  return group === "apiextensions.k8s.io" || group === "admissionregistration.k8s.io";
}

const nobody = { name: "", groups: [] };
