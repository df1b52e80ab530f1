import { isJsonObject, type JsonObject } from "../json.ts";

/** Kinds that programs create by the thousand. Their validation only requires the name to be well-formed. */
const repeatedKinds: ReadonlySet<unknown> = new Set(["DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"]);

/** Matches names that are valid under every naming rule. */
const plainName = /^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/;
const MAX_LABEL = 63;

/**
 * Caches objects that passed validation. In a large program most objects differ only by name, so checking each one
 * would find nothing new.
 */
export class SoundObjects {
  readonly #keys = new Set<string>();

  /**
   * Returns a key shared by objects that validate identically, or `undefined` if the object must be checked.
   * @param text The object as YAML.
   */
  keyOf({ kind, metadata }: JsonObject, text: string | undefined): string | undefined {
    if (text === undefined || !repeatedKinds.has(kind) || !isJsonObject(metadata)) return undefined;
    const { name, namespace = "default" } = metadata;
    if (!isPlainName(name) || !isPlainName(namespace)) return undefined;
    const rest = text.replace(`\n  name: ${name}\n`, "\n").replace(`\n  namespace: ${namespace}\n`, "\n");
    // Labels, containers and images often repeat the name. Its length may matter there.
    return rest.includes(name) ? `${name.length} ${rest.replaceAll(name, "\0")}` : rest;
  }

  has(key: string | undefined): boolean {
    return key !== undefined && this.#keys.has(key);
  }

  add(key: string | undefined): void {
    if (key !== undefined) this.#keys.add(key);
  }
}

function isPlainName(value: unknown): value is string {
  return typeof value === "string" && value.length <= MAX_LABEL && plainName.test(value);
}
