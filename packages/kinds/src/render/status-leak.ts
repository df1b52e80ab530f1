import type { JsonValue } from "@slipway/objects";
import type { SecretValues } from "@slipway/objects/secrets";

/** Returns the problem if a status would show a secret value to everyone who may read the instance. */
export function findStatusLeak(status: JsonValue, secrets: SecretValues): string | undefined {
  return secrets.isRevealedBy(status)
    ? "render returned a secret value in the status, which every viewer can read. Keep it in a Secret."
    : undefined;
}
