import { promisify } from "node:util";
import { constants, gzip } from "node:zlib";
import type { Compressor } from "../../generic/request/compression.ts";

/** Level 1 is what kube-apiserver uses. Large chunks mean fewer round trips to the thread pool. */
const options = { level: constants.Z_BEST_SPEED, chunkSize: 256 * 1024 };
const pack = promisify(gzip);

/** Returns a compressor that runs on the thread pool. A shared body, such as an OpenAPI document, is compressed once. */
export function createGzip(): Compressor {
  const compressed = new WeakMap<Uint8Array, Promise<Uint8Array>>();
  return (body) => {
    if (typeof body === "string") return pack(body, options);
    const packed = compressed.get(body) ?? pack(body, options);
    compressed.set(body, packed);
    return packed;
  };
}
