import { isJsonObject, type JsonObject } from "../json/json.ts";

/** Kinds that programs create by the thousand. Their validation only requires the name to be well-formed. */
const repeatedKinds: ReadonlySet<unknown> = new Set(["DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"]);

/** A name that is valid under every naming rule. */
const plainName = "[a-z](?:-?[a-z0-9])*";
const identityLines = new RegExp(`\n  name: (${plainName})(?:\n  namespace: (${plainName}))?(?=\n)`);
const MAX_LABEL = 63;

/** An object's YAML before and after its name and namespace. Objects with equal keys validate identically. */
export interface SoundKey {
  readonly head: string;
  readonly tail: string;
}

/**
 * Caches objects that passed validation. In a large program most objects differ only by name, so checking each one
 * would find nothing new.
 */
export class SoundObjects {
  /** The tails for each head. Comparing with the first is much cheaper than hashing a long text for the set. */
  readonly #tails = new Map<string, { readonly first: string; readonly others: Set<string> }>();

  /**
   * Returns `undefined` if the object must be checked.
   * @param text The object as YAML.
   */
  keyOf({ kind, metadata }: JsonObject, text: string | undefined): SoundKey | undefined {
    if (text === undefined || !repeatedKinds.has(kind) || !isJsonObject(metadata)) return undefined;
    const match = identityLines.exec(text);
    if (match === null) return undefined;
    const { 0: lines, 1: name = "", 2: namespace = "", index } = match;
    if (name !== metadata.name || name.length > MAX_LABEL || namespace.length > MAX_LABEL) return undefined;
    return { head: withoutName(text.slice(0, index), name), tail: withoutName(text.slice(index + lines.length), name) };
  }

  has({ head, tail }: SoundKey): boolean {
    const tails = this.#tails.get(head);
    return tails !== undefined && (tails.first === tail || tails.others.has(tail));
  }

  add({ head, tail }: SoundKey): void {
    const tails = this.#tails.get(head);
    if (tails === undefined) this.#tails.set(head, { first: tail, others: new Set() });
    else tails.others.add(tail);
  }
}

/** Labels, containers and images often repeat the name. Its length may matter there. */
function withoutName(text: string, name: string): string {
  return text.includes(name) ? text.replaceAll(name, "\0".repeat(name.length)) : text;
}
