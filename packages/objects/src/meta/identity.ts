import { getMember, type JsonObject } from "../json/json.ts";
import type { Compiled } from "../manifests/compiled.ts";
import { referenceOf } from "../manifests/reference.ts";
import { Resource } from "../manifests/resource.ts";

declare const brand: unique symbol;

/** An object's identifying fields, as written. `namespace` is `""` if the object is cluster-scoped or omits it. */
export interface Identity {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/**
 * A string of group, kind, namespace and name that uniquely identifies an object. It omits the version, because a
 * server exposes the same object in every version of its group.
 */
export type ObjectKey = string & { readonly [brand]: "ObjectKey" };

export interface ObjectKeyParts {
  /** `""` for the core group. */
  readonly group: string;
  readonly kind: string;
  /** `""` for cluster scope. */
  readonly namespace: string;
  readonly name: string;
}

/** Formats an identity as `apps/v1 Deployment web-system/web`, omitting empty parts. */
export function formatIdentity({ apiVersion, kind, namespace, name }: Identity): string {
  const path = namespace === "" ? name : `${namespace}/${name}`;
  return apiVersion === "" ? `${kind} ${path}` : `${apiVersion} ${kind} ${path}`;
}

/** The part of an apiVersion before its first slash; `""` without one. */
export function groupOf(apiVersion: string): string {
  const slash = apiVersion.indexOf("/");
  return slash === -1 ? "" : apiVersion.slice(0, slash);
}

export function objectKey({ apiVersion, kind, namespace, name }: Identity): ObjectKey {
  return formatObjectKey({ group: groupOf(apiVersion), kind, namespace, name });
}

/** `apps/Deployment/web-system/web`: always three slashes; those inside a part are written `%2F`, and `%` as `%25`. */
export function formatObjectKey({ group, kind, namespace, name }: ObjectKeyParts): ObjectKey {
  return `${escapePart(group)}/${escapePart(kind)}/${escapePart(namespace)}/${escapePart(name)}` as ObjectKey;
}

/** The inverse of {@link formatObjectKey}. Returns `undefined` for an invalid key. */
export function parseObjectKey(text: string): ObjectKeyParts | undefined {
  const parts = text.split("/");
  if (parts.length !== 4 || /%(?!25|2F)/.test(text)) return undefined;
  const [group, kind, namespace, name] = parts.map(unescapePart) as [string, string, string, string];
  return { group, kind, namespace, name };
}

function escapePart(part: string): string {
  return part.includes("/") || part.includes("%") ? part.replaceAll("%", "%25").replaceAll("/", "%2F") : part;
}

function unescapePart(part: string): string {
  return part.replaceAll("%2F", "/").replaceAll("%25", "%");
}

/** Returns an object's identity, or `undefined` if it has no kind or no name. */
export function identityOf(object: JsonObject): Identity | undefined {
  const apiVersion = getMember(object, "apiVersion");
  return identified({ apiVersion: typeof apiVersion === "string" ? apiVersion : "", ...referenceOf(object) });
}

/** As {@link identityOf}; reads four fields of the value and nothing else. */
export function identityOfCompiled(compiled: Compiled): Identity | undefined {
  const { apiVersion, kind, namespace, name } = new Resource(compiled);
  return identified({ apiVersion, kind, namespace, name });
}

function identified(identity: Identity): Identity | undefined {
  return identity.kind === "" || identity.name === "" ? undefined : identity;
}
