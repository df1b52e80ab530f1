import { isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";
import type { SecretValues } from "@slipway/objects/secrets";

/** Masks the texts within a value that reveal a secret. */
export function withSecretsMasked<Value extends JsonValue>(value: Value, secrets: SecretValues): Value {
  return mapTexts(value, (text) => (secrets.isRevealedBy(text) ? secrets.mask(text) : text)) as Value; // only texts change
}

export function mapTexts(value: JsonValue | undefined, change: (text: string) => string): JsonValue | undefined {
  if (typeof value === "string") return change(value);
  if (isJsonArray(value)) return value.map((item) => mapTexts(item, change) ?? null);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, mapTexts(field, change)]));
}
