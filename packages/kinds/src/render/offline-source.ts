import { groupOf, type JsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { builtInScopeOf, parseResource } from "../author/settings.ts";
import type { ObjectSource } from "./object-source.ts";
import type { Lookup } from "./renderer.ts";

/** How a replay reads a real cluster. */
interface Replay {
  readonly read?: ((lookup: Lookup) => Promise<readonly KubernetesObject[]>) | undefined;
  readonly inVersion?: ObjectSource["inVersion"] | undefined;
}

/** Lets a list of objects stand for a cluster. An object without a namespace is found in any. */
export function offlineObjectSource(objects: readonly KubernetesObject[], { read, inVersion }: Replay): ObjectSource {
  return {
    scopeOf: (name) => builtInScopeOf(name) ?? "unknown",
    async find({ lookup, namespace, selector }) {
      const isSelected = ({ metadata }: KubernetesObject): boolean =>
        (namespace === "" || (metadata.namespace ?? namespace) === namespace) &&
        (selector?.matches(metadata.labels ?? {}) ?? metadata.name === lookup.name);
      return ((await read?.(lookup)) ?? objects).filter(
        (each) => isOfResource(each, lookup.resource) && isSelected(each),
      );
    },
    inVersion: inVersion ?? (async (child) => child),
  };
}

/** Whether an object is of a resource. Only a cluster knows the plural of a custom kind, so any that starts like the kind is accepted. */
export function isOfResource(object: JsonObject, name: string): boolean {
  const { resource, group } = parseResource(name);
  if (groupOf(textAt(object, "apiVersion")) !== group) return false;
  const builtIn = kubernetesKinds().find((kind) => kind.group === group && kind.kind === object.kind);
  if (builtIn !== undefined) return builtIn.plural === resource;
  const singular = textAt(object, "kind").toLowerCase();
  return (
    resource.startsWith(singular.slice(0, Math.max(1, singular.length - 3))) && resource.length <= singular.length + 3
  );
}
