import { type JsonObject, type KubernetesObject, type ObjectRef, parseApiVersion } from "@slipway/objects";
import type { ObjectKey } from "../kinds/objects.ts";
import { namespaces } from "./frame/kinds.ts";
import type { ObservedCluster } from "./frame/observed-cluster.ts";
import { keyOf } from "./frame/run-controller.ts";

/** What a release brings into the cluster. */
export interface ChartObjects {
  /** In the order in which they are applied. */
  readonly present: readonly KubernetesObject[];
  /** What an earlier state of the release may have brought. @default nothing */
  readonly absent?: readonly ObjectRef[] | undefined;
}

/**
 * Stands for a chart whose objects others rely on, where nothing installs charts.
 *
 * @param home the namespace of the release
 * @returns `undefined` for a release of another chart
 */
export type SimulatedChart = (
  release: KubernetesObject,
  home: KubernetesObject | undefined,
) => ChartObjects | undefined;

const manager = { fieldManager: "helm-controller", force: true } as const;

/** Flux puts them on everything that a release brings. */
const originLabels = { name: "helm.toolkit.fluxcd.io/name", namespace: "helm.toolkit.fluxcd.io/namespace" } as const;

/** The release that has brought an object. */
export function originOf({ metadata: { labels = {} } }: KubernetesObject): ObjectKey | undefined {
  const { [originLabels.name]: name, [originLabels.namespace]: namespace } = labels;
  return name === undefined || namespace === undefined ? undefined : { namespace, name };
}

/** Resolves to whether everything is there: a namespace that is just going away has to be gone first. */
export async function bringIn(
  release: KubernetesObject,
  { present, absent = [] }: ChartObjects,
  cluster: ObservedCluster,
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
export function fluxInventory({ present }: ChartObjects): JsonObject {
  const entries = present.map(({ apiVersion, kind, metadata: { namespace = "", name = "" } }) => {
    const { group, version } = parseApiVersion(apiVersion);
    return { id: [namespace, name.replaceAll(":", "__"), group, kind].join("_"), v: version };
  });
  return { entries };
}

/** The namespaces that a release has brought go with it, and all that is in them. */
export async function takeAway(release: ObjectKey, cluster: ObservedCluster): Promise<void> {
  for (const namespace of cluster.objects(namespaces).all()) {
    const { deletionTimestamp } = namespace.metadata;
    if (deletionTimestamp === undefined && isFrom(namespace, release)) await cluster.delete(namespace);
  }
}

function isFrom(object: KubernetesObject, release: ObjectKey): boolean {
  const origin = originOf(object);
  return origin?.namespace === release.namespace && origin.name === release.name;
}
