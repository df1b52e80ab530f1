import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";

const encoder = new TextEncoder();

/** Hashes some texts to 24 hexadecimal digits, which fit into a label. */
export function hashOf(...parts: readonly string[]): string {
  return bytesToHex(sha256(encoder.encode(JSON.stringify(parts))).subarray(0, 12));
}
