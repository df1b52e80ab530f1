import { byCodeUnit, type Reference } from "@slipway/objects";

/** The group of every application, and the version served. */
export const applicationGroup = "apps.cozystack.io";
export const applicationVersion = "v1alpha1";

/** The prefix added to a user's labels, annotations and finalizers on the release. */
export const storedKeyPrefix = "apps.cozystack.io-";

/** Which application a release or a workload monitor belongs to. */
export const applicationLabels = {
  kind: "apps.cozystack.io/application.kind",
  group: "apps.cozystack.io/application.group",
  name: "apps.cozystack.io/application.name",
} as const;

/** Annotation of a release with the managedFields of its application, as JSON. */
export const managedFieldsAnnotation = "apps.cozystack.io/managed-fields";

/**
 * Annotation of a release with the uids of the owners that users have set. Only these are shown, and only these can users
 * remove.
 */
export const ownersAnnotation = "apps.cozystack.io/owner-uids";

/** Which of several helm-controllers serves a release. Others set it, so an update keeps what it finds. */
export const shardLabel = "sharding.fluxcd.io/key";

/** Helm's limit on the name of a release, and that of a namespace. */
const maxReleaseNameLength = 53;
export const maxNamespaceLength = 63;

export function releaseName(prefix: string, name: string): string {
  return `${prefix}${name}`;
}

/** The name of the application of a release. The prefix is removed once; a release without it keeps its full name. */
export function applicationName(prefix: string, release: string): string {
  return release.startsWith(prefix) ? release.slice(prefix.length) : release;
}

/** How long the name of an application may be, so that the name of its release is valid. */
export function maxNameLength(prefix: string): number {
  return maxReleaseNameLength - prefix.length;
}

/** Every tenant namespace starts with this. */
export const tenantPrefix = "tenant-";
export const rootTenant = "tenant-root";

/** Whether applications of this kind open a namespace of their own. */
export function isTenant({ kind }: { readonly kind: string }): boolean {
  return kind === "Tenant";
}

/** Returns the namespace of the tenant `name` declared in `parent`. */
export function tenantNamespace(parent: string, prefix: string, name: string): string {
  if (parent !== rootTenant) return `${parent}-${name}`;
  return releaseName(prefix, name) === rootTenant ? rootTenant : `tenant-${name}`;
}

/** Every tenant whose namespace could be `namespace`: what {@link tenantNamespace} maps there. */
export function tenantsOf(namespace: string, prefix: string): { readonly namespace: string; readonly name: string }[] {
  const children = [...namespace.matchAll(/-/g)].flatMap(({ index }) => {
    const name = namespace.slice(index + 1);
    return [rootTenant, namespace.slice(0, index)].map((parent) => ({ namespace: parent, name }));
  });
  const candidates = new Map(children.map((tenant) => [`${tenant.namespace}/${tenant.name}`, tenant]));
  return [...candidates.values()].filter(
    (tenant) => tenant.namespace !== "" && tenantNamespace(tenant.namespace, prefix, tenant.name) === namespace,
  );
}

/** A name computed from the name of an application, and the limit it must fit. */
export interface DerivedName {
  readonly of: "Helm release" | "namespace";
  readonly name: string;
  readonly maxLength: number;
}

export function derivedNames({ kind, namespace, name }: Reference, prefix: string): DerivedName[] {
  const release = { of: "Helm release", name: releaseName(prefix, name), maxLength: maxReleaseNameLength } as const;
  if (!isTenant({ kind })) return [release];
  return [release, { of: "namespace", name: tenantNamespace(namespace, prefix, name), maxLength: maxNamespaceLength }];
}

/** `Helm release "postgres-db" (11 of 53 characters)` */
export function formatDerivedName({ of, name, maxLength }: DerivedName): string {
  return `${of} "${name}" (${name.length} of ${maxLength} characters)`;
}

type StringMap = Readonly<Record<string, string>>;

/** A user's labels or annotations as the release carries them. */
export function toStoredKeys(map: StringMap): Record<string, string> {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [`${storedKeyPrefix}${key}`, value]));
}

/** A user's labels or annotations out of those of a release, sorted by key. Undoes {@link toStoredKeys}. */
export function fromStoredKeys(map: StringMap): Record<string, string> {
  const own = Object.entries(map).filter(([key]) => key.startsWith(storedKeyPrefix));
  return Object.fromEntries(
    own.map(([key, value]) => [key.slice(storedKeyPrefix.length), value] as const).sort(([a], [b]) => byCodeUnit(a, b)),
  );
}

/** The labels or annotations of a release that no user set. */
export function foreignKeys(map: StringMap): Record<string, string> {
  return Object.fromEntries(Object.entries(map).filter(([key]) => !key.startsWith(storedKeyPrefix)));
}
