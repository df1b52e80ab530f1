/** Stands in for `node:crypto`: hashes, and nothing random. */
import { type Bytes, bytesOf, toLatin1 } from "./bytes.ts";
import { callHost, NO_RANDOM, unavailable } from "./host.ts";

type Data = string | Uint8Array;

interface Hash {
  update(data: Data, encoding?: string): Hash;
  digest(encoding?: string): string | Bytes;
}

function start(algorithm: string, key?: Data): Hash {
  const parts: Data[] = [];
  const latin1 = (data: Data): string => toLatin1(bytesOf(data));
  return {
    update(data, encoding) {
      parts.push(encoding === undefined ? data : bytesOf(data, encoding));
      return this;
    },
    digest(encoding) {
      // Construct addresses take this way, which needs one call instead of one for each part.
      if (key === undefined && encoding !== undefined && parts.every((part) => typeof part === "string")) {
        return callHost("hashText", algorithm, parts.join(""), encoding);
      }
      const digest = callHost("hash", algorithm, parts.map(latin1).join(""), key === undefined ? null : latin1(key));
      const bytes = bytesOf(digest, "latin1");
      return encoding === undefined ? bytes : bytes.toString(encoding);
    },
  };
}

export function createHash(algorithm: string): Hash {
  return start(algorithm);
}

export function createHmac(algorithm: string, key: Data): Hash {
  return start(algorithm, key);
}

export function hash(algorithm: string, data: Data, encoding = "hex"): string | Bytes {
  return start(algorithm).update(data).digest(encoding);
}

export const randomBytes: () => never = unavailable("crypto.randomBytes", NO_RANDOM);
export const randomInt: () => never = unavailable("crypto.randomInt", NO_RANDOM);
export const randomUUID: () => never = unavailable("crypto.randomUUID", NO_RANDOM);
export const getRandomValues: () => never = unavailable("crypto.getRandomValues", NO_RANDOM);

const all: object = { createHash, createHmac, hash, randomBytes, randomInt, randomUUID, getRandomValues };
// biome-ignore lint/style/noDefaultExport: as in Node
export default all;
