/** Finds the passwords in use that `secret(key)` takes, so that an adoption does not replace them. */
import { type KubernetesObject, textAt, textMapAt } from "@slipway/objects";
import { decodedDataOf, encodeBase64 } from "@slipway/objects/secrets";

/** A value for `secret(key)`, and the entry of a Secret that it comes from. */
export interface SecretSeed {
  /** The key of `secret(key)`, as the generated Secret spells it. */
  readonly key: string;
  readonly value: string;
  readonly namespace: string;
  readonly secret: string;
  readonly entry: string;
}

/** The text of an entry of a Secret. `undefined` if it is absent, empty or not UTF-8, which `secret()` cannot return. */
export function textOfSecretEntry(secret: KubernetesObject | undefined, entry: string): string | undefined {
  const text = new Map(Object.entries(decodedDataOf(secret))).get(entry);
  return text !== undefined && encodeBase64(text) === textAt(secret, "data", entry) ? text : undefined;
}

/**
 * For each of `values` that the render writes into an existing Secret: what that Secret has in its place today. A value that
 * fills a whole entry goes before one inside a longer text, such as a URL, which counts only if the rest is the same.
 */
export function findSecretSeeds(
  values: Readonly<Record<string, string>>,
  secrets: readonly { readonly rendered: KubernetesObject; readonly live: KubernetesObject }[],
): readonly SecretSeed[] {
  const entries = secrets.flatMap(({ rendered, live }) =>
    Object.entries({ ...decodedDataOf(rendered), ...textMapAt(rendered, "stringData") }).map(([entry, text]) => ({
      namespace: live.metadata.namespace ?? "",
      secret: live.metadata.name ?? "",
      entry,
      text,
      present: textOfSecretEntry(live, entry) ?? "",
    })),
  );
  const shortestFirst = entries.toSorted((a, b) => a.text.length - b.text.length);
  return Object.entries(values).flatMap(([key, generated]) => {
    for (const { text, present, ...source } of shortestFirst) {
      const [before = "", after, ...more] = text.split(generated);
      if (after === undefined || more.length > 0 || !present.startsWith(before) || !present.endsWith(after)) continue;
      const value = present.slice(before.length, present.length - after.length);
      if (value !== "") return [{ key, value, ...source }];
    }
    return [];
  });
}

/** Whether one of the objects holds the value. */
export function isValueUsedBy(objects: readonly KubernetesObject[], value: string): boolean {
  const quoted = JSON.stringify(value).slice(1, -1);
  return objects.some((each) => JSON.stringify(each.kind === "Secret" ? decodedDataOf(each) : each).includes(quoted));
}
