/** Short hashes by which a record tells whether an input is the same as before. */

import { sha256 } from "@slipway/deploy/engine";
import { byCodeUnit, formatJson, type JsonValue, sortMembers } from "@slipway/objects";

/** A hash of a value. It is short, so that it cannot identify a strong secret. */
export function digestOf(value: JsonValue): string {
  return sha256(formatJson(sortMembers(value))).slice(0, 8);
}

export function digestOfAll(values: readonly JsonValue[]): string {
  return digestOf(values.map(digestOf).sort(byCodeUnit));
}
