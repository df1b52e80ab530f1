/** Finds the objects that belong to instances. Nothing says which resources an operator uses, so all are searched. */
import { mapBounded, type Parent } from "@slipway/deploy/engine";
import { ApiStatusError, byCodeUnit, formatApiVersion, type KubernetesObject, SlipwayError } from "@slipway/objects";
import { groupBy, isControlledByOther, isOwnedBy } from "@slipway/objects/facts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { instanceLabel } from "../definition/names.ts";
import { resourceName, resourceOf } from "../instances/cache/resources.ts";
import { isMarkedForAdoption, kroInstanceLabel } from "../record/adoption-marks.ts";
import { isManagedBy } from "../record/owners.ts";
import { instanceAsParent, instanceIdOf } from "../record/parent.ts";
import type { Access } from "./access.ts";

interface FoundChildren {
  /** The metadata of an instance's children, including those that an interrupted run has taken. */
  of(instance: KubernetesObject): readonly KubernetesObject[];
  /** The resources that could not be listed. The kind creates none of them. */
  readonly unsearched: readonly string[];
}

/** @throws {SlipwayError} `READ_FAILED` if a resource that the kind creates cannot be listed. */
export async function findChildren(
  instances: readonly KubernetesObject[],
  { metadata: { name = "" }, spec }: KindDefinition,
  { client, kinds, signal }: Access,
): Promise<FoundChildren> {
  const idsOf = ({ metadata }: KubernetesObject): readonly string[] => [
    metadata.uid ?? "",
    instanceIdOf(metadata, name),
  ];
  const ids = new Set(instances.flatMap(idsOf));
  const parentIdsOf = ({ metadata: { ownerReferences = [], labels = {} } }: KubernetesObject): readonly string[] =>
    [...ownerReferences.map(({ uid }) => uid), labels[kroInstanceLabel] ?? "", labels[instanceLabel] ?? ""].filter(
      (id) => ids.has(id),
    );
  const resources = kinds.filter(
    (each) =>
      each === resourceOf(each, kinds) &&
      each.kind !== "Event" &&
      ["list", "patch"].every((verb) => each.verbs.includes(verb)),
  );
  const unsearched: string[] = [];
  const found = await mapBounded(instances.length === 0 ? [] : resources, 8, async (resource) => {
    const isCreated = spec.creates.includes(resourceName(resource));
    // Kubernetes copies a Service's labels to its Endpoints, which have no owner.
    if (resourceName(resource) === "endpoints" && !isCreated) return [];
    const type = { apiVersion: formatApiVersion(resource.group, resource.version), kind: resource.kind };
    const reduce = (each: KubernetesObject): KubernetesObject =>
      parentIdsOf(each).length > 0 ? each : { ...type, metadata: {} };
    try {
      const { items } = await client.listMetadata(resource, { signal, reduce });
      return items
        .map((each) => ({ ...each, ...type }))
        .flatMap((object) => parentIdsOf(object).map((id) => ({ id, object })));
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error)) throw error;
      if (isCreated)
        throw new SlipwayError(`${name}: the children of its instances cannot be found`, {
          code: "READ_FAILED",
          cause: error,
        });
      unsearched.push(resourceName(resource));
      return [];
    }
  });
  const byId = groupBy(found.flat(), ({ id }) => id);
  return {
    unsearched: unsearched.sort(byCodeUnit),
    of: (instance) =>
      [...new Set(idsOf(instance).flatMap((id) => byId.get(id)?.map(({ object }) => object) ?? []))].filter((each) =>
        belongsTo(instanceAsParent(instance, name), each),
      ),
  };
}

/** Whether an object is an instance's own child. Other controllers copy labels to the children of its children. */
export function belongsTo(parent: Parent, object: KubernetesObject): boolean {
  const { object: instance } = parent;
  if (isControlledByOther(object, instance)) return false;
  const hasKroLabel = object.metadata.labels?.[kroInstanceLabel] === instance.metadata.uid;
  return (
    hasKroLabel || isOwnedBy(instance, object) || isManagedBy(parent, object) || isMarkedForAdoption(object, parent)
  );
}
