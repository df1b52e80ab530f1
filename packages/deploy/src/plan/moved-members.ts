/** Finds and spares the members of a set that another tool has taken over. */
import {
  type ApiResource,
  dns1123Label,
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  type NamespacedName,
  type ObjectKey,
  type ObjectRef,
  type RequestOptions,
} from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { managingToolOf } from "../inventory/owners.ts";
import type { Survey } from "../live/survey.ts";
import type { Note, Removal } from "../model/change.ts";
import type { Target } from "../model/target.ts";
import { listRecords, refsOfRelease, releaseNamedBy } from "./helm-releases.ts";

interface Reader extends RequestOptions {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
}

type ReleaseContents = ReadonlySet<ObjectKey> | "forbidden";

/** Who has a member now. */
export interface Move {
  /** `helm (shop)` */
  readonly owner: string;
  /** Why the move is not certain, and what to do about that. */
  readonly doubt?: string;
}

/** Returns a function that finds the tool to which a member has moved. It reads each Helm release once. */
export function findingMoves(reader: Reader): (ref: ObjectRef, live: KubernetesObject) => Promise<Move | undefined> {
  const releases = new Map<string, Promise<ReleaseContents>>();
  return async (ref, live) => {
    const tool = managingToolOf(live);
    if (tool !== undefined) return { owner: tool };

    // Helm 3 leaves no field manager on an object that it takes over unchanged.
    const release = releaseNamedBy(live);
    if (release === undefined) return undefined;
    const id = `${release.namespace}/${release.name}`;
    const reading = releases.get(id) ?? readContents(release, reader);
    releases.set(id, reading);
    const contents = await reading;
    const owner = `helm (${release.name})`;
    if (contents === "forbidden") return { owner, doubt: describeDoubt(release) };
    return contents.has(formatObjectKey(ref)) ? { owner } : undefined;
  };
}

/** Returns a function that calls off the deletion of a member which has moved. */
export function sparingMoved(
  reader: Reader,
): (removal: Removal, live: KubernetesObject | undefined) => Promise<Removal> {
  const findMove = findingMoves(reader);
  return async (removal, live) => {
    const { action, ref } = removal;
    if (live === undefined || (action !== "delete" && action !== "blocked")) return removal;
    const move = await findMove(ref, live);
    if (move === undefined) return removal;
    if (move.doubt !== undefined) return { action: "blocked", ref, reason: move.doubt };
    return { action: "forget", ref, live, reason: `it moved to ${move.owner}` };
  };
}

/** Finds the members that an adoption takes back, and warns of those whose owner cannot be told. */
export async function findMovedMembers(
  members: readonly Target[],
  present: Survey,
  reader: Reader,
): Promise<{ readonly keys: ReadonlySet<ObjectKey>; readonly notes: readonly Note[] }> {
  const findMove = findingMoves(reader);
  const keys = new Set<ObjectKey>();
  const notes: Note[] = [];
  for (const { key, ref } of members) {
    const live = present.live.get(key);
    const move = live && (await findMove(ref, live));
    if (move?.doubt !== undefined) notes.push({ object: formatReference(ref), text: move.doubt, isWarning: true });
    else if (move !== undefined) keys.add(key);
  }
  return { keys, notes };
}

async function readContents(
  { namespace, name }: NamespacedName,
  { client, kinds, signal }: Reader,
): Promise<ReleaseContents> {
  // An annotation can hold any text, which may fit into neither a path nor a selector.
  if (dns1123Label(namespace).length > 0) return new Set();
  try {
    const all = await listRecords(namespace, "owner=helm", client, { signal });
    const records = all.filter(({ release }) => release === name);
    return new Set((await refsOfRelease(records, client, { kinds, signal })).map(formatObjectKey));
  } catch (error) {
    if (!hasStatusCode(error, 403)) throw error;
    return "forbidden";
  }
}

function describeDoubt({ namespace, name }: NamespacedName): string {
  return (
    `it may have moved to helm (${name}), whose Secrets or ConfigMaps in namespace ${namespace} you are not allowed to read. ` +
    "Ask for that right, or remove the annotation meta.helm.sh/release-name if the release does not have the object."
  );
}
