import {
  type ApiResource,
  formatReference,
  getMember,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  objectKey,
  parseApiVersion,
  parseJson,
  type RequestOptions,
  referenceOf,
} from "@slipway/objects";
import type { Change } from "../model/change.ts";

/** A release of helm whose objects a set takes over. */
export interface HelmRelease {
  readonly namespace: string;
  readonly name: string;
  readonly adopted: readonly ObjectKey[];
  /** The stored revisions. As long as they exist, `helm uninstall` would delete the adopted objects. */
  readonly records: readonly { readonly ref: ObjectRef; readonly uid: string }[];
  /** Objects of the release that the input does not have, as `Kind/namespace/name`. They stay, and nobody manages them. */
  readonly others: readonly string[];
}

const recordKinds = [
  { group: "", version: "v1", kind: "Secret" },
  { group: "", version: "v1", kind: "ConfigMap" }, // with HELM_DRIVER=configmap
] as const;

/** Finds the releases whose objects `changes` would adopt. */
export async function findReleases(
  changes: Iterable<Change>,
  isDesired: (key: ObjectKey) => boolean,
  client: KubeClient,
  { kinds, ...options }: RequestOptions & { readonly kinds: readonly ApiResource[] },
): Promise<readonly HelmRelease[]> {
  const releases = new Map<
    string,
    { readonly namespace: string; readonly name: string; readonly adopted: readonly ObjectKey[] }
  >();
  for (const change of changes) {
    if (change.action !== "adopt") continue;
    const { annotations = {}, namespace = "" } = change.live.metadata;
    const name = annotations["meta.helm.sh/release-name"];
    if (name === undefined) continue;
    const release = { name, namespace: annotations["meta.helm.sh/release-namespace"] ?? namespace };
    const id = `${release.namespace}/${name}`;
    releases.set(id, { ...release, adopted: [...(releases.get(id)?.adopted ?? []), change.target.key] });
  }
  return Promise.all(
    [...releases.values()].map(async ({ namespace, name, adopted }) => {
      const labelSelector = `owner=helm,name=${name}`;
      const lists = await Promise.all(
        recordKinds.map(async (kind) => {
          const { items } = await client.listMetadata(kind, { ...options, namespace, labelSelector });
          return items.map((record) => ({ record, ref: { ...kind, namespace, name: record.metadata.name ?? "" } }));
        }),
      );
      const records = lists.flat().sort((a, b) => revisionOf(a.record) - revisionOf(b.record));
      const newest = records.at(-1);
      const members = newest === undefined ? [] : await manifestsOf(await client.get(newest.ref, options));
      const others = members.flatMap((object): readonly string[] => {
        const reference = { ...referenceOf(object), namespace: placeOf(object, namespace, kinds) };
        return isDesired(objectKey({ ...reference, apiVersion: object.apiVersion }))
          ? []
          : [formatReference(reference)];
      });
      return {
        namespace,
        name,
        adopted,
        records: records.map(({ ref, record }) => ({ ref, uid: record.metadata.uid ?? "" })),
        others,
      };
    }),
  );
}

function revisionOf({ metadata }: KubernetesObject): number {
  return Number(metadata.labels?.version ?? 0);
}

/** helm puts objects that name no namespace into that of the release. */
function placeOf(
  { apiVersion, kind, metadata }: KubernetesObject,
  home: string,
  kinds: readonly ApiResource[],
): string {
  const { group } = parseApiVersion(apiVersion);
  const isClusterWide = kinds.some((each) => each.group === group && each.kind === kind && !each.namespaced);
  return isClusterWide ? "" : (metadata.namespace ?? home);
}

/**
 * The objects in a revision of a release.
 * @see helm.sh/helm/v3, pkg/storage/driver/util.go: JSON, compressed, in base64
 */
async function manifestsOf(record: KubernetesObject | undefined): Promise<readonly KubernetesObject[]> {
  const data = isJsonObject(record?.data) ? getMember(record.data, "release") : undefined;
  if (typeof data !== "string") return [];
  const release = parseJson(await unzip(record?.kind === "Secret" ? atob(data) : data));
  const manifest = isJsonObject(release) ? getMember(release, "manifest") : undefined;
  if (typeof manifest !== "string") return [];
  const { readManifests } = await import("@slipway/objects/yaml"); // for nothing else in the engine
  return readManifests(manifest, { source: "release", skipEmpty: true, onDuplicateKey: () => {} }).map(
    ({ object }) => object as KubernetesObject,
  );
}

async function unzip(base64: string): Promise<string> {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).text();
}
