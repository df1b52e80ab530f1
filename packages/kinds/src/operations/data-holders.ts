/** Names the children of an instance that hold data, for somebody who may be able to read little more than the instance. */
import { describeOwnData, holdsData, isKept, mapBounded, refOfChild, shortName } from "@slipway/deploy/engine";
import { builtInScope, type KubeClient, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { isInstance } from "@slipway/objects/facts";
import { recordedChildren } from "../record/children.ts";
import { retainsData } from "../record/retains-data.ts";

interface Holder {
  readonly name: string;
  /** Whether the child's data outlives the instance. It is `undefined` if the child, and so its marks, cannot be read. */
  readonly stays: boolean | undefined;
}

/**
 * Names the children with data, such as `StatefulSet/db`, also from nested instances. A child that cannot be read is
 * named if it may hold data.
 */
export async function describeDataHolders(
  instance: KubernetesObject,
  client: Pick<KubeClient, "get">,
  signal: AbortSignal,
  seen: Set<string | undefined> = new Set([instance.metadata.uid]),
): Promise<readonly string[]> {
  return (await findHolders(instance, client, signal, seen)).map(({ name }) => name);
}

/** Says what becomes of the data in an instance's tree when the instance is deleted. It is `undefined` if there is none. */
export async function describeDeletedData(
  instance: KubernetesObject,
  client: Pick<KubeClient, "get">,
  signal: AbortSignal,
): Promise<string | undefined> {
  const holders = await findHolders(instance, client, signal, new Set([instance.metadata.uid]));
  const clause = (stays: Holder["stays"], fate: string): readonly string[] => {
    const names = holders.filter((each) => each.stays === stays).map(({ name }) => name);
    return names.length === 0 ? [] : [`${fate} the data of ${names.join(", ")}`];
  };
  const clauses = [...clause(false, "deletes"), ...clause(undefined, "may delete"), ...clause(true, "leaves behind")];
  return clauses.length === 0 ? undefined : `its deletion ${clauses.join(", and ")}`;
}

async function findHolders(
  instance: KubernetesObject,
  client: Pick<KubeClient, "get">,
  signal: AbortSignal,
  seen: Set<string | undefined>,
): Promise<readonly Holder[]> {
  const found = await mapBounded(recordedChildren(instance), 8, async (child): Promise<readonly Holder[]> => {
    const ref = refOfChild(child);
    const isKnown = child.holdsData !== undefined || holdsData(ref);
    if (!isKnown && !mayHoldData(ref)) return [];
    const live = await client.get(ref, { signal }).catch(() => "unreadable" as const);
    signal.throwIfAborted();
    const holder = (isCertain: boolean, stays: Holder["stays"]): readonly Holder[] => [
      { name: isCertain ? shortName(ref) : `perhaps ${shortName(ref)}`, stays },
    ];
    if (live === "unreadable") return holder(isKnown, undefined);
    if (live === undefined || seen.has(live.metadata.uid)) return [];
    seen.add(live.metadata.uid);
    const stays = isKept(live) || retainsData(live);
    if (isKnown || describeOwnData(live) !== undefined) return holder(true, stays);
    if (isInstance(live))
      return (await findHolders(live, client, signal, seen)).map((each) => ({
        ...each,
        stays: isKept(live) || each.stays,
      }));
    // An operator's object may own claims, which only a search through the namespace would show.
    return builtInScope(ref) === undefined ? holder(false, stays) : [];
  });
  return found.flat();
}

function mayHoldData(ref: ObjectRef): boolean {
  return builtInScope(ref) === undefined || ref.kind === "StatefulSet";
}
