import {
  type ApiResource,
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  type RequestOptions,
} from "@slipway/objects";
import { groupBy, hasStatusCode, keyOf } from "@slipway/objects/facts";
import { findVersion } from "./definitions.ts";
import { CONCURRENCY, mapBounded } from "./timing.ts";

/** The live state of some objects. */
export interface Survey {
  /** Metadata, and for kinds with few objects everything. */
  readonly live: ReadonlyMap<ObjectKey, KubernetesObject>;
  /** Objects whose kind the cluster does not serve. */
  readonly unserved: ReadonlySet<ObjectKey>;
}

/** Up to this many objects of a kind and namespace are read one by one instead of as a list. */
const FEW = 3;
/** With more namespaces than this, one request for all namespaces is cheaper. */
export const MANY_NAMESPACES = 10;

/**
 * Reads the metadata of `refs` with one list for each kind and namespace.
 * @param isWanted selects the kinds whose objects are read in full
 */
export async function survey(
  refs: readonly ObjectRef[],
  client: KubeClient,
  kinds: readonly ApiResource[],
  signal?: AbortSignal,
  isWanted: (kind: ApiResource) => boolean = () => false,
): Promise<Survey> {
  const unserved = new Set<ObjectKey>();
  const live = new Map<ObjectKey, KubernetesObject>();
  const byKind = groupBy(refs, ({ group, version, kind }) => `${group}/${version}/${kind}`);
  await mapBounded([...byKind.values()], CONCURRENCY, async (some) => {
    const keys = new Set(some.map(formatObjectKey));
    const kind = findServed(kinds, some[0]);
    if (kind === undefined) {
      for (const key of keys) unserved.add(key);
      return;
    }
    for (const object of await readKind(kind, some, client, { signal, isWhole: isWanted(kind) })) {
      const key = keyOf(object);
      if (keys.has(key)) live.set(key, object);
    }
  });
  return { live, unserved };
}

/** Finds the requested version, or the preferred one if the cluster does not serve it. */
function findServed(kinds: readonly ApiResource[], ref: ObjectRef): ApiResource | undefined {
  return findVersion(kinds, ref) ?? kinds.find(({ group, kind }) => group === ref.group && kind === ref.kind);
}

async function readKind(
  kind: ApiResource,
  refs: readonly ObjectRef[],
  client: KubeClient,
  { signal, isWhole }: RequestOptions & { readonly isWhole: boolean },
): Promise<readonly KubernetesObject[]> {
  const tryList = async (namespace: string): Promise<readonly KubernetesObject[] | undefined> => {
    try {
      return (await client[isWhole ? "list" : "listMetadata"](kind, { namespace, signal })).items;
    } catch (error) {
      if (hasStatusCode(error, 403, 405)) return undefined;
      throw error;
    }
  };
  const byNamespace = groupBy(refs, ({ namespace }) => namespace);
  const all = byNamespace.size > MANY_NAMESPACES ? await tryList("") : undefined;
  if (all !== undefined) return all;
  const found = await mapBounded([...byNamespace], FEW, async ([namespace, some]) => {
    const listed = some.length > FEW ? await tryList(namespace) : undefined;
    return listed ?? mapBounded(some, FEW, (ref) => client.get({ ...ref, version: kind.version }, { signal }));
  });
  return found.flat().filter((object) => object !== undefined);
}
