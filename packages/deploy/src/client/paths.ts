import { type ApiResource, SlipwayError } from "@slipway/objects";

/** `/api/v1`, or `/apis/apps/v1` outside of the core group. */
export function groupVersionPath({ group, version }: { readonly group: string; readonly version: string }): string {
  return group === "" ? `/api/${segment(version)}` : `/apis/${segment(group)}/${segment(version)}`;
}

/**
 * Returns a kind's collection path. `namespace` is ignored for cluster-scoped kinds, and `""` means all namespaces.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` if the namespace is not a valid path segment.
 */
export function collectionPath(resource: ApiResource, namespace: string): string {
  const below = resource.namespaced && namespace !== "" ? `/namespaces/${pathName("namespace", namespace)}` : "";
  return `${groupVersionPath(resource)}${below}/${segment(resource.resource)}`;
}

/** Like {@link collectionPath}, but requires a namespace for namespaced kinds. */
export function creationPath(resource: ApiResource, namespace: string): string {
  requireNamespace(resource, namespace);
  return collectionPath(resource, namespace);
}

/**
 * Returns an object's path.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` if the name or namespace is missing or not a valid path segment. Without this
 * check, an empty name would address the whole collection, and `..` another kind.
 */
export function objectPath(resource: ApiResource, namespace: string, name: string, subresource?: string): string {
  requireNamespace(resource, namespace);
  const below = subresource === undefined ? "" : `/${segment(subresource)}`;
  return `${collectionPath(resource, namespace)}/${pathName("name", name)}${below}`;
}

function requireNamespace({ kind, namespaced }: ApiResource, namespace: string): void {
  if (!namespaced || namespace !== "") return;
  throw invalid(`${kind}: the namespace is missing. Objects of this kind are in namespaces: name one.`);
}

/** @see Kubernetes, apimachinery's IsValidPathSegmentName */
function pathName(what: "name" | "namespace", text: string): string {
  if (text === "") throw invalid(`the ${what} is missing. Give the object's ${what}.`);
  if (text === "." || text === ".." || /[/%]/.test(text)) {
    throw invalid(`${what} "${text}": may not be '.' or '..', nor contain '/' or '%'. Correct the ${what}.`);
  }
  return segment(text);
}

/** Leaves colons unescaped: they are valid in paths and common in RBAC names. */
function segment(text: string): string {
  return encodeURIComponent(text).replaceAll("%3A", ":");
}

function invalid(message: string): SlipwayError {
  return new SlipwayError(message, { code: "INVALID_OBJECT" });
}
