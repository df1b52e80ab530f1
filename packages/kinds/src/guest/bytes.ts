import { callHost } from "./host.ts";

export function toLatin1(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return text;
}

function encode(text: string, encoding: string): Uint8Array {
  const latin1 = callHost("recode", text, encoding, "latin1");
  const bytes = new Uint8Array(latin1.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = latin1.charCodeAt(at);
  return bytes;
}

/** The part of Node's Buffer that converts between encodings. */
export interface Bytes extends Uint8Array {
  toString(encoding?: string): string;
}

class SmallBuffer extends Uint8Array {
  override toString(encoding = "utf8"): string {
    return callHost("recode", toLatin1(this), "latin1", encoding);
  }
}

export function bytesOf(data: string | ArrayLike<number>, encoding = "utf8"): Bytes {
  return new SmallBuffer(typeof data === "string" ? encode(data, encoding) : data);
}

export const byteGlobals: object = {
  Buffer: Object.assign(SmallBuffer, {
    from: bytesOf,
    isBuffer: (value: unknown) => value instanceof SmallBuffer,
    byteLength: (data: string, encoding?: string) => bytesOf(data, encoding).length,
    concat: (parts: readonly Uint8Array[]) => bytesOf(parts.map(toLatin1).join(""), "latin1"),
  }),
  TextEncoder: class {
    encode(text = ""): Uint8Array {
      return encode(text, "utf8");
    }
  },
  TextDecoder: class {
    decode(bytes: Uint8Array): string {
      return bytesOf(bytes).toString();
    }
  },
  btoa(text: string): string {
    if (/[\u0100-\uffff]/.test(text))
      throw new Error('btoa takes only Latin-1. Use Buffer.from(text).toString("base64").');
    return callHost("recode", String(text), "latin1", "base64");
  },
  atob(text: string): string {
    if (/[^\sA-Za-z0-9+/=]/.test(text)) throw new Error("atob: this is not base64.");
    return callHost("recode", String(text), "base64", "latin1");
  },
};
