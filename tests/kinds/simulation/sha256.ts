/** Takes the place of `@noble/hashes/sha2.js` in the simulation. Node computes the same digests faster. */
import { createHash } from "node:crypto";

export const sha256 = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest();
