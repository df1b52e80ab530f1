import {
  isJsonObject,
  type JsonObject,
  type JsonValue,
  objectsAt,
  SlipwayError,
  textAt,
  textsAt,
} from "@slipway/objects";

export interface EncryptionKey {
  readonly name: string;
  /** 16, 24 or 32 bytes. */
  readonly secret: Uint8Array;
}

/** How some resources are stored. The first rule that matches a resource applies. */
export interface EncryptionRule {
  /** `secrets`, `helmreleases.helm.toolkit.fluxcd.io`, `*.apps`, `*.` for the core group, or `*.*`. */
  readonly resources: readonly string[];
  /** The first one encrypts, all of them decrypt. `identity` stands for plain text. */
  readonly keys: readonly (EncryptionKey | "identity")[];
}

/**
 * Reads a Kubernetes EncryptionConfiguration with the providers `aesgcm` and `identity`.
 *
 * @param source names the file in messages
 * @throws {SlipwayError} `INVALID_OBJECT`; the message never contains a key
 */
export function readEncryptionConfiguration(config: JsonValue | undefined, source: string): EncryptionRule[] {
  if (textAt(config, "kind") !== "EncryptionConfiguration") throw invalid(`${source}: kind`, "EncryptionConfiguration");
  return listAt(config, "resources", `${source}: `).map((rule, index) => {
    const path = `${source}: resources[${index}].`;
    const resources = textsAt(rule, "resources");
    if (resources.length === 0 || !resources.every((name) => resourcePattern.test(name))) {
      throw invalid(`${path}resources`, 'a list of lower-case plural names, such as "secrets", "*.apps" or "*.*"');
    }
    const providers = listAt(rule, "providers", path);
    return { resources, keys: providers.flatMap((provider, at) => keysOf(provider, `${path}providers[${at}]`)) };
  });
}

const resourcePattern = /^(?:\*\.\*|(?:\*\.|[a-z])[a-z0-9.-]*)$/;

function keysOf(provider: JsonObject, path: string): EncryptionRule["keys"] {
  const type = Object.keys(provider).join();
  if (type === "identity") return ["identity"];
  if (type !== "aesgcm" || !isJsonObject(provider.aesgcm)) throw invalid(path, "either aesgcm or identity");
  return listAt(provider.aesgcm, "keys", `${path}.aesgcm.`).map((key, index) => {
    const at = `${path}.aesgcm.keys[${index}]`;
    const [name, encoded] = [textAt(key, "name"), textAt(key, "secret")];
    const secret = Buffer.from(encoded, "base64");
    if (!/^[^:]+$/.test(name)) throw invalid(`${at}.name`, "a name without a colon");
    if (![16, 24, 32].includes(secret.length) || secret.toString("base64") !== encoded) {
      throw invalid(`${at}.secret`, "16, 24 or 32 bytes in base64. Create a key with: openssl rand -base64 32");
    }
    return { name, secret };
  });
}

function listAt(parent: JsonValue | undefined, field: string, path: string): readonly JsonObject[] {
  const items = objectsAt(parent, field);
  if (items.length === 0) throw invalid(`${path}${field}`, "a list with at least one entry");
  return items;
}

function invalid(path: string, expected: string): SlipwayError {
  return new SlipwayError(`${path} must be ${expected}`, { code: "INVALID_OBJECT" });
}
