/** Spares the members of a set that another tool has taken over. */
import {
  type ApiResource,
  dns1123Label,
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type NamespacedName,
  type ObjectKey,
  type RequestOptions,
} from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { managingToolOf } from "../inventory/owners.ts";
import type { Removal } from "../model/change.ts";
import { listRecords, refsOfRelease, releaseNamedBy } from "./helm-releases.ts";

interface Reader extends RequestOptions {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
}

type ReleaseContents = ReadonlySet<ObjectKey> | "forbidden";

/** Returns a function that calls off the deletion of a member which has moved. It reads each Helm release once. */
export function sparingMoved(
  reader: Reader,
): (removal: Removal, live: KubernetesObject | undefined) => Promise<Removal> {
  const releases = new Map<string, Promise<ReleaseContents>>();
  return async (removal, live) => {
    const { action, ref } = removal;
    if (live === undefined || (action !== "delete" && action !== "blocked")) return removal;
    const movedTo = (tool: string): Removal => ({ action: "forget", ref, live, reason: `it moved to ${tool}` });
    const tool = managingToolOf(live);
    if (tool !== undefined) return movedTo(tool);

    // Helm 3 leaves no field manager on an object that it takes over unchanged.
    const release = releaseNamedBy(live);
    if (release === undefined) return removal;
    const id = `${release.namespace}/${release.name}`;
    const reading = releases.get(id) ?? readContents(release, reader);
    releases.set(id, reading);
    const contents = await reading;
    if (contents === "forbidden") return { action: "blocked", ref, reason: describeDoubt(release) };
    return contents.has(formatObjectKey(ref)) ? movedTo(`helm (${release.name})`) : removal;
  };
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
