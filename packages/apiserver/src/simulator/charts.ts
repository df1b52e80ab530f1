import type { CachedClient } from "@slipway/controller";
import { keyOf } from "@slipway/controller";
import { namespaces } from "@slipway/controller/kinds";
import type { NamespacedName } from "@slipway/objects";
import { type JsonObject, type KubernetesObject, type ObjectRef, parseApiVersion } from "@slipway/objects";

/** The objects that a release installs. */
export interface ChartObjects {
  /** In apply order. */
  readonly present: readonly KubernetesObject[];
  /**
   * Objects to remove if an earlier revision installed them.
   *
   * @default none
   */
  readonly absent?: readonly ObjectRef[] | undefined;
}

/**
 * Simulates a chart whose objects are needed in a cluster that does not install charts.
 *
 * @param home the namespace of the release
 * @returns `undefined` for a release of another chart
 */
export type SimulatedChart = (
  release: KubernetesObject,
  home: KubernetesObject | undefined,
) => ChartObjects | undefined;

const manager = { fieldManager: "helm-controller", force: true } as const;

/** The labels that Flux puts on every object of a release. */
const originLabels = { name: "helm.toolkit.fluxcd.io/name", namespace: "helm.toolkit.fluxcd.io/namespace" } as const;

/** Returns the release that installed an object. */
export function originOf({ metadata: { labels = {} } }: KubernetesObject): NamespacedName | undefined {
  const { [originLabels.name]: name, [originLabels.namespace]: namespace } = labels;
  return name === undefined || namespace === undefined ? undefined : { namespace, name };
}

/** Applies a release's objects. Resolves to false if it must first wait for a terminating namespace. */
export async function bringIn(
  release: KubernetesObject,
  { present, absent = [] }: ChartObjects,
  cluster: CachedClient,
): Promise<boolean> {
  const { client, signal } = cluster;
  const { namespace = "", name = "" } = release.metadata;
  const origin = { [originLabels.name]: name, [originLabels.namespace]: namespace };
  const closing = cluster
    .objects(namespaces)
    .all()
    .filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
  const isClosing = ({ kind, metadata }: KubernetesObject): boolean =>
    kind === namespaces.kind && closing.some((each) => each.metadata.name === metadata.name);
  if (present.some(isClosing)) return false;
  for (const object of present) {
    const labels = { ...object.metadata.labels, ...origin };
    await client.apply({ ...object, metadata: { ...object.metadata, labels } }, { ...manager, signal });
  }
  for (const ref of absent) {
    const found = await client.get(ref, { signal });
    if (found !== undefined && isFrom(found, keyOf(release))) await client.delete(ref, { signal });
  }
  return true;
}

/** `status.inventory` of a HelmRelease that has installed these objects. */
export function fluxInventory(objects: readonly KubernetesObject[]): JsonObject {
  const entries = objects.map(({ apiVersion, kind, metadata: { namespace = "", name = "" } }) => {
    const { group, version } = parseApiVersion(apiVersion);
    return { id: [namespace, name.replaceAll(":", "__"), group, kind].join("_"), v: version };
  });
  return { entries };
}

/** Deletes the namespaces that a release installed, along with their contents. */
export async function takeAway(release: NamespacedName, cluster: CachedClient): Promise<void> {
  for (const namespace of cluster.objects(namespaces).all()) {
    const { deletionTimestamp } = namespace.metadata;
    if (deletionTimestamp === undefined && isFrom(namespace, release)) await cluster.delete(namespace);
  }
}

function isFrom(object: KubernetesObject, release: NamespacedName): boolean {
  const origin = originOf(object);
  return origin?.namespace === release.namespace && origin.name === release.name;
}
