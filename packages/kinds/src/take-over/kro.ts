/**
 * The marks that kro leaves on a CRD, its instances and their children.
 * @see github.com/kubernetes-sigs/kro v0.9.4, pkg/metadata and pkg/controller/instance
 */
import type { GroupKind, KubernetesObject } from "@slipway/objects";
import { managedFieldsOf, treeAt } from "@slipway/objects/facts";

export const graphDefinitionKind: GroupKind = { group: "kro.run", kind: "ResourceGraphDefinition" };

/** On a CRD: the ResourceGraphDefinition that may change it, and with `--allow-crd-deletion` delete it. */
export const graphDefinitionLabel = "kro.run/resource-graph-definition-name";

export const kroFinalizer = "kro.run/finalizer";

/** The annotation with which a user suspends an instance. It is in the user's manifest, and so no mark of kro's. */
const suspendAnnotation = "kro.run/reconcile";

export function isSuspended({ metadata }: KubernetesObject): boolean {
  return /^(?:suspended|disabled)$/i.test(metadata.annotations?.[suspendAnnotation] ?? "");
}

/** The kind of the instance for which kro has made an object. */
export function kroParentKindOf({ metadata: { labels = {} } }: KubernetesObject): GroupKind | undefined {
  const kind = labels["kro.run/instance-kind"];
  return kind === undefined ? undefined : { group: labels["kro.run/instance-group"] ?? "", kind };
}

type IsMark = (key: string, value: string, field: "labels" | "annotations") => boolean;

const isKroKey = (key: string): boolean => /^(?:internal\.)?kro\.run\//.test(key) && key !== suspendAnnotation;

export function isOfKro({ metadata }: KubernetesObject): boolean {
  return Object.keys(metadata.labels ?? {}).some(isKroKey);
}

/** A CRD or an instance without kro's marks. An instance is the parent of an ApplySet of kro's, and may be a part of its tenant's. */
export function withoutKroMarks(object: KubernetesObject): KubernetesObject {
  const isParent = object.metadata.annotations?.["applyset.kubernetes.io/tooling"]?.startsWith("kro/") === true;
  return without(object, (key) => isKroKey(key) || (isParent && /^applyset\.kubernetes\.io\/(?!part-of$)/.test(key)));
}

/** A child without the marks by which kro finds it. One that is itself an instance of kro's keeps those that it has as such. */
export function withoutKroChildMarks(child: KubernetesObject): KubernetesObject {
  if (!isOfKro(child)) return child;
  const asInstance = managedFieldsOf(child).filter(({ manager }) =>
    ["kro.run/labeller", "kro.run/applyset-parent"].includes(manager),
  );
  return without(child, (key, value, field) => {
    if (asInstance.some(({ fieldsV1 }) => treeAt(fieldsV1, ["f:metadata", `f:${field}`, `f:${key}`]))) return false;
    if (key === "app.kubernetes.io/managed-by") return value === "kro";
    return isKroKey(key) || key === "applyset.kubernetes.io/part-of";
  });
}

function without(object: KubernetesObject, isMark: IsMark): KubernetesObject {
  const others = (field: "labels" | "annotations"): Record<string, string> =>
    Object.fromEntries(
      Object.entries(object.metadata[field] ?? {}).filter(([key, value]) => !isMark(key, value, field)),
    );
  return { ...object, metadata: { ...object.metadata, labels: others("labels"), annotations: others("annotations") } };
}
