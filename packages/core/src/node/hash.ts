// An import would evaluate all lazy exports of the module, and so load Web Crypto.
const { hash } = process.getBuiltinModule("node:crypto");

/** Returns lower-case hex. One-shot hashing is several times faster than creating a Hash object. */
export function sha1Hex(text: string): string {
  return hash("sha1", text);
}

/** In lower case. */
export function sha256Hex(text: string): string {
  return hash("sha256", text);
}
