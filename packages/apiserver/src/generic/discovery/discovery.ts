import { byCodeUnit, formatApiVersion, type JsonObject } from "@slipway/objects";
import type { ServedKind } from "../kinds/kind.ts";
import { compareVersions } from "../kinds/version-priority.ts";
import type { Verb } from "../request/request-info.ts";

export interface GroupVersion {
  readonly group: string;
  readonly version: string;
}

/** The verbs of a kind in the order of its dialect. */
function verbsOf({ verbs, dialect }: ServedKind): readonly Verb[] {
  return dialect.published.verbs.filter((verb) => verbs.includes(verb));
}

/** Answer of `GET /apis/GROUP/VERSION`. Resources of other group versions are left out; the rest is sorted by name. */
export async function apiResourceList(
  { group, version }: GroupVersion,
  resources: readonly ServedKind[],
): Promise<JsonObject> {
  const served = resources.filter((resource) => resource.group === group && resource.version === version);
  return {
    kind: "APIResourceList",
    apiVersion: "v1",
    groupVersion: formatApiVersion(group, version),
    resources: (await Promise.all(served.toSorted(byPlural).map(apiResources))).flat(),
  };
}

async function apiResources(resource: ServedKind): Promise<JsonObject[]> {
  const { kind, plural, singular, shortNames = [], categories = [] } = resource.names;
  const { group, version, storageVersion } = resource;
  const where = resource.explicitGroupVersion === true ? { group, version } : {};
  const main = {
    name: plural,
    singularName: singular,
    namespaced: resource.namespaced,
    ...where,
    kind,
    verbs: verbsOf(resource),
    ...(shortNames.length === 0 ? {} : { shortNames }),
    ...(categories.length === 0 ? {} : { categories }),
    ...(storageVersion === undefined
      ? {}
      : { storageVersionHash: await storageVersionHash(`${group}/${storageVersion}/${kind}`) }),
  };
  const below = (resource.subresources ?? []).map(({ name, form = resource, verbs }) => ({
    name: `${plural}/${name}`,
    singularName: "",
    namespaced: resource.namespaced,
    ...(form === resource ? where : { group: form.group, version: form.version }),
    kind: form.names.kind,
    verbs,
  }));
  return [main, ...below];
}

/** Base64 of the first eight bytes of the SHA-256: kube-apiserver's StorageVersionHash. */
async function storageVersionHash(groupVersionKind: string): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(groupVersionKind));
  return btoa(String.fromCharCode(...new Uint8Array(digest).subarray(0, 8)));
}

/** Answer of `GET /apis/GROUP`. The first version is the preferred one. `group` must have a resource. */
export function apiGroup(group: string, resources: readonly GroupVersion[]): JsonObject {
  return { kind: "APIGroup", apiVersion: "v1", ...groupEntry(group, resources) };
}

/** Answer of `GET /apis`: every group but the core group, Kubernetes' own before all others. */
export function apiGroupList(resources: readonly GroupVersion[]): JsonObject {
  const groups = groupsOf(resources).filter((group) => group !== "");
  return {
    kind: "APIGroupList",
    apiVersion: "v1",
    groups: groups.map((group) => groupEntry(group, resources)),
  };
}

function groupEntry(name: string, resources: readonly GroupVersion[]): JsonObject {
  const versions = versionsOf(name, resources).map((version) => ({
    groupVersion: formatApiVersion(name, version),
    version,
  }));
  const [preferred] = versions;
  return { name, versions, ...(preferred === undefined ? {} : { preferredVersion: preferred }) };
}

/**
 * Answer of `GET /apis` for clients that ask for `APIGroupDiscoveryList`: the groups of `resources`, whichever they are.
 * For `GET /api` pass the resources of the core group only, for `GET /apis` the others.
 */
export function aggregatedDiscovery(
  resources: readonly ServedKind[],
  versions: readonly GroupVersion[] = resources,
): JsonObject {
  return {
    kind: "APIGroupDiscoveryList",
    apiVersion: "apidiscovery.k8s.io/v2",
    metadata: {},
    items: groupsOf(versions).map((group) => ({
      metadata: group === "" ? {} : { name: group },
      versions: versionsOf(group, versions).map((version) => ({
        version,
        resources: resources
          .filter((resource) => resource.group === group && resource.version === version)
          .toSorted(byPlural)
          .map(resourceDiscovery),
        freshness: "Current",
      })),
    })),
  };
}

function resourceDiscovery(resource: ServedKind): JsonObject {
  const { group, names, namespaced, version } = resource;
  const { kind, plural, singular, shortNames = [], categories = [] } = names;
  const responseKind = { group, version, kind };
  const subresources = (resource.subresources ?? []).map(({ name, form = resource, verbs }) => ({
    subresource: name,
    responseKind: { group: form.group, version: form.version, kind: form.names.kind },
    verbs,
  }));
  return {
    resource: plural,
    responseKind,
    scope: namespaced ? "Namespaced" : "Cluster",
    singularResource: singular,
    verbs: verbsOf(resource),
    ...(shortNames.length === 0 ? {} : { shortNames }),
    ...(categories.length === 0 ? {} : { categories }),
    ...(subresources.length === 0 ? {} : { subresources }),
  };
}

/**
 * Built-in groups, by priority. They come before all others because kubectl resolves a name such as `ingress` to the
 * first group that has it.
 */
const groupPriority: readonly string[] = [
  "",
  "apiregistration.k8s.io",
  "apps",
  "events.k8s.io",
  "authentication.k8s.io",
  "authorization.k8s.io",
  "autoscaling",
  "batch",
  "certificates.k8s.io",
  "networking.k8s.io",
  "policy",
  "rbac.authorization.k8s.io",
  "storage.k8s.io",
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "scheduling.k8s.io",
  "coordination.k8s.io",
  "node.k8s.io",
  "discovery.k8s.io",
  "resource.k8s.io",
  "flowcontrol.apiserver.k8s.io",
];

function groupsOf(resources: readonly GroupVersion[]): string[] {
  const served = new Set(resources.map(({ group }) => group));
  const others = [...served].filter((group) => !groupPriority.includes(group)).sort(byCodeUnit);
  return [...groupPriority.filter((group) => served.has(group)), ...others];
}

function versionsOf(group: string, resources: readonly GroupVersion[]): string[] {
  const versions = resources.filter((resource) => resource.group === group).map(({ version }) => version);
  return [...new Set(versions)].sort(compareVersions);
}

function byPlural(a: ServedKind, b: ServedKind): number {
  return byCodeUnit(a.names.plural, b.names.plural);
}
