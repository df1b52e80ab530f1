import {
  type ApiResource,
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  objectsAt,
  type RequestOptions,
  textAt,
} from "@slipway/objects";
import { hasStatusCode, keyOf } from "@slipway/objects/facts";
import { otherSetOf } from "../inventory/owners.ts";
import { readRecord } from "../inventory/record-store.ts";
import { decodeRelease } from "../model/helm-record.ts";
import type { DeploySet } from "../model/set.ts";
import { findReleasesOf, type HelmRelease, listRecords, newestOf, refsIn, refsOfRelease } from "./helm-releases.ts";

interface FormerRelease extends HelmRelease {
  /** Present while Helm is at work on the release, or after it was interrupted. `revision` is the one to roll back to. */
  readonly pending?: { readonly status: string; readonly revision: number } | undefined;
}

/** A release whose manifest lists adopted objects, although their annotations do not name it. It is not retired. */
interface SharingRelease {
  readonly namespace: string;
  readonly name: string;
  /** As `Kind/namespace/name`. */
  readonly shared: readonly string[];
}

/** The Helm releases and the sets that lose objects to an instance. */
export interface FormerOwners {
  /** Their `others` include what their hooks have made. */
  readonly releases: readonly FormerRelease[];
  readonly sharingReleases: readonly SharingRelease[];
  /** `others` are the members that stay in the set, as `Kind/namespace/name`. */
  readonly sets: readonly (DeploySet & { readonly others: readonly string[] })[];
}

type Options = RequestOptions & { readonly kinds: readonly ApiResource[] };

export async function findFormerOwners(
  objects: readonly KubernetesObject[],
  isDesired: (key: ObjectKey) => boolean,
  client: KubeClient,
  options: Options,
): Promise<FormerOwners> {
  const found = await findReleasesOf(objects, isDesired, client, options);
  const stored = found.filter(({ records }) => records.length > 0);
  const releases = await Promise.all(stored.map((release) => examineRelease(release, isDesired, client, options)));
  const sharingReleases = await findSharingReleases(objects, found, client, options);
  const named = objects.flatMap((object) => otherSetOf(object, "") ?? []);
  const sets = [...new Map(named.map((set) => [`${set.namespace}/${set.name}`, set])).values()].map(async (set) => {
    const { record } = await readRecord(client, set, options);
    return { ...set, others: [...record].flatMap(([key, { ref }]) => (isDesired(key) ? [] : formatReference(ref))) };
  });
  return { releases, sharingReleases, sets: await Promise.all(sets) };
}

async function examineRelease(
  release: HelmRelease,
  isDesired: (key: ObjectKey) => boolean,
  client: KubeClient,
  { kinds, signal }: Options,
): Promise<FormerRelease> {
  const { namespace, name, others } = release;
  const records = await listRecords(namespace, `owner=helm,name=${name}`, client, { signal });
  const current = records.at(-1);
  if (current === undefined) return release;
  const hooks = objectsAt(await decodeRelease(await client.get(current.ref, { signal })), "hooks");
  const refs = await refsIn(hooks.map((hook) => textAt(hook, "manifest")).join("\n---\n"), namespace, kinds);
  const left: string[] = [];
  for (const ref of refs.filter((each) => !isDesired(formatObjectKey(each)))) {
    // Many hooks are deleted once they have run, and others have never run.
    const served = kinds.find(({ group, kind }) => group === ref.group && kind === ref.kind);
    const live = served && (await client.get({ ...ref, version: served.version }, { signal }).catch(ifForbidden(ref)));
    if (live !== undefined) left.push(formatReference(ref));
  }
  const status = newestOf(records)?.status ?? "";
  const pending = /^(?:pending-|uninstalling)/.test(status) ? { status, revision: current.revision } : undefined;
  return { ...release, others: [...new Set([...others, ...left])], pending };
}

/** Looks in the namespaces of the objects and of their releases, as far as the caller may read the records there. */
async function findSharingReleases(
  objects: readonly KubernetesObject[],
  known: readonly HelmRelease[],
  client: KubeClient,
  { kinds, signal }: Options,
): Promise<readonly SharingRelease[]> {
  const keys = new Set(objects.map(keyOf));
  const namespaces = [...objects.map(({ metadata }) => metadata), ...known].flatMap((each) => each.namespace || []);
  const found: SharingRelease[] = [];
  for (const namespace of new Set(namespaces)) {
    const all = await listRecords(namespace, "owner=helm", client, { signal }).catch(ifForbidden([]));
    for (const name of new Set(all.map(({ release }) => release))) {
      if (known.some((each) => each.namespace === namespace && each.name === name)) continue;
      const records = all.filter(({ release }) => release === name);
      const refs = await refsOfRelease(records, client, { kinds, signal }).catch(ifForbidden([]));
      const shared = [...new Set(refs.filter((ref) => keys.has(formatObjectKey(ref))).map(formatReference))];
      if (shared.length > 0) found.push({ namespace, name, shared });
    }
  }
  return found;
}

function ifForbidden<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (!hasStatusCode(error, 403)) throw error;
    return fallback;
  };
}
