import type { ObjectRef } from "../cluster/kube-client.ts";
import { groupOf, type ObjectKey, objectKey } from "../meta/identity.ts";
import type { KubernetesObject } from "../meta/object.ts";
import { builtInScope } from "../meta/scope.ts";

export function keyOf({ apiVersion, kind, metadata: { namespace = "", name = "" } }: KubernetesObject): ObjectKey {
  return objectKey({ apiVersion, kind, namespace, name });
}

export function isNamespace({ group, kind }: ObjectRef): boolean {
  return group === "" && kind === "Namespace";
}

export function isDefinition({ group, kind }: ObjectRef): boolean {
  return group === "apiextensions.k8s.io" && kind === "CustomResourceDefinition";
}

export function isCustom({ apiVersion, kind }: KubernetesObject): boolean {
  return builtInScope({ group: groupOf(apiVersion), kind }) === undefined;
}
