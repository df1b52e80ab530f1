import {
  type Difference,
  isJsonArray,
  isJsonObject,
  isSecret,
  type JsonValue,
  type KubernetesObject,
  MASK,
  normalizeSecret,
  textMapAt,
} from "@slipway/objects";

/** Shorter values occur in texts by chance. */
const minLength = 6;

/** Keys of a Secret whose values a status must not show. Others, such as a host or a user name, it may. */
const confidentialKey = /pass|secret|token|key|credential/i;

/** The values that one render has handled and that nobody may read in a message, a plan or a status. */
export class SecretValues {
  /** Each in plain, as it stands between quotes and in base64, the longest first. */
  #masked: readonly string[] = [];
  #confidential: readonly string[] = [];

  addGenerated(values: Readonly<Record<string, string>>): void {
    this.#add(Object.values(values), Object.values(values));
  }

  /** Adds the data of those objects that are Secrets. */
  addObjects(objects: Iterable<JsonValue | undefined>): void {
    for (const object of objects) {
      const values = Object.entries(dataOf(object));
      const confidential = values.filter(([key]) => confidentialKey.test(key));
      if (values.length > 0)
        this.#add(
          values.map(([, value]) => value),
          confidential.map(([, value]) => value),
        );
    }
  }

  mask(text: string): string {
    return this.#masked.reduce((masked, value) => masked.replaceAll(value, MASK), text);
  }

  maskDifference(difference: Difference): Difference {
    const members = Object.entries(difference).map(([name, value]) => [
      name,
      name === "change" ? value : this.#maskValue(value),
    ]);
    return Object.fromEntries(members) as Difference; // it has the same members
  }

  #maskValue(value: JsonValue | undefined): JsonValue | undefined {
    if (typeof value === "string") return this.mask(value);
    if (isJsonArray(value)) return value.map((item) => this.#maskValue(item) ?? null);
    if (!isJsonObject(value)) return this.#masked.includes(String(value)) ? MASK : value;
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [this.mask(name), this.#maskValue(item)]));
  }

  /** Says so if a status would show one of the values to everyone who may read the instance. */
  findLeak(status: JsonValue): string | undefined {
    const leaks = textsIn(status).some((text) => this.#confidential.some((value) => text.includes(value)));
    return leaks
      ? "render returned a secret value in the status, which every viewer can read. Keep it in a Secret."
      : undefined;
  }

  #add(masked: readonly string[], confidential: readonly string[]): void {
    const forms = (values: readonly string[]): string[] =>
      values
        .filter((value) => value.length >= minLength)
        .flatMap((value) => [value, JSON.stringify(value).slice(1, -1), toBase64(value)]);
    this.#masked = [...new Set([...this.#masked, ...forms(masked)])].sort((a, b) => b.length - a.length);
    this.#confidential = [...this.#confidential, ...forms(confidential)];
  }
}

function dataOf(object: JsonValue | undefined): Readonly<Record<string, string>> {
  try {
    return isSecret(object) ? valuesOf(normalizeSecret(object as KubernetesObject) as KubernetesObject) : {}; // checked
  } catch {
    return {}; // data that is not base64: the server refuses it, and the engine masks that message
  }
}

/** The decoded values of a Secret, without the empty ones. */
export function valuesOf(secret: KubernetesObject | undefined): Readonly<Record<string, string>> {
  const decode = (text: string): string =>
    new TextDecoder().decode(Uint8Array.from(atob(text), (character) => character.charCodeAt(0)));
  const present = Object.entries(textMapAt(secret, "data")).filter(([, text]) => text !== "");
  return Object.fromEntries(present.map(([key, text]) => [key, decode(text)]));
}

export function toBase64(text: string): string {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.entries(value).flat().flatMap(textsIn) : [];
}
