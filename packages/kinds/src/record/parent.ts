import type { Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { hashOf } from "../definition/hash.ts";
import { instanceLabel, kindLabel } from "../definition/names.ts";

/** An instance as the parent of its children. The labels and the field manager depend only on names, so they survive a restore and fit an instance that is ordered again. */
export function instanceAsParent(instance: KubernetesObject, definitionName: string): Parent {
  const id = instanceIdOf(instance.metadata, definitionName);
  return withInstanceId({ object: instance, labels: { [kindLabel]: hashOf(definitionName) } }, id);
}

/** The value of the instance's label. */
export function instanceIdOf(
  { namespace = "", name = "" }: Pick<KubernetesObject["metadata"], "namespace" | "name">,
  definitionName: string,
): string {
  return hashOf(definitionName, namespace, name);
}

export function withInstanceId({ object, labels }: Omit<Parent, "fieldManager">, id: string): Parent {
  return {
    object,
    labels: { ...labels, [instanceLabel]: id },
    fieldManager: `slipway:${object.kind.toLowerCase()}:${id}`,
  };
}
