import { formatJson, type JsonValue } from "@slipway/objects";

/** The alphabet that Kubernetes uses for generated names. */
const letters = "bcdfghjklmnpqrstvwxz2456789";

/**
 * Returns a hash for names and labels such as `pod-template-hash`. The format matches Kubernetes but the value differs,
 * because Kubernetes hashes a dump of the Go struct.
 */
export function nameHash(...values: readonly JsonValue[]): string {
  let hash = 0x811c9dc5; // FNV-1a
  for (const byte of new TextEncoder().encode(formatJson(values))) hash = Math.imul(hash ^ byte, 0x01000193);
  return Array.from(String(hash >>> 0), (digit) => letters.charAt(digit.charCodeAt(0) % letters.length)).join("");
}
