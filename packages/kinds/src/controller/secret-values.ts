import { isSecret, type JsonValue, type KubernetesObject, MASK, normalizeSecret } from "@slipway/objects";
import { toBase64, valuesOf } from "./generated-secret.ts";

/** Shorter values occur in texts by chance. */
const minLength = 6;

/** Keys of a Secret whose values a status must not show. Others, such as a host or a user name, it may. */
const confidentialKey = /pass|secret|token|key|credential/i;

/** The values that one render has handled and that nobody may read in a message, a plan or a status. */
export class SecretValues {
  /** Each in plain and in base64, the longest first. */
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

  isRevealedBy(text: string): boolean {
    return this.#confidential.some((value) => text.includes(value));
  }

  #add(masked: readonly string[], confidential: readonly string[]): void {
    const forms = (values: readonly string[]): string[] =>
      values.filter((value) => value.length >= minLength).flatMap((value) => [value, toBase64(value)]);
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
