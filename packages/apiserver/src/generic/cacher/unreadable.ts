import type { NamespacedName } from "@slipway/objects";
import { ApiStatusError, failure, type GroupResource, goQuote, type KubernetesObject } from "@slipway/objects";

/** Parses a storage key: `/<group>/<resource>/<namespace>/<name>`. */
export function parseStorageKey(key: string): GroupResource & NamespacedName {
  const [, group = "", resource = "", namespace = "", name = ""] = key.split("/");
  return { group, resource, namespace, name };
}

/** Throws if the object does not match `key`. This catches corruption that leaves the data parsable. */
export function assertIdentity({ metadata }: KubernetesObject, key: string): void {
  const { namespace, name } = parseStorageKey(key);
  if (metadata.name === name && (metadata.namespace ?? "") === namespace) return;
  throw new TypeError(
    `metadata names ${metadata.namespace ?? ""}/${metadata.name}, and it is stored as ${namespace}/${name}`,
  );
}

/** The warning sent when a list omits a corrupt object. */
export function leftOut(key: string): string {
  return `${describe(key)} is left out: its stored data is damaged. Delete it, or restore the data from a copy`;
}

/** @see Kubernetes, `StatusReasonStoreReadError` */
export function unreadable(key: string): ApiStatusError {
  const { group, resource, name } = parseStorageKey(key);
  return new ApiStatusError(
    failure(
      "StorageReadError",
      `${describe(key)} cannot be read: its stored data is damaged. Delete it, or restore the data from a copy`,
      { name, ...(group === "" ? {} : { group }), kind: resource },
    ),
  );
}

function describe(key: string): string {
  const { group, resource, namespace, name } = parseStorageKey(key);
  const kind = group === "" ? resource : `${resource}.${group}`;
  return `${kind} ${goQuote(name)}${namespace === "" ? "" : ` in namespace ${goQuote(namespace)}`}`;
}
