import {
  type ApiResource,
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  type NamespacedName,
  type ObjectKey,
  type ObjectRef,
  objectAt,
  parseApiVersion,
  type RequestOptions,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { decodeRelease } from "../model/helm-record.ts";

/** A release of helm whose objects a set takes over. */
export interface HelmRelease {
  readonly namespace: string;
  readonly name: string;
  readonly adopted: readonly ObjectKey[];
  /** The stored revisions, the deployed one last. As long as they exist, `helm uninstall` would delete the adopted objects. */
  readonly records: readonly { readonly ref: ObjectRef; readonly uid: string }[];
  /** Objects of the release that the input does not have, as `Kind/namespace/name`. They stay, and nobody manages them. */
  readonly others: readonly string[];
  /** Present if later revisions have failed or are unfinished. */
  readonly deployedRevision?: number | undefined;
  /** The Secret in the release's namespace that will keep its values. Absent if it was installed without any. */
  readonly valuesSecret?: string | undefined;
}

export function valuesSecretOf(release: string): string {
  return `slipway.helm-values.${release}`;
}

const recordKinds = [
  { group: "", version: "v1", kind: "Secret" },
  { group: "", version: "v1", kind: "ConfigMap" }, // with HELM_DRIVER=configmap
] as const;

/** Finds the releases whose objects `changes` would adopt. An annotation may name one that is gone, or that has let the object go. */
export async function findReleases(
  changes: Iterable<Change>,
  isDesired: (key: ObjectKey) => boolean,
  client: KubeClient,
  options: RequestOptions & { readonly kinds: readonly ApiResource[] },
): Promise<readonly HelmRelease[]> {
  // `live` may hold metadata only, without its kind.
  const adopted = [...changes].flatMap((change) =>
    change.action === "adopt" ? [{ ...change.target.body, metadata: change.live.metadata }] : [],
  );
  const releases: HelmRelease[] = [];
  for (const release of await findReleasesOf(adopted, isDesired, client, options)) {
    const { namespace, name } = release;
    const records = await listRecords(namespace, `owner=helm,name=${name}`, client, { signal: options.signal });
    const keys = (await refsOfRelease(records, client, options)).map(formatObjectKey);
    const hasOnlyOthers = keys.length > 0 && !keys.some(isDesired);
    if (records.length > 0 && !hasOnlyOthers) releases.push(release);
  }
  return releases;
}

/** The release that an object's annotations name. It need not exist. */
export function releaseNamedBy({ metadata }: KubernetesObject): NamespacedName | undefined {
  const { annotations = {}, namespace = "" } = metadata;
  const name = annotations["meta.helm.sh/release-name"];
  if (name === undefined) return undefined;
  return { name, namespace: annotations["meta.helm.sh/release-namespace"] ?? namespace };
}

/** Whether the release that an object names still has it, so that an upgrade or an uninstall could delete it. */
export async function isInHelmRelease(
  object: KubernetesObject,
  client: KubeClient,
  options: RequestOptions & { readonly kinds: readonly ApiResource[] },
): Promise<boolean> {
  const release = releaseNamedBy(object);
  if (release === undefined) return false;
  const records = await listRecords(release.namespace, `owner=helm,name=${release.name}`, client, {
    signal: options.signal,
  });
  return (await refsOfRelease(records, client, options)).map(formatObjectKey).includes(keyOf(object));
}

/** Finds the releases that have installed these objects. */
export async function findReleasesOf(
  objects: readonly KubernetesObject[],
  isDesired: (key: ObjectKey) => boolean,
  client: KubeClient,
  { kinds, ...options }: RequestOptions & { readonly kinds: readonly ApiResource[] },
): Promise<readonly HelmRelease[]> {
  const releases = new Map<
    string,
    { readonly namespace: string; readonly name: string; readonly adopted: readonly ObjectKey[] }
  >();
  for (const object of objects) {
    const release = releaseNamedBy(object);
    if (release === undefined) continue;
    const id = `${release.namespace}/${release.name}`;
    releases.set(id, { ...release, adopted: [...(releases.get(id)?.adopted ?? []), keyOf(object)] });
  }
  return Promise.all(
    [...releases.values()].map(async ({ namespace, name, adopted }) => {
      const records = await listRecords(namespace, `owner=helm,name=${name}`, client, options);
      const current = records.at(-1);
      const revision = current?.revision ?? 0;
      const release = current && (await decodeRelease(await client.get(current.ref, options)));
      const members = await refsIn(textAt(release, "manifest"), namespace, kinds);
      const others = members.filter((ref) => !isDesired(formatObjectKey(ref))).map(formatReference);
      return {
        namespace,
        name,
        adopted,
        records: records.map(({ ref, uid }) => ({ ref, uid })),
        others,
        ...(records.some((record) => record.revision > revision) && { deployedRevision: revision }),
        ...(Object.keys(objectAt(release, "config")).length > 0 && { valuesSecret: valuesSecretOf(name) }),
      };
    }),
  );
}

/** One stored revision of a release, as its labels describe it. */
export interface HelmRecord {
  readonly ref: ObjectRef;
  readonly uid: string;
  readonly release: string;
  readonly revision: number;
  readonly status: string;
}

/** The records in the order of their revisions, but deployed ones last. */
export async function listRecords(
  namespace: string,
  labelSelector: string,
  client: KubeClient,
  options: RequestOptions,
): Promise<readonly HelmRecord[]> {
  const lists = await Promise.all(
    recordKinds.map(async (kind) => {
      const { items } = await client.listMetadata(kind, { ...options, namespace, labelSelector });
      return items.map(({ metadata: { name = "", uid = "", labels = {} } }) => ({
        ref: { ...kind, namespace, name },
        uid,
        release: labels.name ?? "",
        revision: Number(labels.version ?? 0),
        status: labels.status ?? "",
      }));
    }),
  );
  const rankOf = ({ status }: HelmRecord): number => (status === "deployed" ? 1 : 0);
  return lists.flat().sort((a, b) => rankOf(a) - rankOf(b) || a.revision - b.revision);
}

export function newestOf(records: readonly HelmRecord[]): HelmRecord | undefined {
  return records.toSorted((a, b) => a.revision - b.revision).at(-1);
}

/** The objects that the release with these records has now. */
export async function refsOfRelease(
  records: readonly HelmRecord[],
  client: KubeClient,
  { kinds, signal }: RequestOptions & { readonly kinds: readonly ApiResource[] },
): Promise<readonly ObjectRef[]> {
  const newest = newestOf(records);
  if (newest?.status === "uninstalled") return [];
  // An uninstall deletes what the newest revision lists, and an upgrade prunes what the deployed one lists.
  const refs: ObjectRef[] = [];
  for (const { ref } of records.filter((each) => each === newest || each.status === "deployed")) {
    const release = await decodeRelease(await client.get(ref, { signal }));
    refs.push(...(await refsIn(textAt(release, "manifest"), ref.namespace, kinds)));
  }
  return refs;
}

/** helm puts objects that name no namespace into that of the release. */
function placeOf(
  { apiVersion, kind, metadata }: KubernetesObject,
  home: string,
  kinds: readonly ApiResource[],
): string {
  const { group } = parseApiVersion(apiVersion);
  const isClusterWide = kinds.some((each) => each.group === group && each.kind === kind && !each.namespaced);
  return isClusterWide ? "" : metadata.namespace || home;
}

/** The objects in a manifest of a release in the namespace `home`. */
export async function refsIn(
  manifest: string,
  home: string,
  kinds: readonly ApiResource[],
): Promise<readonly ObjectRef[]> {
  const { readManifests } = await import("@slipway/objects/yaml"); // for nothing else in the engine
  const reading = { source: "release", skipEmpty: true, onDuplicateKey: () => {} };
  return readManifests(manifest, reading)
    .map(({ object }) => object as KubernetesObject)
    .map((object) => ({ ...refOf(object), namespace: placeOf(object, home, kinds) }));
}
