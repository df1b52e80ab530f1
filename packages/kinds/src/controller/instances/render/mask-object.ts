import { isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";
import type { SecretValues } from "@slipway/objects/secrets";

/** Masks the texts within a value that reveal a secret. */
export function masked<Value extends JsonValue>(value: Value, secrets: SecretValues): Value {
  const mask = (part: JsonValue | undefined): JsonValue | undefined => {
    if (typeof part === "string") return secrets.isRevealedBy(part) ? secrets.mask(part) : part;
    if (isJsonArray(part)) return part.map((item) => mask(item) ?? null);
    if (!isJsonObject(part)) return part;
    return Object.fromEntries(Object.entries(part).map(([name, member]) => [name, mask(member)]));
  };
  return mask(value) as Value; // only texts change
}
