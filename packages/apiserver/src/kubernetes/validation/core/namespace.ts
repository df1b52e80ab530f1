import {
  dns1123Label,
  type FieldError,
  type KubernetesObject,
  qualifiedName,
  textAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { invalidValue } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";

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
  return [invalidValue(field, finalizer, "name is neither a standard finalizer name nor is it fully qualified")];
}

export function specFinalizerErrors(finalizer: string, field: string): FieldError[] {
  return [
    ...qualifiedName(finalizer).map((detail) => invalidValue(field, finalizer, detail)),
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
  return value === phase ? [] : [invalidValue("status.Phase", value, detail)];
}

/** Marks a namespace as `Terminating`. Namespaces have no deletion grace period. */
function terminating(namespace: KubernetesObject): KubernetesObject {
  const { deletionGracePeriodSeconds: _, ...metadata } = namespace.metadata;
  return withValueAt({ ...namespace, metadata }, ["status", "phase"], "Terminating") as KubernetesObject;
}

const namespace: KindRules = {
  name: dns1123Label,
  accept: withNameLabel,
  isHeld: (object) => finalizersOf(object).length > 0,
  prepareForDeletion: terminating,
  prepareForCreate: (object) => {
    const own = finalizersOf(object);
    const finalizers = own.includes(namespaceFinalizer) ? own : [...own, namespaceFinalizer];
    return { ...withNameLabel(object), spec: { finalizers }, status: { phase: "Active" } };
  },
  prepareForUpdate: (object, old) =>
    withNameLabel(withValueAt(object, ["spec"], valueAt(old, "spec")) as KubernetesObject),
  validate: (object) => finalizersOf(object).flatMap((name) => specFinalizerErrors(name, "spec.finalizers")),
  validateUpdate: () => [],
  validateStatusUpdate: phaseErrors,
};

export const namespaceRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Namespace": namespace,
};
