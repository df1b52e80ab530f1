/** The ConfigMaps and Secrets that a workload's containers read, and checksums of what they read there. */

import { sha256 } from "@slipway/deploy/engine";
import {
  dns1123Subdomain,
  formatJson,
  formatObjectKey,
  type JsonObject,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  objectAt,
  objectsAt,
  sortMembers,
  textAt,
} from "@slipway/objects";
import { configUsesOf, groupBy } from "@slipway/objects/facts";
import { servedResourcesAmong } from "../cache/resources.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";

export interface ConfigSource {
  readonly ref: ObjectRef;
  readonly key: ObjectKey;
  /** The kind and the name, such as `Secret/login`. */
  readonly name: string;
  /** Whether the pods start without the source. */
  readonly isOptional: boolean;
  /** The entries without which the pods do not start. */
  readonly required: readonly string[];
  /** Whether the pods read an entry. */
  reads(entry: string): boolean;
}

/** Checksums of ConfigMaps and Secrets, by the `name` of each source. */
export type ConfigChecksums = Readonly<Record<string, string>>;

export function configSourcesOf(workload: KubernetesObject): readonly ConfigSource[] {
  return Array.from(
    groupBy(configUsesOf(workload), ({ kind, name }) => `${kind}/${name}`),
    ([name, same]) => {
      const [{ group, kind, namespace }] = same;
      const ref = { group, version: "v1", kind, namespace, name: same[0].name };
      const entries = same.map(({ holder }) => entriesOf(holder));
      const reads = (entry: string): boolean => entries.some((some) => some.length === 0 || some.includes(entry));
      const required = same.flatMap(({ holder }) => (holder.optional === true ? [] : entriesOf(holder)));
      const isOptional = same.every(({ holder }) => holder.optional === true);
      return { ref, key: formatObjectKey(ref), name, reads, required, isOptional };
    },
  );
}

/** The entries that a reference names. One that names none takes all. */
function entriesOf(reference: JsonObject): readonly string[] {
  return [reference, ...objectsAt(reference, "items")].map((each) => textAt(each, "key")).filter(Boolean);
}

/** A checksum of some entries of a ConfigMap or Secret. A Secret's uid salts it, so that a reader of the status cannot test guesses. */
export function configChecksumOf(object: KubernetesObject | undefined, counts: (entry: string) => boolean): string {
  const all = { ...objectAt(object, "data"), ...objectAt(object, "binaryData") };
  const entries = Object.entries(all).filter(([entry]) => counts(entry));
  const salt = object?.kind === "Secret" && entries.length > 0 ? (object.metadata.uid ?? "") : "";
  return sha256(formatJson([salt, sortMembers(Object.fromEntries(entries))])).slice(0, 8);
}

/** Bounds the memory of `secretUids`. */
const remembered = { secrets: 20_000, uidsOfEach: 4 } as const;

/**
 * Notes a Secret's uid, and returns the checksums that its content would have had under its earlier uids. They
 * show that a Secret which was created anew has the content of its predecessor.
 */
export function equivalentChecksums(
  key: ObjectKey,
  object: KubernetesObject | undefined,
  counts: (entry: string) => boolean,
  secretUids: Map<string, readonly string[]>,
): readonly string[] {
  if (object?.kind !== "Secret") return [];
  const { uid: present = "" } = object.metadata;
  const earlier = (secretUids.get(key) ?? []).filter((uid) => uid !== present);
  secretUids.delete(key);
  secretUids.set(key, [...earlier, present].slice(-remembered.uidsOfEach));
  if (secretUids.size > remembered.secrets) secretUids.delete(secretUids.keys().next().value ?? "");
  return earlier.map((uid) => configChecksumOf({ ...object, metadata: { uid } }, counts));
}

/** The names of the sources that have a checksum both before and now, and not the same one. */
export function changedConfigSources(before: ConfigChecksums, now: ConfigChecksums): readonly string[] {
  return Object.keys(now).filter((name) => (before[name] ?? now[name]) !== now[name]);
}

/**
 * Reads and watches the ConfigMaps and Secrets that an instance's pods use, and that are not its children. A resource that
 * is only in `creates` needs another watch over the whole cluster, so it is read only for a workload that asks for restarts.
 * These reads stay out of the render's record: `render` never sees them, so their change cannot be why a child was dropped.
 */
export async function readConfigSources(
  ref: ObjectRef,
  restarts: boolean,
  { onRead, kind }: PassContext,
): Promise<KubernetesObject | "absent" | undefined> {
  const { creates, reads = [], fixedReads = [] } = kind.state.definition.spec;
  const resource = `${ref.kind.toLowerCase()}s`;
  const isRead =
    reads.includes(resource) ||
    fixedReads.some((each) => each.resource === resource && each.namespace === ref.namespace);
  if (!(isRead || (restarts && creates.includes(resource))) || dns1123Subdomain(ref.name).length > 0) return undefined;
  if (onRead !== undefined && !isRead) kind.lookups.watch(servedResourcesAmong([resource], kind.state.kinds));
  onRead?.(ref, undefined);
  const reading = kind.readChild(ref).then((found) => found ?? ("absent" as const));
  return reading.catch(ifForbidden(() => undefined)); // a preview has only the user's rights
}
