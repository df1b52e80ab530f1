/** Finds who still uses a kind's former versions and field names. */
import { type KubernetesObject, objectAt, objectsAt, parseApiVersion, textAt } from "@slipway/objects";
import { instanceCrd, servedVersions, specResolverOf } from "../../definition/instance-crd.ts";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { controllerFieldManager, formatKey } from "../../definition/names.ts";

export interface FormerApiUse {
  /** A version, or the path of a field: `v1alpha1`, `spec.replicaCount`. */
  readonly former: string;
  /** The version or the path that replaces the former one. */
  readonly present: string;
  /** Whether the definition stops serving the version. */
  readonly isDropped: boolean;
  /** The instances that still use it, as `namespace/name`. For a version, the field managers follow in brackets. */
  readonly instances: readonly string[];
}

/** Lists the former versions and field names with the instances that use each. `crd` is the one in the cluster. */
export function findFormerApiUses(
  spec: KindSpec,
  crd: KubernetesObject,
  instances: readonly KubernetesObject[],
): readonly FormerApiUse[] {
  const { version: present, formerVersions = [] } = spec;
  const versions = [...new Set([...formerVersions, ...servedVersions(crd)])]
    .filter((version) => version !== present)
    .map((former) => ({
      former,
      present,
      isDropped: !formerVersions.includes(former),
      instances: instances.flatMap((instance) => {
        const managers = managersUsing(former, instance);
        return managers.length === 0 ? [] : [`${formatKey(instance.metadata)} (${managers.join(", ")})`];
      }),
    }));
  const resolver = specResolverOf(instanceCrd(spec, crd));
  const inUse = instances.map((instance) => resolver.formerNamesInUse(objectAt(instance, "spec")));
  const names = resolver.names.renamed.map((rename) => ({
    former: `spec.${rename.from}`,
    present: `spec.${rename.to}`,
    isDropped: false,
    instances: instances
      .filter((_, index) => inUse[index]?.includes(rename))
      .map(({ metadata }) => formatKey(metadata)),
  }));
  return [...versions, ...names];
}

/** The managers whose last write had this version. Those who only read, or have changed nothing, leave no trace. */
function managersUsing(version: string, instance: KubernetesObject): readonly string[] {
  const entries = objectsAt(instance, "metadata", "managedFields")
    .filter(({ manager, subresource }) => manager !== controllerFieldManager && subresource !== "status")
    .map((entry) => ({
      manager: textAt(entry, "manager"),
      time: textAt(entry, "time"),
      isOfVersion: parseApiVersion(textAt(entry, "apiVersion")).version === version,
    }));
  const using = entries.filter(
    ({ manager, time, isOfVersion }) =>
      isOfVersion && !entries.some((other) => other.manager === manager && !other.isOfVersion && other.time >= time),
  );
  return [...new Set(using.map(({ manager }) => manager))];
}
